# shellcheck shell=bash disable=SC2004,SC2034,SC2154
# SPDX-License-Identifier: MIT
# rumor-consul for a test. Sourced after lib.sh.

token=a-token-for-tests
(umask 077 && echo "$token" >"$work/token")
writable=(--allow-writes --token-file "$work/token")

# start_gateway NAME DAEMON [OPTION...]: rumor-consul as a process of that name, on a free port
# unless port[NAME] is set
start_gateway()
{
	local name=$1 daemon=$2
	shift 2
	[ -n "${port[$name]:-}" ] || port[$name]=$(free_ports 1)
	: >"$work/$name.log"
	"$RUMOR_CONSUL" --socket "$work/$daemon.sock" --listen "$(address "$name")" "$@" \
		</dev/null >>"$work/$name.log" 2>&1 &
	pid[$name]=$!
	wait_until 10 grep -q "listening on" "$work/$name.log" || abort "$name listens"
}

# api NAME METHOD PATH [CURL_OPTION...]: the body of the response to a request with the token.
# The path is relative to /v1/.
api()
{
	curl -s --noproxy '*' --max-time "$(scaled 30)" --path-as-is -H "X-Consul-Token: $token" \
		-X "$2" "${@:4}" "http://$(address "$1")/v1/$3"
}

# api_status NAME METHOD PATH [CURL_OPTION...]
api_status()
{
	api "$@" -o /dev/null -w '%{http_code}'
}

# api_header NAME PATH HEADER: its value in the response to a GET
api_header()
{
	api "$1" GET "$2" -o /dev/null -D - | tr -d '\r' | sed -n "s/^$3: //ip"
}
