# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# One cluster goes through the recipes of the guides. Each step starts with the hosts
# that the one before has left. Sourced after lib.sh by a test that defines:
#
#   $kind               invited or provisioned, as in the names of the recipes
#   $key_file           where a host has the cluster key
#   $loses_only_journal the host that keeps its other files when all lose their state
#   form NAMES          makes a cluster of these new hosts
#   add NAME MEMBER     adds a new host
#   rejoin NAME MEMBER  brings back a host that has lost its state directory
#   follow_restore      brings web4 and web5 to the restored web1
#   set_seeds SEEDS NAME NAME NAME
#                       changes the seeds of these three hosts

# shellcheck source=tests/systemd/guide.sh
. "$top/tests/systemd/guide.sh"

state=/var/lib/rumord
secret='value-that-only-members-may-have'

# --- what is observed ---

# has_data NAME: the keys that were written, and not the one that was deleted
has_data()
{
	[ "$(on "$1" list app/ 2>&1)" = "$data" ]
}

# is_empty NAME: it waits for a cluster, and has none of the data
is_empty()
{
	is "$1" '.initialized == false' && exits 1 on "$1" list --wait local app/
}

# is_cluster NAME NAMES: status is ok, and just these are the members, all alive
is_cluster()
{
	on "$1" status >/dev/null 2>&1 && names_are "$1" "$2" && sees "$1" "$(wc -w <<<"$2")"
}

# check_cluster NAMES
check_cluster()
{
	check "the members are $1, with status ok" each 30 "$1" is_cluster "$1"
	check "their data is intact" each 10 "$1" has_data
}

# The first may wait for the pause after an override. A host that does not know of that pause then
# reports a stall until its next timely lock.
check_lock()
{
	check "$1 gets a lock" on "$1" lock --wait "$(scaled 30)s" job -- true
	check "and again at once" on "$1" lock --wait "$(scaled 2)s" job -- true
}

# refuses_a_key NAME: whether status reports a host that has another cluster key
refuses_a_key()
{
	on "$1" status | grep -qE '^(problem|note)\s+[a-z-]*key\b'
}

invitations_advised()
{
	{ on "$1" status || [ $? -eq 1 ]; } | matches -E 'rumor (invite|accept)'
}

# cluster_key NAME: in base64
cluster_key()
{
	grep -v '^#' "$(root_of "$1")$key_file" | grep -oE '[[:alnum:]+/]{43}='
}

# files_with NAME TEXT: those that the host has written, on disk or in /run
files_with()
{
	[ -n "$2" ] || return 1
	matches -rlF -D skip -e "$2" "$work/$1/upper" "/proc/$(init_of "$1")/root/run"
}

# start_mirror NAME: of app/site/, as a service that logs the number of files after each change
start_mirror()
{
	in_host "$1" systemd-run --quiet --unit=rumor-mirror --property=Restart=always \
		--property=StandardError=append:/root/mirror.log \
		rumor mirror app/site/ /srv/site -- sh -c 'ls /srv/site | wc -l >>/srv/counts'
	wait_until 10 test -s "$(root_of "$1")/srv/counts" || fail "the mirror on $1 starts"
}

# mirror_holds NAME: whether it has seen a node that waits for `rumor bootstrap`
mirror_holds()
{
	grep -q 'rumor bootstrap' "$(root_of "$1")/root/mirror.log"
}

mirrors()
{
	[ "$(cat "$(root_of "$1")/srv/site/a.conf" 2>&1)" = "$2" ]
}

# check_mirrors NAMES: they still follow the keys, and have never lost a file
check_mirrors()
{
	local name
	on "${1%% *}" set app/site/a.conf "version $tap_count"
	data=$(on "${1%% *}" list app/)
	check "mirrors follow a new write" each 20 "$1" mirrors "version $tap_count"
	for name in $1; do
		equal "the mirror on $name has always had both files" 2 \
			"$(sort -u "$(root_of "$name")/srv/counts")"
	done
}

# --- the steps ---

