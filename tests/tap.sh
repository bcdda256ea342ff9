# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# TAP, the Test Anything Protocol, for tests in shell. Sourced.

tap_count=0

pass()
{
	tap_count=$((tap_count + 1))
	echo "ok $tap_count - $1"
}

# fail NAME [DIAGNOSTIC]
fail()
{
	tap_count=$((tap_count + 1))
	echo "not ok $tap_count - $1"
	[ -z "${2:-}" ] || diag "$2"
	# What else a kind of test can tell about a failure.
	if declare -F on_failure >/dev/null; then
		on_failure
	fi
}

# skip NAME REASON
skip()
{
	tap_count=$((tap_count + 1))
	echo "ok $tap_count - $1 # SKIP $2"
}

# skip_all REASON: ends the test
skip_all()
{
	local count=$tap_count
	before_plan
	if [ "$tap_count" -eq "$count" ]; then
		echo "1..0 # SKIP $1"
	else
		echo "1..$tap_count"
	fi
	exit 0
}

diag()
{
	printf '%s\n' "$1" | sed 's/^/# /'
}

# check NAME COMMAND...: passes when the command does
check()
{
	local name=$1
	shift
	if "$@"; then
		pass "$name"
	else
		fail "$name" "failed: $(printf '%.200s' "$*")"
	fi
}

# equal NAME WANTED GOT
equal()
{
	if [ "$2" = "$3" ]; then
		pass "$1"
	else
		fail "$1" "wanted: $2"$'\n'"got:    $3"
	fi
}

# empty NAME TEXT: passes when there is no text, which otherwise says what is wrong. For
# the output of a command use silent, which also checks its exit status.
empty()
{
	if [ -z "$2" ]; then
		pass "$1"
	else
		fail "$1" "$2"
	fi
}

# silent NAME COMMAND...: passes when the command succeeds and prints nothing. It runs in a
# subshell that exits at the first failure, also within a function, pipeline or $(...), so
# a tool that crashes cannot pass for one that found nothing. Do not call it as a condition
# (after "if", "!", or before "&&" and "||"), where bash disables that exit.
silent()
{
	local name=$1 output status
	shift
	output=$(
		exec 2>&1
		set -e -o pipefail
		shopt -s inherit_errexit
		"$@"
	)
	status=$?
	[ $status -eq 0 ] || output+="${output:+$'\n'}$1 exited with status $status"
	empty "$name" "$output"
}

# like NAME REGEX TEXT: passes when the text matches
like()
{
	if [[ $3 =~ $2 ]]; then
		pass "$1"
	else
		fail "$1" "wanted: $2"$'\n'"got:    $3"
	fi
}

# matches GREP_ARGUMENT...: grep for use under silent; finding no match is not a failure
matches()
{
	grep "$@" || [ $? -eq 1 ]
}

# before_plan: reports failures that could not be reported when they happened; see waits.sh
before_plan()
{
	if declare -F report_timeouts >/dev/null; then
		report_timeouts
	fi
}

# finish: to be called at the end of each test; without it the plan is missing. What
# failed has been told, so the exit status adds nothing.
finish()
{
	before_plan
	echo "1..$tap_count"
}
