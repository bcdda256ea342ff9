#!/bin/bash
# SPDX-License-Identifier: MIT
# Runs a nightly backup on one host, although cron starts the script on all hosts:
#
#     0 3 * * *  root  nightly-backup.sh backup-program
#
# The first host to acquire the lock runs the program. The others wait, and the next one takes
# over if it fails. After a network partition the program can run more than once.
set -euo pipefail

if [ "$1" != --locked ]; then
	# Use the date on which cron started the script, however long the lock takes.
	exec rumor lock --wait 6h backup/lock -- "$0" --locked "$(date -u +%F)" "$@"
fi
today=$2
shift 2

last=$(rumor get --default never backup/last)
if [ "$last" != "$today" ]; then
	"$@"
	rumor set --wait majority backup/last "$today"
fi
