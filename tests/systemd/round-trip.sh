# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# Three hosts are upgraded from the packages of $release and downgraded again, one at a time.
# Each of them writes, holds a lock, contends for others, follows a release and runs a service.
# Sourced by the test of each release.
# shellcheck source=tests/systemd/upgrading.sh
. "$(dirname "$0")/upgrading.sh"

old_packages=$("$top/tests/compat/release" --packages "$release") || exit 99

provision()
{
	local root
	root=$(root_of "$1")
	install -D -m 600 "$work/key" "$root/etc/credstore/rumord.key"
	install -D -m 644 /dev/stdin "$root/etc/rumord/rumord.conf" \
		<<<'cluster { name = prod join = { web1, web2, web3 } }'
	install -D -m 644 /dev/stdin "$root/etc/rumord/releases/app.conf" \
		<<<'directory = /srv/app'
	cat >"$root/etc/systemd/system/backend.service" <<-END
		[Service]
		ExecStart=/usr/bin/rumor service register web --port 8080 -- sleep infinity
	END
	install_from "$1" "$old_packages" && in_host "$1" systemctl start rumor-release@app backend
}

# push NAME TEXT: a release of one file, from that host to one host at a time
push()
{
	install -D -m 644 /dev/stdin "$(root_of "$1")/root/app/index" <<<"$2"
	on "$1" release push app /root/app --batch 1 --timeout "$(scaled 60)s" >"$work/push" 2>&1 &&
		[ "$(cat "$work"/web{1,2,3}/root/srv/app/index | uniq -c | xargs)" = "3 $2" ]
}

lists_all()
{
	[ "$(on "$1" service list web | wc -l)" -eq 3 ]
}

# replace NAME DIRECTORY VERSION
replace()
{
	check "$1 gets $3" install_from "$1" "$2"
	check "its services run it, as configured" runs_version "$1" "$3"
	check "writes continue" grows "$work/$1/written"
	check "the shared lock is granted" grows "$work/turns"
	check "it pushes a release to all" push "$1" "$1 with $3"
	check "all list every instance" each 10 "$names" lists_all
}

# check_instances WATCH: a registrar writes its entry again when it reconnects
check_instances()
{
	local name
	for name in $names; do
		silent "$name saw no instance go during the $1" \
			matches ^gone "$(root_of "$name")/root/$1"
	done
}

# restart_clients: with the programs that are installed now
restart_clients()
{
	check "the followers and registrars restart" \
		at_once "$names" in_host systemctl restart rumor-release@app backend
	check "all list every instance again" each 20 "$names" lists_all
}

hosts "$names"
mkdir "$work/site"
head -c 32 /dev/urandom | base64 >"$work/key"
check "release $release is installed on three hosts" at_once "$names" provision
check "all run it" each 10 "$names" runs_version "$release.0"
check "they are healthy voters" each 60 "$names" is_healthy
for name in $names; do
	hold "$name"
done
for name in $names; do
	check "$name has a lock and an ephemeral key" each 60 "$names" reads "up/$name" yes
done
check "all list every instance" each 20 "$names" lists_all
check "the first release is pushed" push web1 first
touch "$work/turns"
clients=()
for name in $names; do
	follow "$name" members --members
	follow "$name" facts up/
	write "$name" >"$work/$name/written" 2>"$work/$name/errors" &
	clients+=($!)
	contend "$name" 2>/dev/null &
	clients+=($!)
done

at_once "$names" follow upgrade service/web/web{1,2,3}/
replace web1 "$packages" "$version"
legacy=
[ "$release" != 0.3 ] || legacy='"web2", "web3"'
check "it names any hosts with the old encryption" status_is web1 ".legacy_members == [$legacy]"
replace web2 "$packages" "$version"
replace web3 "$packages" "$version"
check "none is left" each 10 "$names" status_is '.legacy_members == []'
check_instances upgrade
restart_clients

at_once "$names" follow downgrade service/web/web{1,2,3}/
for name in $names; do
	replace "$name" "$old_packages" "$release.0"
done
check_instances downgrade
restart_clients
check "a follower of $release continues from the state of $version" push web1 last
touch "$work/stop"
wait "${clients[@]}"

diag "$(cat "$work"/*/written | wc -l) keys, $(grep -c enters "$work/turns") grants"
check "all are healthy voters" each 30 "$names" is_healthy
for name in $names; do
	silent "$name saw no member or ephemeral key go" noticed "$name"
	silent "no write failed on $name" cat "$work/$name/errors"
done
check "every acknowledged write is on every host" each 10 "$names" has_all_written
check "the holders have kept their locks" \
	at_once "$names" in_host systemctl --quiet is-active holder
# 3, 4 and 7: the daemon was away, slow or stopping.
equal "and all contenders were refused" 5 "$(grep -vx '[347]' "$work/attempts" | sort -u)"
silent "the shared lock never had two holders" overlapping_turns
check "no unit has failed" each 10 "$names" is_running
finish
