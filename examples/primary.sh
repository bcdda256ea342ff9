#!/bin/bash
# SPDX-License-Identifier: MIT
# Makes one of several database servers the primary, and the next one if it fails: the one
# that has been there for the longest time. On each host, the server runs for as long as its
# key is there, and the role follows the keys:
#
#     rumor set --ephemeral "db/$HOSTNAME" 10.0.0.7:5432 -- database &
#     rumor watch db/ -- primary.sh 10.0.0.7:5432 set-database-role
#
# It takes about 2 s to notice that a host has died. A restart of rumord on the host of the
# primary makes the next one the primary, too. If the network is parted there is a primary
# on each side; where that must not be, use `rumor lock`, which takes longer.
#
# A value that is not an address is reported and skipped, because the program may write it
# into the configuration of the database. If none is left, the role stays as it is.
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
