#!/bin/sh
# SPDX-License-Identifier: MIT
# Prints the keys that begin with PREFIX, and then every change, using only socat and jq:
# follow.sh PREFIX. If rumor is installed, use `rumor watch PREFIX` instead.
socket=${RUMOR_SOCKET:-/run/rumord/control.sock}
wait='{"jsonrpc":"2.0","id":1,"method":"cluster.wait","params":{"synced":true,"timeout_ms":5000}}'
watch='{jsonrpc: "2.0", id: 1, method: "kv.watch", params: {prefix: env.prefix}}'
show='select(.method == "kv.changed").params |
	if .gone then "\(.key) is gone" else "\(.key) = \(.value // "(binary)")" end'
# Text from other hosts may contain terminal escape sequences.
defuse='gsub("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]"; "?")'
[ ! -t 1 ] || show="$show | $defuse"

# Until the node has synced it may lack keys, so the watch begins only after that.
said=
while :; do
	response=$(echo "$wait" | socat -t 10 STDIO "UNIX-CONNECT:$socket") || exit
	[ "$(printf %s "$response" | jq -r .error.data.reason)" = timeout ] || break
	[ -n "$said" ] || printf %s "$response" | jq -r "\"waiting: \" + .error.message | $defuse" >&2
	said=yes
done

prefix=$1 jq -nc "$watch" |
	socat STDIO,ignoreeof "UNIX-CONNECT:$socket" | jq -r --unbuffered "$show"
echo "rumord closed the connection" >&2
exit 1
