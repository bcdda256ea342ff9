# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Waits and time limits of tests. Sourced after tests/tap.sh.
#
# $TEST_TIME_FACTOR multiplies every limit, for slow machines. A limit that expires fails the test
# at its end, whether or not the caller looks at the status, unless it is under may_time_out.

# shellcheck source=tools/daemons.sh
. "$(dirname "${BASH_SOURCE[0]}")/../tools/daemons.sh"

export TEST_TIME_FACTOR=${TEST_TIME_FACTOR:-1}
if ! [[ $TEST_TIME_FACTOR =~ ^[1-9][0-9]{0,2}$ ]]; then
	echo "Bail out! invalid TEST_TIME_FACTOR '$TEST_TIME_FACTOR': expected an integer from 1 to 999"
	exit 99
fi

# A file, because subshells can neither count a case nor rely on their output. The first timeout
# creates it. A test that executes itself again keeps it, and one that it starts gets another.
if [[ ${rumord_test_timeouts:-} != *.$$ ]]; then
	rumord_test_timeouts=$(mktemp -u --tmpdir rumord-timeouts.XXXXXXXXXX).$$
	export rumord_test_timeouts
fi

# scaled INTEGER: prints that limit, in any unit, for this machine
scaled()
{
	echo $(($1 * TEST_TIME_FACTOR))
}

# wait_until SECONDS COMMAND...: until the command succeeds, at most so long
wait_until()
{
	poll_for $(($1 * TEST_TIME_FACTOR)) "${@:2}" && return
	record_timeout wait_until "$@"
	return 1
}

# each SECONDS NAMES COMMAND [ARGUMENT...]: waits until `COMMAND NAME ARGUMENT...`
# succeeds for every name; the time is for all together
each()
{
	local end_ms ms name
	now_ms
	end_ms=$((ms + $1 * TEST_TIME_FACTOR * 1000))
	for name in $2; do
		now_ms
		poll_for $(((end_ms - ms + 999) / 1000)) "$3" "$name" "${@:4}" && continue
		record_timeout each "$1" "$name" "${@:3}"
		return 1
	done
}

# time_limit SECONDS PROGRAM [ARGUMENT...]: timeout(1) as a guard against a hang. Where a function
# will not do (after exec or env, or for $!), write: timeout "$(scaled SECONDS)" PROGRAM
time_limit()
{
	local status=0
	timeout $(($1 * TEST_TIME_FACTOR)) "${@:2}" || status=$?
	[ $status -ne 124 ] || record_timeout time_limit "$@"
	return $status
}

# checked_wait COMMAND...: runs that `rumor wait`, whose timeout then counts like that of
# wait_until. Its default of 30 s is scaled.
checked_wait()
{
	local status=0 default_limit=()
	[[ $TEST_TIME_FACTOR -eq 1 || $* == *--timeout* ]] || default_limit=(--timeout "$(scaled 30)s")
	"$@" "${default_limit[@]}" || status=$?
	[ $status -ne 4 ] || record_timeout "$@"
	return $status
}

# sleep_until MS: a time of now_ms, such as the end of a TTL
sleep_until()
{
	local ms
	now_ms
	[ "$ms" -ge "$1" ] || sleep "$(printf '%d.%03d' $((($1 - ms) / 1000)) $((($1 - ms) % 1000)))"
}

# may_time_out COMMAND...: runs it, and leaves the timeouts of all waits in it to the caller
may_time_out()
{
	local timeouts_are_tolerated=yes
	"$@"
}

# record_timeout COMMAND...: appends a line with the callers, innermost first, and the command
record_timeout()
{
	local frame callers='' command="$*"
	[ -z "${timeouts_are_tolerated:-}" ] || return 0
	for ((frame = 2; frame < ${#BASH_SOURCE[@]}; frame++)); do
		callers+="${callers:+, from }${BASH_SOURCE[frame]##*/}:${BASH_LINENO[frame - 1]}"
	done
	printf '%s\t%.200s\n' "$callers" "${command//$'\n'/ }" >>"$rumord_test_timeouts"
}

# report_timeouts: fails once for each place of a timeout. finish and skip_all call it.
report_timeouts()
{
	local timeouts callers command
	[ -e "$rumord_test_timeouts" ] || return 0
	timeouts=$(awk -F '\t' '!seen[$1]++' "$rumord_test_timeouts")
	# The output of a subshell may be lost.
	[ "$BASHPID" -ne $$ ] || rm "$rumord_test_timeouts"
	while IFS=$'\t' read -r callers command; do
		fail "no timeout at $callers" "timed out with TEST_TIME_FACTOR=$TEST_TIME_FACTOR: $command"
	done <<<"$timeouts"
}
