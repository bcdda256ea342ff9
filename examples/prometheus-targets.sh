#!/bin/bash
# SPDX-License-Identifier: MIT
# Tells Prometheus which hosts there are, for file_sd_configs: prometheus-targets.sh FILE PORT,
# where PORT is 9100 for the node exporter, or 7118 for rumor-web.
#
#     rumor watch --members -- prometheus-targets.sh /etc/prometheus/hosts.json 9100
#
# Hosts that have died stay until they are forgotten, so that an alert can tell of them.
set -euo pipefail
file=$1 port=$2

# A node that has lost its state, or has yet to sync, does not know all hosts.
[ "${RUMOR_WITHHELD:-0}" -eq 0 ] || exit 0
rumor wait --synced

rumor members --json --state alive,suspect,dead | jq -s --arg port "$port" 'map({
	targets: [.address | sub(":[0-9]+$"; ":" + $port)],
	labels: {host: .name, zone: .zone}
})' >"$file.new"
mv "$file.new" "$file"
