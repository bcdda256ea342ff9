# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# tests/system/lib.sh, with the programs of the releases beside those of this build. Sourced.
#
# A VERSION is the number of a release, or "this" for this build.

# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../system/lib.sh"

compat=$top/tests/compat
[ -e "$top/.git" ] || skip_all "the releases are built from git history, which a tarball lacks"

bail_out()
{
	echo "Bail out! $1"
	exit 1
}

declare -A prefix=()
declare -A this=([rumor]=$RUMOR [rumord]=$RUMORD [rumor-sim]=$build/rumor-sim
	[rumor-web]=$RUMOR_WEB [rumor-consul]=$RUMOR_CONSUL)
all_releases=$("$compat/release" --list) || bail_out "cannot list the releases"
# The only one whose programs run together with those of this build.
# shellcheck disable=SC2034 # for the tests
last_release=${all_releases##*$'\n'}

# need VERSION...: builds those that are missing. That takes a while, so a test calls this before
# it starts a daemon.
need()
{
	local version
	for version; do
		[ "$version" = this ] || prefix[$version]=$("$compat/release" "$version") ||
			bail_out "cannot build release $version"
	done
}

# need_since FIRST: sets $releases to that release and all later ones, oldest first, and builds them
need_since()
{
	local version
	releases=
	for version in $all_releases; do
		is_at_least "$version" "$1" || continue
		need "$version"
		releases+=${releases:+ }$version
	done
}

# program VERSION NAME: prints its path; fails if that version has no such program
program()
{
	local path
	if [ "$1" = this ]; then
		echo "${this[$2]}"
		return
	fi
	for path in "${prefix[$1]}"/{bin,sbin}/"$2"; do
		[ -x "$path" ] && echo "$path" && return
	done
}

# use VERSION: from now on launch, start and on run the programs of that version
use()
{
	RUMORD=$(program "$1" rumord) && RUMOR=$(program "$1" rumor) && return
	bail_out "release $1 is not built: call need first"
}

# bootstrap NAME: replaces that of tests/system/lib.sh, since a release starts a cluster by itself
bootstrap()
{
	local said
	cmp -s "$(command -v "$RUMORD")" "${this[rumord]}" || return 0
	said=$(RUMOR=${this[rumor]} on "$1" bootstrap 2>&1) || fail "$1 starts a cluster" "$said"
}

# start_linked NAME VERSION [OPTION...]: starts a daemon from a link, which reload_into replaces
start_linked()
{
	ln -sf "$(program "$2" rumord)" "$work/$1.rumord"
	RUMORD=$work/$1.rumord start "$1" "${@:3}"
}

# reload_into NAME VERSION: with the output in reload.out
reload_into()
{
	ln -sf "$(program "$2" rumord)" "$work/$1.rumord" && on "$1" reload >"$work/reload.out" 2>&1
}

# runs NAME VERSION: whether that daemon is the program of that version
runs()
{
	cmp -s "/proc/${pid[$1]}/exe" "$(program "$2" rumord)"
}

# is_at_least VERSION RELEASE
is_at_least()
{
	[ "$1" = this ] || printf '%s\n' "$2" "$1" | sort --version-sort --check=quiet
}

# spawn NAME COMMAND...: runs it in the background, with its output in NAME.out and NAME.log
spawn()
{
	local name=$1
	shift
	: >"$work/$name.out"
	"$@" </dev/null >>"$work/$name.out" 2>>"$work/$name.log" &
	pid[$name]=$!
}

# shows NAME REGEX: waits until a line of its output matches
shows()
{
	wait_until 30 grep -aqE -e "$2" "$work/$1.out"
}

# reap NAME: waits until it exits, and returns its exit status
reap()
{
	local one=${pid[$1]}
	wait_until 30 ended "$1" || kill -9 "$one"
	unset "pid[$1]"
	wait "$one"
}

# terminate NAME: as reap, after SIGTERM
terminate()
{
	kill "${pid[$1]}"
	reap "$1"
}
