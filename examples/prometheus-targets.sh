#!/bin/bash
# SPDX-License-Identifier: MIT
# Writes the members to a target file for Prometheus (file_sd_configs):
# prometheus-targets.sh FILE PORT. PORT is 9100 for the node exporter, or 7118 for rumor-web.
#
#     rumor watch --members -- prometheus-targets.sh /etc/prometheus/hosts.json 9100
#
# Dead members remain targets until they are forgotten, so that alerts fire for them. A
# member without a usable address is reported and skipped. If none is left or any step fails,
# the old file is kept.
set -euo pipefail
export LC_ALL=C

warn()
{
	echo "${0##*/}: $*" >&2
}

if [[ $# -lt 2 || ! $2 =~ ^[1-9][0-9]{0,4}$ || $2 -gt 65535 ]]; then
	warn "expected FILE and a PORT from 1 to 65535"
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
