#!/bin/sh
# SPDX-License-Identifier: MIT
# Reloads nginx or HAProxy, and fails unless it has loaded its files:
#
#     reload-workers.sh UNIT [SECONDS]
#
# `systemctl reload` only signals these servers, and succeeds even if they then keep their old
# configuration, as when a port is in use. They start new workers only after a successful load, so
# this script waits for one, by default for 8 s. A unit that is stopped stays so.
set -eu
unit=${1:?usage: reload-workers.sh UNIT [SECONDS]} seconds=${2:-8}

property()
{
	systemctl show --property "$1" --value "$unit"
}

# Prints a line for each. Processes that exit meanwhile make grep fail.
workers()
{
	grep -ls "^PPid:[[:space:]]*$main\$" /proc/[0-9]*/status || true
}

# Prints the address of each listening TCP socket of this host.
listeners()
{
	awk '$4 == "0A" { print $2 }' /proc/net/tcp*
}

reload()
{
	state=$(property ActiveState)
	main=$(property MainPID)
	former=$(workers)
	systemctl try-reload-or-restart "$unit"
	case $state in
	inactive | failed) exit 0 ;;
	activating | deactivating)
		echo "$unit is $state, and may have read the former files" >&2
		exit 1
		;;
	esac

	deadline=$(($(date +%s) + seconds))
	while [ "$(date +%s)" -le "$deadline" ]; do
		workers | grep -qvxF "$former" && return
		sleep 0.1
	done
	echo "$unit has started no new worker within $seconds s, so it still has its former" \
		"configuration; see its log for the reason" >&2
	exit 1
}

listening=$(listeners)
reload
# HAProxy closes its ports while it waits for one that is in use. If that one becomes free, the load
# succeeds and the others stay closed until the next. A port that was closed on purpose, or by
# another program, only costs a reload.
if printf %s "$listening" | grep -qvxF "$(listeners)"; then
	reload
fi
