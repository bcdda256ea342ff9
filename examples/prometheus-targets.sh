#!/bin/bash
# SPDX-License-Identifier: MIT
# Writes a target file for Prometheus. Each exporter registers itself with the tag "metrics":
#
#     rumor service register node --port 9100 --tag metrics -- prometheus-node-exporter
#
# On the Prometheus server, this keeps running and updates the file:
#
#     prometheus-targets.sh /etc/prometheus/services.json
#
# In prometheus.yml, one job for each service:
#
#     scrape_configs:
#       - job_name: services
#         file_sd_configs: [ { files: [ /etc/prometheus/services.json ] } ]
#         relabel_configs:
#           - { source_labels: [ service ], target_label: job }
#           - { source_labels: [ __meta_rumor_state ], regex: disabled, action: drop }
#
# An instance that fails, or whose host is dead, remains a target, so `up == 0` fires for it. The
# last rule prevents that during maintenance.
#
# With a PORT, the script instead writes that port of every member, dead or alive, and exits. If
# no member has a usable address or any step fails, the old file is kept.
#
#     rumor watch --members -- prometheus-targets.sh /etc/prometheus/hosts.json 7118
set -euo pipefail
export LC_ALL=C

if [ $# -eq 1 ]; then
	exec rumor service list --all --tag metrics --format prometheus --output "$1" --watch
fi

warn()
{
	echo "${0##*/}: $*" >&2
}

if [[ $# -lt 2 || ! $2 =~ ^[1-9][0-9]{0,4}$ || $2 -gt 65535 ]]; then
	warn "expected FILE, and optionally a PORT from 1 to 65535"
	exit 2
fi
file=$(realpath -- "$1") port=$2

# A node that has lost its state, or has yet to sync, does not know all hosts.
[ "${RUMOR_WITHHELD:-0}" -eq 0 ] || exit 0
rumor wait --synced

members=$(rumor members --json --state alive,suspect,dead)
usable='def usable: .address // "" | test("\\A([0-9.]+|\\[[0-9a-f:.]+\\]):[0-9]+\\z");'
jq -a "$usable"'select(usable | not).name' <<<"$members" | while read -r name; do
	warn "skipping $name: no usable address"
done
targets=$(jq -s --arg port "$port" "$usable"'map(select(usable) | {
	targets: [.address | sub(":[0-9]+$"; ":" + $port)],
	labels: {host: .name, zone: (.zone // "")}
})' <<<"$members")
if [ "$targets" = "[]" ]; then
	warn "no usable member; $file is unchanged"
	exit 1
fi

# Next to the file, so that mv is atomic; in a directory, so that no pattern matches it.
work=$(mktemp -d "${file%/*}/.targets.XXXXXX")
trap 'rm -rf "$work"' EXIT
printf '%s\n' "$targets" >"$work/new"
[ ! -e "$file" ] || chmod --reference="$file" "$work/new"
sync "$work/new"
mv "$work/new" "$file"
