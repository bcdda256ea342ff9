#!/bin/sh
# SPDX-License-Identifier: MIT
# Prints the keys that begin with PREFIX, and then every change, across daemon restarts, using
# only socat and jq: follow.sh PREFIX. If rumor is installed, use `rumor watch PREFIX` instead.
socket=${RUMOR_SOCKET:-/run/rumord/control.sock}
# With 0.7, a user who is not in the group rumord can only open the read-only socket.
read_only=$(dirname "$socket")/ro.sock
[ -S "$socket" ] && [ ! -w "$socket" ] && [ -S "$read_only" ] && socket=$read_only
# Until the node has synced it may lack keys, so the watch counts only if the wait succeeds.
requests=$(prefix=${1?usage: follow.sh PREFIX} jq -nc '
	{method: "cluster.wait", params: {synced: true, timeout_ms: 5000}},
	{method: "cluster.status"},
	{method: "kv.watch", params: {prefix: env.prefix}} | {jsonrpc: "2.0", id: .method} + .') || exit

# Handles one connection. Its first input is the known keys, which it returns on standard error.
# shellcheck disable=SC2016 # variables of jq
follow='
# Text from other hosts may contain terminal escape sequences.
def defuse: gsub("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]"; "?");
input as $old | foreach ((try inputs), {id: "closed"}) as $m ({known: $old}; .lines = [] |
	$m.params as $change |
	if $m.error then
		$m.error.message | defuse + "\n" | halt_error(if $m.error.code == 4 then 4 else 1 end)
	elif $m.id == "cluster.status" then
		.status = ($m.result | .node + {synced_from_peer} | .state_id //= .id)
	elif $change.gone then
		.lines = [select(.known[$change.key]) | "\($change.key) is gone"] | del(.known[$change.key])
	elif $change then
		.lines = [select(.known[$change.key].version != $change.version) |
			"\($change.key) = \($change.value // "(binary)")"] |
		.known[$change.key] = {version: $change.version, source: .status.state_id, listed: true}
	elif $m.id == "kv.watch" then
		# A key that was not listed is gone, unless the node has lost its state.
		.status as $node | [.known | to_entries[] | select(.value | (.listed | not) and
			(.source == $node.state_id or $node.synced_from_peer)).key] as $gone |
		.lines = [$gone[] + " is gone"] | del(.known[$gone[]]) | .retry = any(.known[]; .listed | not)
	else . end;
	(.lines[] | if $terminal then defuse else . end),
	(select(.retry or $m.id == "closed") | .known | del(.[].listed) | halt_error(0)))'
[ -t 1 ] && terminal=true || terminal=false

socat -u /dev/null "UNIX-CONNECT:$socket" && work=$(mktemp -d) || exit
reader='' printer='' said=''
trap 'kill $reader $printer 2>/dev/null; rm -r "$work"' EXIT
trap 'exit 1' HUP INT TERM
mkfifo "$work/messages" "$work/lines" && echo '{}' >"$work/known" || exit
while :; do
	printf '%s\n' "$requests" |
		socat -t 0 STDIO,ignoreeof "UNIX-CONNECT:$socket" >"$work/messages" 2>"$work/error" &
	reader=$!
	jq -nr --unbuffered --argjson terminal "$terminal" "$follow" "$work/known" "$work/messages" \
		>"$work/lines" 2>"$work/result" &
	printer=$!
	# Unlike jq, cat exits when it cannot write.
	cat "$work/lines" &
	wait $! 2>/dev/null || exit 1
	wait $printer
	case $? in
	0) mv "$work/result" "$work/known" && said= ;;
	4) [ -n "$said" ] || sed 's/^/waiting: /' "$work/result" >&2 && said=yes ;;
	*) cat "$work/result" >&2 && exit 1 ;;
	esac
	kill $reader 2>/dev/null
	wait 2>/dev/null
	! grep 'Permission denied' "$work/error" >&2 || exit 1
	sleep 0.5
done
