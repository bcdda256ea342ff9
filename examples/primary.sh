#!/bin/bash
# SPDX-License-Identifier: MIT
# Elects the longest-running of several database servers as the primary, and fails over to
# the next one. On each host, register the server in an ephemeral key, and derive its role
# from these keys:
#
#     rumor set --ephemeral "db/$HOSTNAME" 10.0.0.7:5432 -- database &
#     rumor watch db/ -- primary.sh 10.0.0.7:5432 set-database-role
#
# Detecting a failed host takes about 2 s. Restarting rumord on the primary also causes a
# failover. During a network partition each side has a primary (split brain); if that is
# unacceptable, use `rumor lock`, which fails over more slowly.
#
# A value that is not an address is reported and skipped, because the program may write it
# to the database configuration. If no address is left, the role does not change.
set -euo pipefail
own_address=$1
shift

# A node that has lost its state, or has yet to sync, would find only its own server.
[ "${RUMOR_WITHHELD:-0}" -eq 0 ] || exit 0
rumor wait --synced

# Oldest first, without the newline that `echo` adds.
servers=$(rumor list --json db/ | jq -s 'sort_by(.version) | map({key, address: (
	.value // "" | sub("\\s+\\z"; "") |
	if test("\\A[A-Za-z0-9\\[][A-Za-z0-9\\[\\]_.:/@-]*\\z") then . else null end
)})')
jq -a '.[] | select(.address == null).key' <<<"$servers" | while read -r key; do
	echo "${0##*/}: skipping $key: not an address" >&2
done
primary=$(jq -r 'map(.address | values)[0] // error("no usable address")' <<<"$servers")
if [ "$primary" = "$own_address" ]; then
	"$@" primary
else
	"$@" replica "$primary"
fi
