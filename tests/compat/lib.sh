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

# select_releases FIRST: sets $releases to those of $COMPAT_RELEASES from FIRST on, oldest first,
# and builds them. Fails if there are none.
select_releases()
{
	local version wanted=${COMPAT_RELEASES:-$all_releases}
	wanted=${wanted//last/${all_releases##*$'\n'}}
	for version in $wanted; do
		grep -qxF -e "$version" <<<"$all_releases" ||
			bail_out "COMPAT_RELEASES has $version: expected last or ${all_releases//$'\n'/ }"
	done
	releases=
	for version in $all_releases; do
		is_at_least "$version" "$1" || continue
		grep -qwF "$version" <<<"$wanted" || continue
		need "$version"
		releases+=${releases:+ }$version
	done
	[ -n "$releases" ]
}

# select_or_skip FIRST: the same, for a test that has nothing else to check
select_or_skip()
{
	select_releases "$1" || skip_all "COMPAT_RELEASES has no release from $1 on"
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

# is_current VERSION: whether it has the wire protocol, the encryption and the state format
# of this build, so that both can form a cluster and open each other's state
is_current()
{
	[ "$1" != 0.1 ]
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
