# shellcheck shell=bash disable=SC2154 # the variables of lib.sh
# SPDX-License-Identifier: MIT
# Checks what a command writes to standard error. Sourced after lib.sh.

# says STATUS TEXT ARGUMENT...: rumor exits so, and its standard error contains TEXT, or is empty
# if TEXT is. Leaves its standard output in $work/out.
says()
{
	local wanted=$1 text=$2 said status=0 name
	shift 2
	name=$(printf '%.80s' "${*//$work\//}")
	said=$(time_limit 60 "$RUMOR" "$@" 2>&1 >"$work/out") || status=$?
	if [[ $status == "$wanted" && $said == *"$text"* && ($text || ! $said) ]]; then
		pass "$name: ${text:-no message}"
	else
		fail "$name: ${text:-no message}" "exit status $status: $said"
	fi
}
