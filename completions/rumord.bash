# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Completes the long options of rumord(8) in bash, from its help, and files otherwise.

_rumord()
{
	local option

	COMPREPLY=()
	[[ ${2-} == -* ]] || return 0
	while read -r option; do
		[[ $option != "$2"* ]] || COMPREPLY+=("$option")
	done < <("$1" --help 2>/dev/null | sed -nE 's/^ +(-., )?(--[a-z-]+).*/\2/p')
}
complete -o default -F _rumord rumord
