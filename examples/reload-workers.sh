#!/bin/sh
# SPDX-License-Identifier: MIT
# Reloads nginx or HAProxy, and fails unless it has loaded its files:
#
#     reload-workers.sh UNIT [SECONDS]
#
# `systemctl reload` only signals these servers, and succeeds even if they then keep their old
# configuration, as when a port is in use. Only a successful load leaves them with new workers, so
# this script waits for one, by default for 8 s. A unit that is stopped stays so.
set -eu
unit=${1:?usage: reload-workers.sh UNIT [SECONDS]} seconds=${2:-8}

fail()
{
	echo "$1; see the server's log for the reason" >&2
	exit 1
}

property()
{
	systemctl show --property "$1" --value "$unit"
}

# Prints a line for each. Processes that exit meanwhile make grep fail.
workers()
{
	grep -ls "^PPid:[[:space:]]*$(property MainPID)\$" /proc/[0-9]*/status || true
}

# Prints the address of each listening TCP socket of this host.
listeners()
{
	awk '$4 == "0A" { print $2 }' /proc/net/tcp*
}

# await COMMAND: fails unless it succeeds in time
await()
{
	deadline=$(($(date +%s) + seconds))
	until "$1"; do
		[ "$(date +%s)" -le "$deadline" ] || return 1
		sleep 0.1
	done
}

# A server that is starting or reloading may have read the former files, and is about to fork.
is_steady()
{
	state=$(property ActiveState) || exit
	[ "$state" = active ] || [ "$state" = inactive ] || [ "$state" = failed ]
}

# HAProxy 3.1 and later fork the worker first, and it exits if it cannot bind. The unit is reloading
# until then, so the worker must still exist after the unit has been seen active.
has_loaded()
{
	new=$(workers | grep -vxF "$former")
	[ "$(property ActiveState)" = active ] && [ -n "$new" ] && workers | grep -qxF "$new"
}

reload()
{
	await is_steady || fail "$unit is still $state after $seconds s"
	former=$(workers)
	systemctl try-reload-or-restart "$unit"
	[ "$state" = active ] || exit 0
	await has_loaded ||
		fail "$unit has no new worker after $seconds s, so it has not loaded its configuration"
}

listening=$(listeners)
reload
# HAProxy closes its ports while it waits for one that is in use. If that one becomes free, the load
# succeeds and the others stay closed until the next. A port that was closed on purpose, or by
# another program, only costs a reload.
if printf %s "$listening" | grep -qvxF "$(listeners)"; then
	reload
fi
