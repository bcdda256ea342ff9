# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# What users see of daemons on several hosts. Sourced.
#
# A daemon is known by its node's name; NAMES are several in one argument, apart by
# spaces. `rumor_on NAME COMMAND...`, which runs rumor there, comes from whoever sources this.

# on NAME COMMAND...: as rumor_on, and a timeout of `wait` fails the test
on()
{
	if [ "${2:-}" = wait ]; then
		checked_wait rumor_on "$@"
	else
		rumor_on "$@"
	fi
}

# exits STATUS COMMAND...: whether it ends with exactly that
exits()
{
	local want=$1 got=0
	shift
	# With 4, a timeout of rumor is the expected result.
	if [ "$want" -eq 4 ]; then
		set -- may_time_out "$@"
	fi
	"$@" >/dev/null 2>&1 || got=$?
	[ "$got" -eq "$want" ]
}

# fails_with STATUS REGEX COMMAND...: as exits, and a line of its output or errors matches
fails_with()
{
	local want=$1 pattern=$2 got=0 said
	shift 2
	if [ "$want" -eq 4 ]; then
		set -- may_time_out "$@"
	fi
	said=$("$@" 2>&1) || got=$?
	[ "$got" -eq "$want" ] && grep -qE -- "$pattern" <<<"$said" && return
	diag "exit status $got: $said"
	return 1
}

# equal_outputs NAME WANTED GOT: as equal, for the output of two commands. Commands that
# fail print the same, so WANTED must not be empty, nor the null that jq makes of nothing.
equal_outputs()
{
	case $2 in
	'' | null) fail "$1" "there is nothing to compare with" ;;
	*) equal "$@" ;;
	esac
}

# reads NAME KEY VALUE: whether that daemon has that value
reads()
{
	local value
	value=$(on "$1" get "$2" 2>/dev/null) && [ "$value" = "$3" ]
}

# keeps_until NAME KEY VALUE MS: as reads, for a key with a TTL. It may be absent from that time
# of now_ms on, because a slow machine cannot read it sooner.
keeps_until()
{
	local ms
	reads "$1" "$2" "$3" && return
	now_ms
	[ "$ms" -ge "$4" ] && absent "$1" "$2" && diag "$2 was read too late on $1"
}

# lists_none NAME PREFIX: whether that daemon responds, and has no such key
lists_none()
{
	exits 1 on "$1" list --keys "$2"
}

absent()
{
	exits 1 on "$1" get "$2"
}

# state_of NAME MEMBER: what NAME says of the member; of several of that name the most
# lively, since those of former identities stay dead
state_of()
{
	on "$1" members --json 2>/dev/null | jq -rs --arg name "$2" \
		'[.[] | select(.name == $name) | .state] as $states |
		["alive", "suspect", "left", "dead"] | map(select(IN($states[]))) |
		.[0] // "unknown"'
}

# says NAME MEMBER STATE
says()
{
	[ "$(state_of "$1" "$2")" = "$3" ]
}

# sees NAME COUNT: whether that daemon counts so many alive, itself among them
sees()
{
	[ "$(on "$1" members --state alive --json 2>/dev/null | wc -l)" -eq "$2" ]
}

# has_voters NAME COUNT: whether it is synced, and so many are chosen
has_voters()
{
	on "$1" wait --synced >/dev/null &&
		[ "$(on "$1" members --voters --names | wc -l)" -eq "$2" ]
} 2>/dev/null

# status_of NAME FILTER: a field of its status, by a filter of jq
status_of()
{
	on "$1" status --json | jq -r "$2"
}

# is NAME FILTER: whether that holds for its status
is()
{
	[ "$(status_of "$1" "$2")" = true ]
}

# deaths NAMES: who considers whom dead, and who does not respond
deaths()
{
	local name members
	for name in $1; do
		members=$(on "$name" members --json) && jq -r --arg by "$name" \
			'select(.state == "dead") | "\(.name) is dead to \($by)"' <<<"$members" ||
			echo "$name does not list its members"
	done
}

# same_state NAMES: whether all respond, with the same fingerprint
same_state()
{
	local name first='' fingerprint
	for name in $1; do
		fingerprint=$(status_of "$name" '.fingerprint // empty' 2>/dev/null)
		[ -n "$fingerprint" ] && [ "$fingerprint" = "${first:=$fingerprint}" ] || return 1
	done
}

# view NAMES: all keys and members that each of them has, to be compared; fails if one does
# not respond or has no keys
view()
(
	set -o pipefail
	for name in $1; do
		echo "$name:"
		on "$name" list --json | jq -c '[.key, .value, .version]' || exit
		on "$name" members --json | jq -c '[.name, .id, .state, .address]' | sort || exit
	done
)
