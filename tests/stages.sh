# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# Runs the stages of ./run-tests and judges their results. Sourced.
#
# The caller sets $top, the source tree, $out, the directory for builds and logs, and $keep,
# which is yes if $out is to stay after a successful run.

# A deadline against hangs, for all stages together.
minutes_max=80

passed=0 failed=0 skipped=0 stage_count=0
declare -A stage_pid=() stage_log=()

# --- results, as automake prints them ---

# total LOG RESULT...: the sum of the lines "# RESULT: N" in the summaries
total()
{
	awk -v results=" ${*:2} " '
		$1 == "#" && sub(/:$/, "", $2) && index(results, " " $2 " ") { sum += $3 }
		END { print sum + 0 }' "$1"
}

# skips LOG: "TEST: REASON" for each skipped test or case
skips()
{
	sed -nE 's/^SKIP: ([^ ]+)( .*# SKIP ?| - |$)/\1: /p' "$1"
}

# objections LOG: why a stage fails although none of its tests did
objections()
{
	if [ "${CI:-}" != true ]; then
		# Without root or git history, all tests of a stage may be skipped.
		[ "$(total "$1" PASS XFAIL SKIP)" -gt 0 ] || echo "this stage ran no test"
		return 0
	fi
	[ "$(total "$1" PASS XFAIL)" -gt 0 ] || echo "this stage ran no test"
	[ "$(skips "$1" | wc -l)" -eq "$(total "$1" SKIP)" ] ||
		echo "the log does not name each skipped test"
	skips "$1" | sort -u | while IFS= read -r skip; do
		grep -qxF -- "$skip" "$top/tests/allowed-skips" ||
			echo "not in tests/allowed-skips: $skip"
	done
}

