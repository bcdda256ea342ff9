# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# The administrator of the hosts: an ordinary user with the real ssh and sudo, on a host that is
# configured as strictly as RHEL and hardening guides have it. Sourced by lib.sh.

# home_of NAME: the administrator's home directory, as this machine sees it
home_of()
{
	echo "$(root_of "$1")/home/admin"
}

# add_admin NAME: the user admin can log in with $work/id, also from the other hosts
add_admin()
{
	local root home
	root=$(root_of "$1") home=$(home_of "$1")
	[ -e "$work/id" ] || ssh-keygen -q -t ed25519 -N '' -f "$work/id"
	chroot "$root" useradd --uid 1000 --create-home --shell /bin/bash admin || return
	echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/admin"
	install -D -m 600 "$work/id" "$home/.ssh/id_ed25519"
	cp "$work/id.pub" "$home/.ssh/authorized_keys"
	printf 'StrictHostKeyChecking accept-new\nLogLevel error\n' >"$home/.ssh/config"
	chown -R 1000:1000 "$home"
	chmod 700 "$home"
}

# harden NAME: PAM's umask also applies under sudo, whose PATH lacks /usr/local
harden()
{
	local etc
	etc=$(root_of "$1")/etc
	echo 'session optional pam_umask.so umask=027' |
		tee -a "$etc"/pam.d/common-session{,-noninteractive} >/dev/null
	echo 'Defaults secure_path = /sbin:/bin:/usr/sbin:/usr/bin' >"$etc/sudoers.d/path"
}

# ssh_admin NAME WORD...: ssh from this machine
ssh_admin()
{
	command ssh -F none -i "$work/id" -o BatchMode=yes -o LogLevel=error \
		-o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "admin@${ip[$1]}" "${@:2}"
}

# admin_runs NAME COMMANDS: in a login of the administrator, up to the first that fails. The output
# is in $work/NAME/output.
admin_runs()
{
	[ -n "$2" ] && ssh_admin "$1" "set -e -o pipefail; $2" >"$work/$1/output" 2>&1 </dev/null
}

# pastes NAME COMMANDS: as admin_runs, and shows the output after a failure
pastes()
{
	admin_runs "$@" || {
		diag "$2"$'\n'"$(<"$work/$1/output")"
		return 1
	}
}

# refuses NAME STATUS REGEX COMMANDS: whether they fail with that exit status and reason
refuses()
{
	local status=0
	admin_runs "$1" "$4" || status=$?
	[ "$status" = "$2" ] && [[ $(<"$work/$1/output") =~ $3 ]] && return
	diag "status $status: $(<"$work/$1/output")"
	return 1
}
