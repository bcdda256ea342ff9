#!/bin/bash
# SPDX-License-Identifier: MIT
# Elects one of three or more database servers as the primary, and fails over to a replica. On
# each host, register the server in an ephemeral key, and derive its role from these keys:
#
#     rumor set --ephemeral "db/$HOSTNAME" 10.0.0.7:5432 -- database &
#     rumor watch db/ --retry 10s -- primary.sh 10.0.0.7:5432 set-database-role
#
# The first primary is the longest-running server. It is recorded in the key db/.primary, with the
# replicas that follow it, by quorum writes. It stays the primary until its key is gone, and only
# one of those replicas succeeds it. So a former primary always returns as a replica. If no such
# server will return, `rumor del --wait majority db/.primary` allows a new first election.
#
# A new replica counts once the primary has confirmed it. It cannot decide that itself, because a
# host that returns may still see the key of a primary that has stopped.
#
# Detecting a failed host takes about 2 s. Restarting rumord on the primary also causes a
# failover. A host without a quorum keeps its role, so a primary that is cut off accepts writes
# until it is back; if that is unacceptable, run the primary under `rumor lock`.
#
# A value that is not an address is reported and skipped, because the program may write it
# to the database configuration. If no address is left, the role does not change.
set -euo pipefail
own_address=$1
shift
record_key=db/.primary

# Sets $servers to a JSON array of addresses: oldest first, without the newline that `echo` adds.
read_servers()
{
	local all
	all=$(rumor list --json db/ | jq -s --arg record $record_key '
		map(select(.key != $record)) | sort_by(.version) | map({key, address: (
		.value // "" | sub("\\s+\\z"; "") |
		if test("\\A[A-Za-z0-9\\[][A-Za-z0-9\\[\\]_.:/@-]*\\z") then . else null end
	)})')
	jq -a '.[] | select(.address == null).key' <<<"$all" | while read -r key; do
		echo "${0##*/}: skipping $key: not an address" >&2
	done
	servers=$(jq -c 'map(.address | values) | if . == [] then error("no usable address") else . end' \
		<<<"$all")
}

# Waits for a quorum. Sets $record, and the $condition for a write that replaces it.
read_record()
{
	local item status
	while :; do
		status=0
		item=$(rumor get --wait majority --json $record_key) || status=$?
		[ $status -eq 4 ] || break
		sleep 1
	done
	record='{}' condition=(--if-absent)
	[ $status -ne 1 ] || return 0
	[ $status -eq 0 ] || exit $status
	record=$(jq -ce '.value | fromjson | objects' <<<"$item")
	condition=(--if-version "$(jq -r .version <<<"$item")")
}

# query FILTER: applies it to the record
query()
{
	jq -cr --arg own "$own_address" --argjson servers "$servers" \
		"def listed: IN(\$servers[]); $1" <<<"$record"
}

# write_record VALUE: a conflict or a timeout is no error, since the caller reads again
write_record()
{
	local status=0
	rumor set --wait majority "${condition[@]}" $record_key "$1" 2>/dev/null || status=$?
	[[ $status =~ ^[045]$ ]] || {
		echo "${0##*/}: cannot write $record_key: rumor set exited with $status" >&2
		exit $status
	}
}

# A node that has lost its state, or has yet to sync, would find only its own server.
[ "${RUMOR_WITHHELD:-0}" -eq 0 ] || exit 0
rumor wait --synced

applied=''
# shellcheck disable=SC2016 # the variables are those of jq
while :; do
	read_record
	read_servers
	primary=$(query '.primary | select(listed)')
	if [ -z "$primary" ]; then
		successor=$(query '(.replicas // $servers) as $eligible |
			first($servers[] | select(IN($eligible[])))')
		[ -n "$successor" ] ||
			echo "${0##*/}: no server is a replica of the last primary; waiting for one" >&2
		# Only the successor decides a failover. Its write starts this script on the others.
		[[ $successor == "$own_address" || $record == '{}' ]] || exit 0
		write_record "$(jq -nc --arg primary "$successor" --arg own "$own_address" '
			{$primary, replicas: []} | if $primary == $own then .joining = [] else . end')"
		continue
	fi
	if [ "$primary" = "$own_address" ]; then
		[ "$applied" = "$primary" ] || "$@" primary
		# A replica that is away misses writes.
		next=$(query '.replicas += .joining | .joining = [] | .replicas |= map(select(listed))')
	else
		[ "$applied" = "$primary" ] || "$@" replica "$primary"
		# A record that the script of 0.4 wrote has no .joining until its primary adds it.
		next=$(query '([$own | select(listed)] - (.replicas + .joining)) as $new |
			if .joining then .joining += $new else .replicas += $new end')
	fi
	applied=$primary
	[ "$next" != "$record" ] || exit 0
	write_record "$next"
done
