# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# Replays the transcripts of the documents as a new administrator, an ordinary user with sudo, and
# compares the output. Sourced after guide.sh.
#
# A transcript is the indented block after a line "<!-- transcript: NAME -->". In it, each line
# "HOST$ COMMAND" is followed by what a terminal shows, where "..." stands for any text.

# as_admin NAME SCRIPT: on a terminal. Its output is in $work/output.
as_admin()
{
	# The terminal would echo the end of its input, so this input never ends.
	[ -p "$work/keyboard" ] || mkfifo "$work/keyboard"
	in_host "$1" runuser -u admin -- env TERM=dumb \
		script -qec "cd; $2" /dev/null >"$work/output" 2>&1 <>"$work/keyboard"
}

# generalize: masks what differs between runs: times, sizes, counts, hashes, addresses and the order
# of the voters. Other names, and numbers that stand alone on a line, are kept.
generalize()
{
	tr -d '\r' | sed -E 's/.*\x1b\[K//; /^[0-9]+$/b
		s/\b[0-9a-f]{12,}\b/#/g; s/\b[0-9]+([.:-]?[0-9A-Za-z]+)*( ([KMG]i)?B)?/#/g
		s/(# [a-z]+)s\b/\1/g; s/^drops .*/drops/; /^voters/s/[0-9]//g
		s/[[:space:]]+/ /g; s/ $//'
}

# prints NAME COMMAND OUTPUT
prints()
{
	local pattern
	pattern=$(generalize <<<"$3" | sed 's/[][*?\\]/\\&/g; s/\.\.\./*/g')
	# shellcheck disable=SC2053 # a pattern
	as_admin "$1" "$2" && [[ $(generalize <"$work/output") == $pattern ]]
}

# transcript NAME: a case for each command. One whose output differs is repeated for a while, since
# writes take time to arrive.
transcript()
{
	local line lines i=-1 commands=() outputs=()
	echo "$1" >>"$work/replayed"
	lines=$(marked_block "transcript: $1") || fail "there is a transcript $1"
	while IFS= read -r line; do
		if [[ $line == web?'$ '* ]]; then
			commands[++i]=$line
		else
			outputs[i]+=$line$'\n'
		fi
	done <<<"$lines"
	for i in "${!commands[@]}"; do
		line=${commands[i]}
		check "$line" wait_until 20 prints "${line%%\$*}" "${line#* }" "${outputs[i]:-}"
	done
}

unreplayed_transcripts()
{
	sed -n 's/^<!-- transcript: \(.*\) -->$/\1/p' "${guides[@]}" | matches -vxFf "$work/replayed"
}
