# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Clients that run in the background until the test ends. Sourced after lib.sh.
# shellcheck disable=SC2154 # that sets $top, $build and $work

declare -A job=()

# Puts `rumor`, the examples and an nginx that accepts everything in the path.
set_path()
{
	mkdir "$work/bin"
	ln -s "$(realpath "$RUMOR")" "$work/bin/rumor"
	ln -s /bin/true "$work/bin/nginx"
	install /dev/stdin "$work/bin/systemctl" <<<$'#!/bin/sh\nexit 3'
	PATH=$work/bin:$(realpath "$top/examples"):$(realpath "$build/examples/c"):$PATH
}

# spawn JOB NAME COMMAND...: for that daemon, with output in JOB.out and JOB.err
spawn()
{
	# The job's own redirections may come after the caller has read an earlier job's output.
	: >"$work/$1.out" 2>"$work/$1.err"
	RUMOR_SOCKET=$work/$2.sock setsid "${@:3}" </dev/null >"$work/$1.out" 2>"$work/$1.err" &
	job[$1]=$!
}

has_exited()
{
	! kill -0 "${job[$1]}" 2>/dev/null
}

# cancel JOB...: returns the exit status of the last
cancel()
{
	local one status=0
	for one; do
		kill -- "-${job[$one]}" 2>/dev/null
		wait_until 10 has_exited "$one" || kill -9 -- "-${job[$one]}"
		wait "${job[$one]}"
		status=$?
		unset "job[$one]"
	done
	return "$status"
}

trap 'may_time_out cancel "${!job[@]}"; clean_up' EXIT

# shows FILE PATTERN
shows()
{
	grep -qE -- "$2" "$work/$1" 2>/dev/null
}

# holds FILE WORDS: whether the file has exactly these
holds()
{
	[ "$(xargs <"$work/$1")" = "$2" ]
} 2>/dev/null
