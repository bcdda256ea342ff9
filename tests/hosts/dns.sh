# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# DNS for services on a host, with the commands of the shipped units. Sourced after lib.sh and
# tests/system/jobs.sh.
# shellcheck disable=SC2154 # these set $top and $work

# unit_command UNIT NAME: a shell command that does what the unit would on that host
unit_command()
{
	sed -nE -e ':join' -e '/\\$/ { N; s/\\\n//; b join }' \
		-e "s|@bindir@/||; s|%[tS]|$work/$2.run|g" \
		-e 's/^Environment=//p; s/^ExecStart=/exec /p' "$top/systemd/$1.service.in"
}

# start_dns NAME: as the jobs hosts-NAME and dns-NAME
start_dns()
{
	{ command -v dnsmasq && command -v dig; } >/dev/null || skip_all "no dnsmasq and dig"
	mkdir -p "$work/$1.run/rumor-hosts"
	spawn "hosts-$1" "$1" sh -c "$(unit_command rumor-hosts "$1")"
	spawn "dns-$1" "$1" nsenter "--net=/run/netns/$1" \
		sh -c "$(unit_command rumor-dns "$1") --no-daemon"
}

# query NAME ARGUMENT...: dig on that host
query()
{
	in_host "$1" dig +tries=1 +time="$(scaled 1)" @127.0.0.1 -p 7153 "${@:2}"
}

# resolves NAME SERVICE ADDRESSES [TYPE]: whether that host's DNS has exactly these
resolves()
{
	[ "$(query "$1" +short "$2.service.internal" "${4:-A}" | sort | xargs)" = "$3" ]
}