# explain LOG DIRECTORY: which tests failed and what they printed, or how the build ended
explain()
{
	local suite=$2/test-suite.log
	if [ "$(total "$1" FAIL XPASS ERROR)" -eq 0 ]; then
		tail -n 60 "$1"
		echo "--- that was the end of $1"
		return
	fi
	grep -E '^(FAIL|XPASS|ERROR): ' "$1" | head -n 50
	# The tests of `make distcheck` run in the unpacked tarball.
	for suite in "$2"/*/_build/sub/test-suite.log "$suite"; do
		[ ! -e "$suite" ] || break
	done
	grep -vE '^(ok|(PASS|SKIP|FAIL|XPASS|ERROR):) ' "$suite" | head -n 150
	echo "--- more in $suite"
}

# --- stages ---

# print_name NAME: begins a line of the report
print_name()
{
	printf '%-48s' "$1"
}

# print_time SECONDS [CPU_SECONDS [RESULT]]: ends it
print_time()
{
	printf '%5d s' "$1"
	[ $# -lt 2 ] || printf ' %5d s CPU' "$2"
	echo "${3:+   $3}"
}

# run_timed FILE COMMAND...: the shell of a stage, which leaves the output of "times" in FILE.
# That omits processes whose parent did not wait for them.
run_timed()
{
	times_file=$1
	trap 'times >"$times_file"' EXIT
	# The command gets these signals too, and may need time to clean up.
	trap 'exit 1' INT TERM HUP
	("${@:2}")
}
export -f run_timed

# cpu_seconds FILE...: the sum of the times in those files of run_timed that exist
cpu_seconds()
{
	sed 's/,/./g; s/[ms]/ /g' "$@" 2>/dev/null |
		LC_ALL=C awk '{ sum += 60 * ($1 + $3) + $2 + $4 } END { printf "%.0f\n", sum }'
}

stop_stages()
{
	[ ${#stage_pid[@]} -gt 0 ] || return 0
	kill "${stage_pid[@]}" 2>/dev/null
	wait "${stage_pid[@]}"
}
trap 'stop_stages; exit 1' INT TERM HUP

# finish_run STATUS: prints the totals and exits
finish_run()
{
	stop_stages
	[ "$1" -eq 0 ] || [ $failed -gt 0 ] || failed=1
	print_name total
	print_time $SECONDS "$(cpu_seconds "$out"/*.times)"
	[ "$1" -ne 0 ] || [ "$keep" = yes ] || rm -rf "$out"
	echo "$passed passed, $failed failed, $skipped skipped"
	exit "$1"
}

# start_stage NAME DIRECTORY COMMAND...
start_stage()
{
	local name=$1 directory=$out/$2 seconds=$((minutes_max * 60 - SECONDS))
	shift 2
	stage_count=$((stage_count + 1))
	stage_log[$name]=$out/$stage_count-${name//[^a-z0-9]/-}.log
	mkdir -p "$directory"
	# To timeout, 0 means no limit.
	(cd "$directory" && exec timeout --kill-after=20 $((seconds > 0 ? seconds : 1)) \
		bash -euo pipefail -c 'run_timed "$@"' bash "${stage_log[$name]}.times" "$@") \
		>"${stage_log[$name]}" 2>&1 </dev/null &
	stage_pid[$name]=$!
}

# await_stage NAME DIRECTORY KIND: exits if the stage fails
await_stage()
{
	local name=$1 kind=$3 log=${stage_log[$1]} began=$SECONDS status=0 result='' objections=''
	print_name "$name"
	wait "${stage_pid[$name]}" || status=$?
	unset 'stage_pid[$name]'
	if [ "$kind" != build ]; then
		result="$(total "$log" PASS XFAIL) passed"
		failed=$((failed + $(total "$log" FAIL XPASS ERROR)))
		[ $status -ne 0 ] || objections=$(objections "$log")
	fi
	if [ "$kind" = tests ]; then
		passed=$((passed + $(total "$log" PASS XFAIL)))
		skipped=$((skipped + $(total "$log" SKIP)))
	fi
	[ $status -eq 0 ] && [ -z "$objections" ] && [ $failed -eq 0 ] || result=FAILED
	print_time $((SECONDS - began)) "$(cpu_seconds "$log.times")" "$result"
	sed -n 's/^SKIP: /    skipped: /p' "$log"
	[ "$result" = FAILED ] || return 0
	if [ -n "$objections" ]; then
		echo "$objections"
	else
		explain "$log" "$out/$2"
	fi
	finish_run 1
}

# stage NAME DIRECTORY KIND COMMAND...: runs the command in that directory of $out, and exits
# if it fails. KIND is one of:
#   build    only the exit status counts
#   tests    it must also run a test, and in CI skip none that is not allowed
#   repeat   the same, for tests that an earlier stage has added to the totals
stage()
{
	start_stage "$1" "$2" "${@:4}"
	await_stage "$1" "$2" "$3"
}

# nested_run NAME COMMAND...: a stage that is another run of stages. Shows its report, and adds
# its totals.
nested_run()
{
	local name=$1 log status=0 totals='^([0-9]+) passed, ([0-9]+) failed, ([0-9]+) skipped$'
	start_stage "$name" . "${@:2}"
	log=${stage_log[$name]}
	echo "$name"
	wait "${stage_pid[$name]}" || status=$?
	unset 'stage_pid[$name]'
	sed -E "/$totals/d; s/^/    /" "$log"
	[[ $(tail -n 1 "$log") =~ $totals ]] || finish_run 1
	passed=$((passed + BASH_REMATCH[1])) failed=$((failed + BASH_REMATCH[2]))
	skipped=$((skipped + BASH_REMATCH[3]))
	[ $status -eq 0 ] || finish_run 1
}

# start_build NAME DIRECTORY COMMAND...: a build beside the following stages. It only gets
# processor time that they leave unused, so it must not run tests that have deadlines.
start_build()
{
	start_stage "$1" "$2" chrt --idle 0 bash -euo pipefail -c '"$@"' bash "${@:3}"
}

# await_build NAME: prints the wait for the rest of the build, and the CPU time of all of it
await_build()
{
	await_stage "$1" . build
}
