# shellcheck shell=bash disable=SC2154 # the variables of lib.sh
# SPDX-License-Identifier: MIT
# What the tests of the history share. Sourced after lib.sh.

# mark: prints a time that is later than all writes so far and earlier than the next one
mark()
{
	local now=${EPOCHREALTIME%???}
	while [ "${EPOCHREALTIME%???}" = "$now" ]; do :; done
	now=${EPOCHREALTIME%???}
	while [ "${EPOCHREALTIME%???}" = "$now" ]; do :; done
	echo "@$now"
}

# ops NAME ARGUMENT...: the operations that rumor history lists, on one line
ops()
{
	on "$1" history "${@:2}" 2>/dev/null | awk '{ printf "%s%s", (NR > 1 ? " " : ""), $2 }'
}

# version NAME KEY ROW: the version in that row of the key's history
version()
{
	on "$1" history "$2" 2>/dev/null | awk -v row="$3" 'NR == row { print $3 }'
}

# writes NAME PREFIX WRITES KEYS VALUE_SIZE: pipelined
writes()
{
	"$build/tests/system/load" "${@:2}" 64 "$work/$1.sock" >/dev/null
}

quiet()
{
	"$@" >/dev/null 2>&1
}
