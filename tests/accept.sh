# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What the tests of `rumor accept` share. Sourced after tests/system/lib.sh.
# shellcheck disable=SC2154 # work and pid are set there

# Each daemon generates its own cluster key.
: >"$work/rumord.conf"

# accepts NAME INVITATION [OPTION...]: sets $status, and $said to the whole output
accepts()
{
	status=0
	said=$(on "$1" accept "${@:3}" <<<"$2" 2>&1) || status=$?
}

# ended_with STATUS [PATTERN...]: whether the last accept did, and printed all of these
ended_with()
{
	local pattern is_right=yes
	[ "$status" -eq "$1" ] || is_right=no
	for pattern in "${@:2}"; do
		grep -qE -- "$pattern" <<<"$said" || is_right=no
	done
	[ $is_right = yes ] || diag "exit status $status: $said"
	[ $is_right = yes ]
}

# form NAMES: starts a cluster by invitations of the first
form()
{
	local name first=${1%% *}
	for name in $1; do
		start "$name"
		[ "$name" = "$first" ] || on "$first" invite | on "$name" accept >/dev/null ||
			abort "$name joins $first"
	done
}

# secrets NAME: its cluster keys
secrets()
{
	grep -v '^#' "$work/$1/key"
}

# contents NAME [PREFIX]: its keys with their values and versions
contents()
{
	on "$1" list --json --allow-empty "${@:2}" | jq -c '[.key, .value, .version]'
}

# identity NAME: all that a refused invitation must leave as it is
identity()
{
	status_of "$1" '[.node.id, .node.start, .node.cluster] | join(" ")'
	secrets "$1"
	contents "$1"
	[ ! -e "$work/$1/cluster.conf" ] || cat "$work/$1/cluster.conf"
	find "$work/$1" -name '*accept*' ! -name 'accept.pending*' | sort
}

# exchanges NAME OTHER: whether a new write gets from each to the other
exchanges()
{
	local value=$RANDOM$RANDOM
	on "$1" set ping "$value" && on "$2" wait --key ping --value "$value" &&
		on "$2" set pong "$value" && on "$1" wait --key pong --value "$value"
}

# replace_key NAMES NUMBER: as after a theft, which locks out every other host
replace_key()
{
	local name secret
	secret=$(head -c 32 /dev/urandom | base64)
	for name in $1; do
		on "$name" keys add <<<"$2 $secret"
	done
	for name in $1; do
		on "$name" keys use --exclusive "$2" >/dev/null 2>"$work/error" ||
			abort "$name uses only key $2" "$(<"$work/error")"
	done
}
