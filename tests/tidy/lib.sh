# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What the source checks share. Sourced; leaves the test in the top of the source tree, with
# a temporary directory in $work.
#
# A check is one case: a function that prints each violation and runs under silent
# (tests/tap.sh), which also fails it when one of its commands fails. Bash discards the exit
# status of <(...), of $(...) in an argument list, a "for" list or a "local" statement, and
# of a function that is used as a condition. Use pipelines and plain assignments instead.
# The functions that list files fail when they find none.

set -u
# "COMMAND | mapfile ARRAY" sets ARRAY and keeps the exit status of COMMAND.
shopt -s lastpipe
export LC_ALL=C
builddir=$(cd "${builddir:-.}" && pwd) || exit 99
top=${srcdir:-$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)}
cd "$top" || exit 99
# shellcheck source=tests/tap.sh
. tests/tap.sh
# shellcheck source=tests/waits.sh
. tests/waits.sh
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT

# Those that configure has not omitted.
# shellcheck disable=SC2034 # for the checks
http_programs=${HTTP_PROGRAMS-rumor-web rumor-consul}

# --- lists of files, one a line ---

# text_files: the files of this tree, without generated files and build directories
text_files()
{
	find . -mindepth 1 -type d \( -name .git -o -name autom4te.cache -o -name .deps \
		-o -name .libs -o -name node_modules -o -path './build-*' -o -path './rumord-*' \
		-o -path './_*' -o -path ./packages -o -path ./releases \
		-o -exec test -e '{}/config.status' \; \) -prune -o \
		-type f ! -path ./configure ! -path './configure~' ! -path ./aclocal.m4 \
		! -path ./Makefile ! -path ./Makefile.in ! -path './config.[hls]*' \
		! -path ./libtool ! -path ./stamp-h1 ! -path './m4/*.m4' \
		! -name '*.l[ao]' ! -name '*.o' ! -name '*.log' ! -name '*.trs' \
		-printf '%P\n' | sort | nonempty "files"
}

# files_matching PATTERN: those whose path matches the extended regular expression
files_matching()
{
	text_files | matches -E "$1" | nonempty "files that match $1"
}

c_files()
{
	files_matching '\.[ch]$'
}

# shell_files: the scripts, by their extension or their interpreter
shell_files()
{
	# shellcheck disable=SC2016 # an awk program
	text_files | with_files awk '
		FILENAME ~ /\.(sh|bash)$/ || /^#!.*[\/ ](ba)?sh( |$)/ { print FILENAME }
		{ nextfile }' | nonempty "shell scripts"
}

# nonempty WHAT: copies its input, and fails when there is none
nonempty()
{
	grep . && return
	echo "found no $1" >&2
	return 1
}

# --- running tools ---

# with_files COMMAND...: runs it once, with the lines of standard input as further arguments
with_files()
{
	local -a listed
	nonempty "files for $1" | mapfile -t listed
	"$@" "${listed[@]}"
}

# in_parallel COUNT COMMAND...: the same with COUNT lines a run, on all processors. All runs
# take place even if one fails.
in_parallel()
{
	local count=$1 jobs
	shift
	jobs=$(nproc)
	nonempty "files for $1" | xargs -d '\n' -n "$count" -P "$jobs" "$@"
}

# require_llvm TOOL: sets $tool to version 22 of it, as results differ between versions.
# Skips the test if that is not installed.
require_llvm()
{
	local version
	tool=$(command -v "$1-22" || command -v "$1") || skip_all "no $1"
	if ! version=$("$tool" --version 2>&1) || [[ $version != *"version "[0-9]* ]]; then
		fail "$1 runs" "$version"
		finish
		exit
	fi
	[[ $version == *"version 22."* ]] || skip_all "$1 is not version 22"
}

# same_output WANTED GOT: runs the two functions, and prints the difference of their output
same_output()
{
	local wanted got
	wanted=$("$1" | nonempty "output of $1")
	got=$("$2" | matches .)
	diff -U 0 --label "$1" --label "$2" - <(echo "$got") <<<"$wanted" || [ $? -eq 1 ]
}

# code FILE...: with comments blanked and literals emptied, "file:number:" before each line
code()
{
	awk -f tests/tidy/code.awk "$@"
}
