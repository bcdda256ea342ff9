#!/bin/bash
# SPDX-License-Identifier: MIT
# A cron job that a feature flag can disable on all hosts: feature-flag.sh DIRECTORY
# removes old files, unless the flag was cleared with `rumor set feature/cleanup off`.
set -euo pipefail

# With an assignment, a failure exits the script. `if [ "$(rumor get ...)" = on ]` would
# ignore it, and treat an unreachable daemon as "off".
cleanup=$(rumor get --default on feature/cleanup)
if [ "$cleanup" = on ]; then
	find "$1" -type f -mtime +30 -delete
fi
