# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# tests/system/lib.sh and consul.sh, with real Consul clients in $clients. Sourced.
#
# That is $CONSUL_CLIENTS, by default consul-clients/ in the build directory. The missing ones
# are downloaded.

# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=tests/system/consul.sh
. "$top/tests/system/consul.sh"

scripts=$top/tests/system/consul-clients
clients=$(realpath -m "${CONSUL_CLIENTS:-$build/consul-clients}")
output=$("$scripts/fetch" "$clients" 2>&1) || abort "the clients can be downloaded" "$output"
# Not on PATH, which may have Debian's Prometheus. That one lacks Consul discovery.
# shellcheck disable=SC2034 # for the tests
conda=$clients/conda/bin

unset "${!CONSUL_HTTP_@}"
export CHECKPOINT_DISABLE=1 no_proxy='*'

# spawn NAME COMMAND...: as a process of that name
spawn()
{
	"${@:2}" </dev/null >"$work/$1.log" 2>&1 &
	pid[$1]=$!
}

# register NAME DAEMON SERVICE PORT [OPTION...]: an instance, as a process of that name
register()
{
	spawn "$1" "$RUMOR" service register "$3" --socket "$work/$2.sock" --port "$4" \
		--check true --interval 200ms --rise 1 --fall 1 "${@:5}"
}

# yields WANTED COMMAND...: whether it prints that
yields()
{
	got=$("${@:2}" 2>&1)
	[ "$got" = "$1" ]
}

# eventually NAME WANTED COMMAND...: passes once it prints that
eventually()
{
	wait_until 60 yields "${@:2}"
	equal "$1" "$2" "$got"
}

# statuses GATEWAY SERVICE: the worst status of each instance, by port
statuses()
{
	api "$1" GET "health/service/$2" |
		jq -r 'sort_by(.Service.Port) | map([.Checks[].Status] | min) | join(" ")'
}

# collect NAME: waits for that process, and reports its lines "ok - CASE" and "not ok - CASE"
collect()
{
	local line status=0
	wait "${pid[$1]}" || status=$?
	unset "pid[$1]"
	# Each failure shows the end of every log.
	mv "$work/$1.log" "$work/$1.out"
	while IFS= read -r line; do
		case $line in
		"ok - "*) pass "$1: ${line#ok - }" ;;
		"not ok - "*) fail "$1: ${line#not ok - }" ;;
		*) diag "$line" ;;
		esac
	done <"$work/$1.out"
	grep -q '^ok - ' "$work/$1.out" || status+=", without a case that passes"
	equal "$1 runs to its end" 0 "$status"
}
