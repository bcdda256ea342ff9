#!/bin/bash
# SPDX-License-Identifier: MIT
# A check for Nagios, Icinga and compatible systems. It follows the Monitoring Plugins
# Development Guidelines: one line on standard output, and an exit status from 0 to 3.
# Every failure needs its own status, so there is no `set -e`.
export LC_ALL=C
declare -A statuses=([OK]=0 [WARNING]=1 [CRITICAL]=2 [UNKNOWN]=3)
usage="Usage: ${0##*/} [-hvV] [-s SOCKET] [-t SECONDS]"
help="$usage

Checks rumord on this host, and its view of the cluster. Requires rumor and jq.

  -s, --socket=SOCKET    control socket (default: as for rumor)
  -t, --timeout=SECONDS  time to wait for the daemon (default: 10)
  -v, --verbose          print all notes of \`rumor status\`, not only those on voters
  -h, --help             print this help
  -V, --version          print the version

  OK        \`rumor status\` reports no problem
  WARNING   it reports a problem
  CRITICAL  the daemon is down or does not respond
  UNKNOWN   invalid arguments, or the check itself failed

Performance data: members, the number of members that are alive."

# finish STATE TEXT [PERFORMANCE_DATA]
finish()
{
	# A | would begin the performance data. Names come from other hosts, and NRPE 2 cuts
	# the line after 1,023 bytes.
	local text=${2//|/(pipe)}
	text=${text//[^[:print:]]/?}
	[ ${#text} -le 900 ] || text="${text:0:900}..."
	echo "$1${text:+: $text}${3:+ | $3}"
	exit "${statuses[$1]}"
}

trap '' PIPE
trap 'kill "${child-}" 2>/dev/null; finish UNKNOWN "interrupted by a signal"' HUP INT TERM

timeout=10 is_verbose=false options=()
while [ $# -gt 0 ]; do
	case $1 in
	--socket=* | --timeout=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
	-[st]?*) set -- "${1:0:2}" "${1:2}" "${@:2}" ;;
	esac
	case $1 in
	-h | --help) echo "$help"; exit "${statuses[UNKNOWN]}" ;;
	-V | --version)
		echo "${0##*/} ($(rumor --version 2>/dev/null || echo "rumor not found"))"
		exit "${statuses[UNKNOWN]}"
		;;
	-v | -vv | -vvv | --verbose) is_verbose=true ;;
	-s | --socket)
		[ -n "${2-}" ] || finish UNKNOWN "$1 needs a path. $usage"
		options=(--socket "$2")
		shift
		;;
	-t | --timeout)
		[[ ${2-} =~ ^[1-9][0-9]{0,3}$ ]] ||
			finish UNKNOWN "$1 needs a number from 1 to 9999. $usage"
		timeout=$2
		shift
		;;
	*) finish UNKNOWN "invalid argument $1. $usage" ;;
	esac
	shift
done

for program in rumor jq; do
	command -v $program >/dev/null || finish UNKNOWN "$program not found in PATH"
done

# --timeout limits each step of rumor, and `read -t` all of them together.
exec 3< <(exec rumor "${options[@]}" --timeout "${timeout}s" status --json 2>&1)
child=$!
read -r -d '' -t "$timeout" -u 3 output
if [ $? -gt 128 ]; then
	kill -KILL "$child" 2>/dev/null
	finish CRITICAL "no response from rumord within $timeout s"
fi
wait "$child"
result=$?
case $result in
0 | 1) ;;
3 | 4) finish CRITICAL "$output" ;;
*) finish UNKNOWN "rumor exited with status $result${output:+: $output}" ;;
esac

# Warnings of rumor can precede the line of JSON.
summary=$(jq -Rr --argjson verbose $is_verbose 'fromjson? | [
	(.verdict.ok | booleans),
	.members.alive,
	([.verdict.reasons[] | select(.cause | not) | select(.problem or $verbose or
		(.reason | IN("no-quorum", "absent-voter", "quorum-at-risk"))).message] | join("; "))
] | join(" ")' <<<"$output" 2>/dev/null)
[[ $summary =~ ^(true|false)\ ([0-9]+)\ (.*)$ ]] ||
	finish UNKNOWN "cannot parse the output of rumor status: $output"
[ "${BASH_REMATCH[1]}" = true ] && state=OK || state=WARNING
finish "$state" "${BASH_REMATCH[3]}" "members=${BASH_REMATCH[2]}"