set_up()
{
	local names="web1 web2 web3 web4 web5 web6"
	hosts "$names"
	bring "$names" "$packages"/rumord_*.deb
	check "a cluster is formed" form "web1 web2 web3"
	on web1 set app/password "$secret"
	on web1 set app/site/a.conf a
	on web1 set app/site/b.conf b
	data=$'app/password\t'$secret$'\napp/site/a.conf\ta\napp/site/b.conf\tb'
	check_cluster "web1 web2 web3"
}

# wiped_host NAME MEMBER
wiped_host()
{
	power_off "$1"
	find "$(root_of "$1")$state/" -mindepth 1 -delete
	power_on "$1"
	check "$1 boots with an empty state directory" wait_until 60 exits 0 on "$1" members
	rejoin "$1" "$2"
	check "it has the data again" wait_until 30 has_data "$1"
	check "recipe: forget its old identity" wait_until 30 recipe forget "web3=$1" "web1=$2"
	check_cluster "web1 web2 web3"
}

# damage_journal HOST: in its first batch, which a large value keeps from being the last one
damage_journal()
{
	on "$1" set --durable filler "$(printf %8192s x)"
	on "$1" del --durable filler
	in_host "$1" systemctl stop rumord
	dd if=/dev/zero of="$(root_of "$1")$state/state.journal" bs=64 seek=64 count=1 \
		conv=notrunc status=none
	check "a damaged journal stops the daemon" exits 1 in_host "$1" systemctl start rumord
}

# On the first host, which has no seed other than itself.
damaged_journal()
{
	start_mirror web1
	damage_journal web1
	check "recipe: salvage the journal" recipe salvage-journal web3=web1
	check "the host has the data when that recipe ends" has_data web1
	damage_journal web1
	check "recipe: restore the journal" recipe restore-journal web3=web1 web1=web2
	check "the host has the data when the recipe ends" has_data web1
	check_cluster "web1 web2 web3"
	check_mirrors web1
}

# web3 misses a delete, and returns when every host that saw it has been replaced.
replace_failed_host()
{
	on web1 set app/deleted 1
	check "web3 has a key" wait_until 10 reads web3 app/deleted 1
	in_host web3 systemctl stop rumord
	on web1 del app/deleted
	check "that is deleted while it is stopped" wait_until 10 absent web2 app/deleted

	power_off web1
	new_host web1
	power_on web1
	bring web1 "$packages"/rumord_*.deb
	check "the first host fails" wait_until 30 says web2 web1 dead
	check "recipe: forgetting it is refused, since web3 is stopped too" \
		exits 1 recipe forget web1=web2 web3=web1
	check "for lack of a quorum" grep -q 'web1 was not forgotten.*no quorum' <<<"$recipe_output"
	check "the quorum is overridden" on web2 forget --force web1 web3
	each 60 web1 is_up || diag "web1 has not booted"
	check "recipe: add it again, reinstalled" add web1 web2
	check "it has the data when the recipe ends" has_data web1
}

replace_running_host()
{
	local key
	key=$(cluster_key web2)
	check "recipe: add web4" add web4 web1
	set_seeds "web1, web2" web1 web2 web4
	on web2 set @self/role seed
	equal "pasted into a shell, decommissioning stops if its first command fails" 1 \
		"$(sh -c "ssh() { echo run; false; }; $(recipe_text decommission)" | wc -l)"
	check "recipe: decommission web2, a seed" recipe decommission web3=web2
	check "its facts are gone" each 10 "web1 web4" absent @web2/role
	silent "it has no cluster key" files_with web2 "$key"
	silent "and no data" files_with web2 "$secret"
	in_host web3 systemctl start rumord
	reboot web2
	check "its daemon stays off after a reboot" exits 3 on web2 status
	check "web3 returns, and learns of the delete" wait_until 40 absent web3 app/deleted

	check "web2 is started by mistake" in_host web2 systemctl start rumord
	on web1 join web2 >/dev/null
	check "and cannot decrypt what the others send" wait_until 20 refuses_a_key web2
	check "it has no peer" names_are web2 web2
	check "and no data" is_empty web2
	check_cluster "web1 web3 web4"
	power_off web2
}

replace_last_host()
{
	check "recipe: add web5" add web5 web4
	check "recipe: decommission web3, the last original host" recipe decommission
	power_off web3
	check_lock web5
	set_seeds "web1, web5" web1 web4 web5
	check_cluster "web1 web4 web5"
}

