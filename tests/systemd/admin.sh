# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# An administrator's account on the hosts of lib.sh, with the real ssh and sudo. Sourced after that.

# add_admin NAME: the user admin can log in with $work/id, also from the other hosts
add_admin()
{
	local root
	root=$(root_of "$1")
	[ -e "$work/id" ] || ssh-keygen -q -t ed25519 -N '' -f "$work/id"
	in_host "$1" useradd --create-home --shell /bin/bash admin || return
	echo 'admin ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/admin"
	install -D -m 600 "$work/id" "$root/home/admin/.ssh/id_ed25519"
	cp "$work/id.pub" "$root/home/admin/.ssh/authorized_keys"
	printf 'StrictHostKeyChecking accept-new\nLogLevel error\n' >"$root/home/admin/.ssh/config"
	in_host "$1" chown -R admin: /home/admin && in_host "$1" systemctl --quiet enable --now ssh
}
