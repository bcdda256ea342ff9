#!/bin/bash
# SPDX-License-Identifier: MIT
# Restarts a service on one host at a time, or on N, and stops at the first failure. Run it on
# every host, with the same name for the rollout:
#
#     rolling-restart.sh [--limit N] web-1.4 'systemctl restart web' 'curl -fsm 5 localhost'
#
# The health check is repeated for HEALTH_SECONDS (60), and needs a timeout of its own. The exit
# status is 0 once this host is restarted and healthy. A host is restarted once per rollout.
#
# Before it restarts, a host records itself in the key restart/ROLLOUT/state. If the restart
# fails or the host dies, that entry stays, and no further host begins. With --limit, others can
# still begin in the few seconds until a dead host is detected. After the repair,
# `rumor del --wait majority restart/ROLLOUT/state` allows the rollout to run again, on all hosts.
set -euo pipefail

die()
{
	echo "${0##*/}: $1" >&2
	exit "${2:-1}"
}

# read_state: sets $state, a JSON object that maps hosts to "restarting", "failed" or "done", the
# names of the hosts with each value in $restarting, $failed and $finished, and $condition, for a
# write that replaces the object. One key lets a quorum read cover all hosts.
read_state()
{
	local record fields version status=0
	record=$(rumor get --wait majority --json "$prefix/state") || status=$?
	state='{}' restarting='' failed='' finished='' condition=(--if-absent)
	[ $status -ne 1 ] || return 0
	[ $status -eq 0 ] || exit $status
	fields=$(jq -er '(.value | fromjson | objects) as $state
		| def hosts($value): [$state | keys[] | select($state[.] == $value)] | join(" ");
		[.version, hosts("restarting"), hosts("failed"), hosts("done"), ($state | tojson)]
		| join(";")' <<<"$record") || die "$prefix/state is not a JSON object"
	IFS=';' read -r version restarting failed finished state <<<"$fields"
	condition=(--if-version "$version")
}

# write_state VALUE: for this host; returns 1 after a conflict, when nothing was written
write_state()
{
	local status=0 new
	new=$(jq -c --arg host "$host" --arg value "$1" '.[$host] = $value' <<<"$state") || exit
	rumor set --wait majority "${condition[@]}" "$prefix/state" "$new" || status=$?
	[ $status -eq 0 ] || [ $status -eq 5 ] || exit $status
	[ $status -eq 0 ]
}

# record VALUE
record()
{
	read_state
	until write_state "$1"; do
		read_state
	done
}

# is_running HOST: whether its script still holds its ephemeral key. That key precedes the
# host's entry, but may arrive after it.
is_running()
{
	[ "$1" != "$host" ] && rumor wait --key "$prefix/running/$1" --timeout 2s 2>/dev/null
}

# Exits unless this host may restart.
begin()
{
	local other missing=''
	while :; do
		read_state
		[[ " $finished " != *" $host "* ]] || exit 0
		[ -z "$failed" ] || die "stopped: the restart failed on ${failed// /, }"
		# The lock had room, so one of so many hosts has lost it.
		[ "$(wc -w <<<"$restarting")" -lt "$limit" ] ||
			die "stopped: ${restarting// / or } did not finish its restart"
		if [[ -n $missing && " $restarting " == *" $missing "* ]]; then
			die "stopped: $missing did not finish its restart"
		fi
		missing=''
		for other in $restarting; do
			# It may have just finished, so this counts only after another read.
			is_running "$other" || missing=$other
		done
		[ -z "$missing" ] || continue
		! write_state restarting || return 0
	done
}

is_healthy()
{
	local end=$((SECONDS + ${HEALTH_SECONDS:-60}))
	until sh -c "$health"; do
		[ $SECONDS -lt $end ] || return 1
		sleep 1
	done
}

limit=1 limit_option=()
if [ "${1:-}" = --limit ] && [ $# -gt 1 ]; then
	limit=$2 limit_option=(--limit "$2")
	shift 2
fi
[[ $# -eq 3 && -n $1 && -n $2 && -n $3 && $limit =~ ^[1-9][0-9]*$ &&
	${HEALTH_SECONDS:-60} =~ ^(0|[1-9][0-9]*)$ ]] ||
	die "usage: [HEALTH_SECONDS=N] ${0##*/} [--limit N] ROLLOUT RESTART HEALTH_CHECK" 2
prefix=restart/$1 restart=$2 health=$3

if [[ ${ROLLING_RESTART:-} != *" $prefix" ]]; then
	host=$(rumor status --json | jq -r .node.name) || [ -n "$host" ] || exit 3
	ROLLING_RESTART="$host $prefix" exec rumor lock "${limit_option[@]}" --wait 6h "$prefix/lock" -- \
		rumor set --ephemeral "$prefix/running/$host" yes -- "$0" "${limit_option[@]}" "$@"
fi
host=${ROLLING_RESTART%% *}

begin
if sh -c "$restart" && is_healthy; then
	record "done"
else
	record failed
	die "the restart failed on $host"
fi
