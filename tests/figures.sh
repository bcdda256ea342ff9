# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# Wall-clock figures of the steps of a test. Sourced.
#
# A test neither prints nor judges them, since it may share its machine. bench/steps.test runs
# the test with $FIGURES naming a file, in which it collects them, and has the limits.

# figure NAME VALUE UNIT
figure()
{
	[ -z "${FIGURES:-}" ] ||
		printf '%s\t%s\t%s\t%s\n' "$1" "${2:-?}" "$3" "${scenario:-}" >>"$FIGURES"
}

# stopwatch: starts the time for lap, timed and within
stopwatch()
{
	now_ms
	stopwatch_ms=$ms
}

# lap NAME: a figure with the time on the stopwatch, which it leaves in $lap_ms
lap()
{
	now_ms
	lap_ms=$((ms - stopwatch_ms))
	figure "$1" "$lap_ms" ms
}

# timed NAME COMMAND...: as check, with a lap of that name
timed()
{
	check "$@"
	lap "$1"
}

# within MS NAME COMMAND...: as timed, but fails after MS, scaled. Only for deadlines that the
# protocol or a setting promises, such as a lease or a timeout.
within()
{
	local max_ms=$(($1 * TEST_TIME_FACTOR)) name=$2 status=0
	shift 2
	"$@" || status=$?
	lap "$name"
	if [ $status -eq 0 ] && [ "$lap_ms" -le "$max_ms" ]; then
		pass "$name"
	else
		fail "$name" "status $status after $lap_ms of $max_ms ms: $*"
	fi
}
