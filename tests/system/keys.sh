# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# For tests of cluster keys, with a key file in each state directory. Sourced.
# shellcheck source=tests/system/lib.sh
. "$(dirname "$0")/lib.sh"

[ -f "$build/tests/system/skew.so" ] || abort "skew.so is built"
printf 'failure {\n%s\n%s\n%s\n}\n' "forget_after = 1s" "probe_interval = 250ms" \
	"probe_timeout = 200ms" >"$work/rumord.conf"
(umask 077 && head -c 32 /dev/urandom | base64 >"$work/key")

# boot NAME [SEED]: starts it, at first with the original key
boot()
{
	local is_first=
	[ -n "${2-}" ] || has_state "$1" || is_first=yes
	[ -e "$work/$1" ] || install -D -m 600 "$work/key" "$work/$1/key"
	LD_PRELOAD=$build/tests/system/skew.so SKEW_FILE=$work/$1.skew \
		launch "$1" ${2:+--join "$(address "$2")"}
	wait_until 20 answers "$1" || abort "$1 starts"
	[ -z "$is_first" ] || bootstrap "$1"
}

# boot_cluster NAMES
boot_cluster()
{
	local name
	boot "${1%% *}"
	for name in ${1#* }; do
		boot "$name" "${1%% *}"
	done
	each 20 "$1" sees "$(wc -w <<<"$1")" || abort "the cluster forms"
}

# days_ahead DAYS NAMES: sets their wall clocks
days_ahead()
{
	local name
	for name in $2; do
		echo $(($1 * 86400)) >"$work/$name.skew"
	done
}

# has_keys NAME KEYS: the numbers of its keys, each with whom it is kept for: "2 1:c,d"
has_keys()
{
	[ "$(on "$1" keys list --json 2>/dev/null | jq -rs 'map("\(.number)" +
		if .grace then ":" + (.grace.absent | sort | join(",")) else "" end) |
		join(" ")')" = "$2" ]
}

# days_left NAME DAYS: of its oldest key, rounded
days_left()
{
	[ "$(on "$1" keys list --json | jq -s 'last.grace.remaining_ms / 86400000 | round')" = "$2" ]
}

# prints PATTERN COMMAND...: whether it succeeds, with that in its output or messages
prints()
{
	local pattern=$1 said
	shift
	said=$("$@" 2>&1) && grep -qE -- "$pattern" <<<"$said"
}
