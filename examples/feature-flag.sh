#!/bin/bash
# SPDX-License-Identifier: MIT
# A job for cron that can be switched off on all hosts at once: feature-flag.sh FOLDER
# removes old files unless somebody has said `rumor set feature/cleanup off`.
set -euo pipefail

# Until the node has synced, a flag that is set would seem to be absent.
rumor wait --synced

# In an assignment a failure ends the script. In `if [ "$(rumor get ...)" = on ]` it would
# not: without a daemon the flag would seem to be off.
cleanup=$(rumor get --default on feature/cleanup)
if [ "$cleanup" = on ]; then
	find "$1" -type f -mtime +30 -delete
fi
