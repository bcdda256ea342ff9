#!/bin/bash
# SPDX-License-Identifier: MIT
# Runs a nightly backup on one host, although cron starts the script on all hosts:
#
#     0 3 * * *  root  nightly-backup.sh backup-program
#
# The first host to acquire the lock runs the program. The others wait, and the next one takes
# over if it fails. The program runs again only if its success could not be recorded: its host
# crashed or lost the quorum first. Nights are told apart by their local date, as in cron.
set -euo pipefail

if [ $# -eq 0 ]; then
	echo "Usage: ${0##*/} PROGRAM [ARGUMENT...]" >&2
	exit 2
fi
if [ "$1" != --locked ]; then
	# Use the date on which cron started the script, however long the lock takes.
	today=$(date +%F)
	exec rumor lock --wait 6h backup/lock -- "$0" --locked "$today" "$@"
fi
today=$2
shift 2

# Only status 1 means that there has been no backup.
status=0
record=$(rumor get --wait majority --json backup/last) || status=$?
case $status in
0)
	last=$(jq -r .value <<<"$record")
	condition=(--if-version "$(jq -r .version <<<"$record")")
	;;
1) last=0000-00-00 condition=(--if-absent) ;;
*) exit "$status" ;;
esac

# Only a date is evidence of a backup.
[[ $last =~ ^[0-9]{4}-[0-9]{2}-[0-9]{2}$ ]] || last=0000-00-00
# A host with a wrong clock must not suppress backups for years.
if [[ $last > $(date -u -d '2 days' +%F) ]]; then
	echo "${0##*/}: backup/last is not a plausible date: ${last@Q}; check the clocks" >&2
	exit 1
fi
# A late host may find the backup of a later night.
[[ $last < $today ]] || exit 0

"$@"
# The condition keeps a host that was paused from replacing a later date.
rumor set --wait majority "${condition[@]}" backup/last "$today"
