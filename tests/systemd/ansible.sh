# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Runs examples/ansible.yml with the real Ansible, ssh and sudo, on hosts that lack apt's lists and
# our libraries. Sourced. The inventory has the hosts in $names.
# shellcheck source=tests/systemd/lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=tests/systemd/guide.sh
. "$top/tests/systemd/guide.sh"

command -v ansible-playbook >/dev/null || skip_all "no ansible-playbook"
small_trees "" "web1 web2 web3 web4"
own_machine
names="web1 web2 web3"
since=$EPOCHREALTIME

on_failure()
{
	diag "$(tail -n 30 "$work/output")"
}

# controller COMMAND...: its output is in $work/output. The control group ends ssh's master processes.
controller()
{
	local name status=0
	{
		echo '[rumord]'
		for name in $names; do
			echo "$name ansible_host=${ip[$name]} ansible_python_interpreter=/usr/bin/python3"
		done
	} >inventory
	mkdir "$group/ansible"
	(
		echo $BASHPID >"$group/ansible/cgroup.procs"
		LC_ALL=C.UTF-8 ANSIBLE_HOME=$work/ansible ANSIBLE_CONFIG=$admin/ansible.cfg "$@"
	) </dev/null >"$work/output" 2>&1 || status=$?
	end_group "$group/ansible"
	return $status
}

# play [OPTION...]
play()
{
	controller time_limit 400 ansible-playbook -i inventory ansible.yml "$@"
}

# stops_at HOST TASK REGEX [OPTION...]: whether a run fails in that task alone, and on that
# host for that reason
stops_at()
{
	local failures
	! play -e rumord_retries=1 "${@:4}" && ! grep -qE 'Traceback|Error:' "$work/output" || return
	failures=$(awk '/^TASK/ { task = $0 } /^(fatal|failed):/ { print task, $0 }' "$work/output")
	[ -n "$failures" ] && ! grep -qvF "TASK [$2" <<<"$failures" &&
		grep -E "(fatal: \[$1]|item=$1)" <<<"$failures" | grep -qE "\"(msg|stderr)\": \".*$3"
}

changed_nothing()
{
	grep -q '^PLAY RECAP' "$work/output" && ! grep -q ' changed=[1-9]' "$work/output"
}

# restarts: what systemd has done to the daemons since $since, in order
restarts()
{
	local name
	for name in $names; do
		in_host "$name" journalctl --sync
		in_host "$name" journalctl --quiet --output=short-unix --since="@$since" \
			_PID=1 UNIT=rumord.service
	done | sort -n | awk '$4 ~ /^(Stopping|Started)$/ { print $2, $4 }' | xargs
}

# installed NAME FILE: whether the host has the local rumord.conf or rumord.key
installed()
{
	in_host "$1" sh -c "cat /etc/*/$2" | cmp -s - "$2"
}

# configure [LINE...]
# shellcheck disable=SC2120 # not every test adds lines
configure()
{
	printf '%s\n' 'cluster { name = prod join = { web1, web2, web3 } }' "$@" >rumord.conf
}

new_key()
{
	echo "$1 $(head -c 32 /dev/urandom | base64)"
}

# repackage SED_SCRIPT [LINE]: rumord.deb is the current package, with that change to its control
# file, and a further file with that line
repackage()
{
	rm -rf package
	dpkg-deb --raw-extract "$packages"/rumord_*.deb package
	sed -i "$1" package/DEBIAN/control
	if [ $# -gt 1 ]; then
		echo "$2" >package/usr/share/doc/rumord/rebuilt
		(cd package && md5sum usr/share/doc/rumord/rebuilt >>DEBIAN/md5sums)
	fi
	dpkg-deb -Znone --build package rumord.deb >/dev/null
}

# hold_lock: on web2
hold_lock()
{
	in_host web2 systemd-run --quiet --unit=holder -p Type=notify -p NotifyAccess=all \
		rumor lock --wait "$(scaled 60)s" job -- sh -c 'systemd-notify --ready && exec sleep infinity'
}

# write_until FILE: quorum writes through web1, or web2 while web1 restarts; prints their results
write_until()
{
	until [ -e "$1" ]; do
		on web1 set --wait majority beat "$SECONDS" || on web2 set --wait majority beat "$SECONDS"
		echo $?
		sleep 0.05
	done 2>"$work/writer-errors"
}

# rolls NAME COMMAND...: checks that it restarts each daemon in turn, unnoticed by writers and by
# the holder of the lock
rolls()
{
	local writer
	rm -f "$work/done"
	since=$EPOCHREALTIME
	write_until "$work/done" >"$work/writes" &
	writer=$!
	check "$@"
	touch "$work/done"
	wait $writer
	equal "one daemon was down at a time" \
		"web1 Stopping web1 Started web2 Stopping web2 Started web3 Stopping web3 Started" "$(restarts)"
	equal "every quorum write succeeded" 0 "$(sort -u "$work/writes")"
	check "the lock was held throughout" in_host web2 systemctl --quiet is-active holder
}

mkdir -p "$admin" && cd "$admin" || exit
cat >ansible.cfg <<END
[defaults]
remote_user = admin
private_key_file = $work/id
[ssh_connection]
pipelining = true
control_path_dir = $work/ansible
ssh_common_args = -F none -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null
END
cp "$top/examples/ansible.yml" .
cp "$packages"/rumord_*.deb rumord.deb
new_key 1 >rumord.key
configure
