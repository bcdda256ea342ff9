#!/bin/bash
# SPDX-License-Identifier: MIT
# Writes the upstream block of nginx from the web servers that are up, and reloads nginx.
# Each web server says where it is for as long as it runs:
#
#     rumor set --ephemeral "web/$HOSTNAME" 10.0.0.7:8080 -- web-server
#
# The load balancer follows them:
#
#     rumor watch web/ -- nginx-upstream.sh /etc/nginx/conf.d/web.conf
set -euo pipefail
file=$1

# A node that has lost its state, or has yet to sync, does not know all servers.
[ "${RUMOR_WITHHELD:-0}" -eq 0 ] || exit 0
rumor wait --synced

# If there is no server, or no daemon, the script ends here and the old file stays.
servers=$(rumor list --values web/)
{
	echo "upstream web {"
	while read -r address; do
		echo "	server $address;"
	done <<<"$servers"
	echo "}"
} >"$file.new"
[ ! -e "$file" ] || cp "$file" "$file.old"
mv "$file.new" "$file"
if ! nginx -t -q; then
	# Otherwise nginx would not start any more.
	mv "$file.old" "$file"
	exit 1
fi
nginx -s reload