lose_all_state()
{
	local name names="web1 web4 web5"
	for name in $names; do
		start_mirror "$name"
	done
	check "recipe: back up" recipe backup
	at_once "$names" in_host systemctl stop rumord
	for name in $names; do
		: >"$(root_of "$name")/root/mirror.log"
		if [ "$name" = "$loses_only_journal" ]; then
			in_host "$name" rm $state/state.journal
		else
			in_host "$name" find $state -mindepth 1 -delete
		fi
	done
	at_once "$names" in_host systemctl start rumord
	check "all hosts have lost their state" each 10 "$names" is_empty
	check "and their mirrors hold the files" each 30 "$names" mirror_holds
	check "recipe: restore the first host" recipe restore-first
	follow_restore
	check_cluster "$names"
	check_mirrors "$names"
}

# The remedy for a key with the highest timestamp; tests/system/timestamp.test has such a key.
renew_timestamps()
{
	local before names="web1 web4 web5"
	before=$(on web1 get --json app/password | jq -r .version)
	check "recipe: erase the state" recipe erase-state web2=web4 web3=web5
	check "recipe: restore the first host again" recipe restore-first
	follow_restore
	check_cluster "$names"
	check "the keys have new versions" on web5 wait --key app/password --newer "$before"
}

# web5 keeps running on the same network.
theft()
{
	local name key trusted="web1 web4"
	on web5 set --wait all app/planted 1
	data=$(on web5 list app/)
	check "recipe: generate a key" recipe new-key
	check "recipe: lock out web5" recipe "lock-out-$kind" web2=web4
	on web1 set after/theft 1
	on web5 set after/thief 1
	check "the others exchange writes" wait_until 20 reads web4 after/theft 1
	check "and list it as dead" each 30 "$trusted" says web5 dead
	check "recipe: forget it" recipe forget-stolen web3=web5
	in_host web5 systemctl restart rumord
	on web5 join --timeout 1s web1 web4 >/dev/null 2>&1
	check "it keeps trying, and is refused" each 20 "$trusted" refuses_a_key
	for name in $trusted; do
		silent "status on $name does not advise inviting it" invitations_advised "$name"
	done
	check_cluster "$trusted"
	key=$(cut -d ' ' -f 2 "$admin/rumord.key")
	equal "only the new key is left" "$key $key" "$(cluster_key web1) $(cluster_key web4)"
	silent "the stolen host does not have it" files_with web5 "$key"
	check "nor the new write" absent web5 after/theft
	check "and its own write is not accepted" each 1 "$trusted" absent after/thief
	check "recipe: compare with the backup" recipe compare
	check "which shows its earlier write" grep -q app/planted <<<"$recipe_output"
	check "and changes nothing" has_data web1
	power_off web5
}

forget_failed_host()
{
	check "recipe: add web6" add web6 web4
	check_cluster "web1 web4 web6"
	power_off web6
	check "it fails" wait_until 30 says web1 web6 dead
	check "recipe: forget it" recipe forget web3=web6
	check_cluster "web1 web4"
	new_host web6
	power_on web6
	bring web6 "$packages"/rumord_*.deb
	each 60 web6 is_up || diag "web6 has not booted"
}

# No seed of web4 returns.
last_survivor()
{
	check "recipe: add web6" add web6 web4
	check_cluster "web1 web4 web6"
	power_off web1
	power_off web6
	check "web4 loses one peer" wait_until 30 says web4 web1 dead
	check "and the other" wait_until 30 says web4 web6 dead
	check "and grants no lock" exits 4 on web4 lock --timeout 1s job -- true
	check "recipe: forget the others" recipe survivor web1=web4 web2=web1 web3=web6
	needs_state web4 app/password
	reboot web4
	check "it boots through rumord-synced.service" wait_until 30 app_found web4 "$secret"
	check_cluster web4
	check_lock web4
}

run_recipes()
{
	set_up
	wiped_host web1 web2
	wiped_host web3 web2
	damaged_journal
	replace_failed_host
	replace_running_host
	replace_last_host
	lose_all_state
	renew_timestamps
	theft
	forget_failed_host
	last_survivor
}
