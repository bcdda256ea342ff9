# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Real daemons for a test, on loopback; tests/hosts/lib.sh gives each a host of its own.
# Sourced. Whatever it starts ends with the test.
#
# Binaries are those of the build, or $RUMORD, $RUMOR, $RUMOR_WEB and $RUMOR_CONSUL.

set -u
export LC_ALL=C
arguments=("$@")
top=${srcdir:-$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)}
build=${builddir:-$PWD}
# shellcheck source=tests/tap.sh
. "$top/tests/tap.sh"
# shellcheck source=tests/waits.sh
. "$top/tests/waits.sh"
# shellcheck source=tests/views.sh
. "$top/tests/views.sh"
# shellcheck source=tests/figures.sh
. "$top/tests/figures.sh"

RUMORD=${RUMORD:-$build/rumord}
# Without libtool's script in between, which takes longer than most commands.
if [ -z "${RUMOR:-}" ] && [ -x "$build/.libs/rumor" ]; then
	export LD_LIBRARY_PATH=$build/.libs
	RUMOR=$build/.libs/rumor
fi
RUMOR=${RUMOR:-$build/rumor}
RUMOR_WEB=${RUMOR_WEB:-$build/rumor-web}
RUMOR_CONSUL=${RUMOR_CONSUL:-$build/rumor-consul}
# Those that configure has not omitted.
# shellcheck disable=SC2034 # for the tests
http_programs=${HTTP_PROGRAMS-rumor-web rumor-consul}
# By default the sanitizers exit with 1, which from rumor means "not found".
export ASAN_OPTIONS="${ASAN_OPTIONS-detect_leaks=1}:exitcode=99"
# Some tests preload a library, which then comes before the sanitizer's.
ASAN_OPTIONS+=:verify_asan_link_order=0
export UBSAN_OPTIONS=print_stacktrace=1:exitcode=99 TSAN_OPTIONS=halt_on_error=1:exitcode=99

# abort NAME [DIAGNOSTIC]: fails and ends the test, which cannot continue without this
abort()
{
	fail "$@"
	finish
	exit 1
}

for program in "$RUMORD" "$RUMOR"; do
	[ -x "$program" ] || abort "$program is built"
done
command -v jq >/dev/null || skip_all "no jq"

work=$(mktemp -d "${TMPDIR:-/tmp}/rumord-test.XXXXXX")
echo "security { key_file = \"$work/key\" }" >"$work/rumord.conf"
declare -A pid=() port=()
ended_badly=

# --- ports ---

# The port of a stopped daemon looks free, but its peers still send to it and it may return. So
# each test has a block of 250 ports to itself, and uses them in turn.

# claim_ports: prints the first port of a block. A claim is a link to $work by way of the test's
# process, so it ends with either.
claim_ports()
(
	claims=${TMPDIR:-/tmp}/rumord-test-ports.$UID
	mkdir -p "$claims" && cd "$claims" && [ -O . ] && exec 9<. && flock 9 || exit
	for block in $(seq 10000 250 30000 | shuf); do
		[ -e "$block" ] || { ln -sfn "/proc/$$/root$work" "$block" && echo "$block" && exit; }
	done
	exit 1
)
first_port=$(claim_ports) || abort "the test gets a block of ports"
# Another user's test may have the same block.
first_port=$((first_port + RANDOM % 100))
: >"$work/.used-ports"

# free_ports COUNT: as in tools/daemons.sh, but from that block
free_ports()
{
	local last
	# The daemon that got the last port may not have bound it yet.
	last=$(tail -n 1 "$work/.used-ports")
	free_ports_from $((first_port + (${last:-first_port - 1} + 1 - first_port) % 150)) "$1" |
		tee -a "$work/.used-ports"
}

# --- daemons ---

# launch NAME [OPTION...]: starts a daemon; on a free port unless port[NAME] is set
launch()
{
	local name=$1
	shift
	[ -n "${port[$name]:-}" ] || port[$name]=$(free_ports 1)
	"$RUMORD" -c "$work/rumord.conf" --name "$name" \
		--bind "$(address "$name")" --control "$work/$name.sock" \
		--state-dir "$work/$name" "$@" </dev/null >>"$work/$name.log" 2>&1 &
	pid[$name]=$!
}

# start_as_is NAME [OPTION...]: as launch, and waits until it answers
start_as_is()
{
	launch "$@"
	wait_until 20 answers "$1" || diag "$1 does not answer: $(tail -n 5 "$work/$1.log")"
}

# start NAME [OPTION...]: the same, and a daemon without state and seeds starts a cluster
start()
{
	local is_first=
	has_state "$1" || grep -qs join "$work/rumord.conf" - <<<"${*:2}" || is_first=yes
	start_as_is "$@"
	[ -z "$is_first" ] || ! running "$1" || bootstrap "$1"
}

# has_state NAME: whether its state directory has more than a cluster key
has_state()
{
	[ -n "$(find "$work/$1" -type f ! -name key 2>/dev/null)" ]
}

# bootstrap NAME: starts a cluster there
bootstrap()
{
	local said
	said=$(on "$1" bootstrap 2>&1) || fail "$1 starts a cluster" "$said"
}

# start_cluster NAMES: all of them, joined to the first
start_cluster()
{
	local name seed=${1%% *}
	start "$seed"
	for name in ${1#"$seed"}; do
		launch "$name" --join "$(address "$seed")"
	done
	each 30 "$1" answers || diag "not all answer"
}

# start_web NAME SOCKET [OPTION...]: rumor-web as a process of that name, for the daemon
# that has SOCKET.sock
start_web()
{
	local name=$1 socket=$2
	shift 2
	"$RUMOR_WEB" --socket "$work/$socket.sock" "$@" </dev/null >"$work/$name.log" 2>&1 &
	pid[$name]=$!
	wait_until 10 grep -q "listening on" "$work/$name.log" || diag "$name does not listen"
}

# address NAME: where the others reach it
address()
{
	echo "127.0.0.1:${port[$1]}"
}

answers()
{
	on "$1" call server.info >/dev/null 2>&1
}

running()
{
	kill -0 "${pid[$1]}" 2>/dev/null
}

ended()
{
	! running "$1"
}

# is_idle PROCESS: whether it sleeps without a pending signal, and so has handled all its input
is_idle()
{
	[ "$(grep -cE '^(State:\s+S|(Sig|Shd)Pnd:\s+0+$)' "/proc/$1/status")" -eq 3 ]
}

# await_delivery NAME PROCESS: until that client has handled all earlier changes on the daemon
await_delivery()
{
	answers "$1" && wait_until 20 is_idle "${pid[$1]}" && wait_until 20 is_idle "$2" && return
	fail "a client of $1 handles the changes"
}

# crash NAME: as if its host had lost power
crash()
{
	{
		kill -9 "${pid[$1]}"
		wait "${pid[$1]}"
	} 2>/dev/null
	unset "pid[$1]"
}

# stop NAMES: asks each to end, all at once; remembers who did not end well
stop()
{
	local name status
	for name in $1; do
		kill -TERM "${pid[$name]}" 2>/dev/null
	done
	for name in $1; do
		if ! wait_until 15 ended "$name"; then
			ended_badly+="$name did not end when asked to"$'\n'
			kill -9 "${pid[$name]}"
		fi
		status=0
		wait "${pid[$name]}" 2>/dev/null || status=$?
		[ "$status" -eq 0 ] || ended_badly+="$name ended with $status"$'\n'
		unset "pid[$name]"
	done
}

# stop_all: every daemon; a test passes or fails here for what no command shows
stop_all()
{
	local name
	for name in "${!pid[@]}"; do
		running "$name" || ended_badly+="$name was not running any more"$'\n'
	done
	stop "${!pid[*]}"
	ended_badly+=$(cd "$work" && grep -E 'Sanitizer|runtime error:|[Aa]ssertion' ./*.log |
		head -n 40)
	empty "all daemons ran to the end and ended well" "$ended_badly"
}

# --- what a user would do ---

# rumor_on NAME COMMAND...: rumor, talking to that daemon
rumor_on()
{
	RUMOR_SOCKET=$work/$1.sock "$RUMOR" "${@:2}"
}

# traffic NAMES: the datagrams that they have received together, and the bytes that they have
# sent, with the headers of IP and UDP; prints nothing if one does not respond
traffic()
{
	local name
	for name in $1; do
		on "$name" status --json
	done | jq -rs --argjson count "$(wc -w <<<"$1")" 'select(length == $count) | map(.traffic) |
		"\(map(.datagrams_in) | add) \(map(.datagram_bytes_out + 28 * .datagrams_out +
			.stream_bytes_out) | add)"'
}

# start_recorder: records all packets in $work/recording, in the process $recorder
start_recorder()
{
	: >"$work/recorder"
	"$build/tests/system/stranger" record "$work/recording" >"$work/recorder" &
	recorder=$!
	wait_until 20 test -s "$work/recorder" && return
	kill "$recorder" 2>/dev/null
	abort "the packet recorder starts"
}

stop_recorder()
{
	kill "$recorder"
	wait "$recorder" || fail "the packet recorder runs until it is stopped"
}

# --- apart from this host ---

# own_network: moves the test into namespaces of its own, where it begins anew, and where
# at first there is nothing but loopback; to be called first. Whoever may not do that as
# root may still do it as a user, who then is root in there. All of it goes when the last
# process in it ends.
own_network()
{
	local namespaces=(--net --mount)
	[ "$(id -u)" -eq 0 ] || namespaces+=(--user --map-root-user)
	if [ -z "${rumord_test_inside:-}" ]; then
		{ command -v ip && unshare "${namespaces[@]}" true; } >/dev/null 2>&1 ||
			skip_all "no network namespaces here"
		clean_up
		rumord_test_inside=yes exec unshare "${namespaces[@]}" \
			"$BASH" "$0" "${arguments[@]}"
	fi
	mount -t tmpfs tmpfs /run
	ip link set lo up
}

# --- the quorum ---

# follow_advice NAME: runs the command that its status proposes, and fails if there is none
follow_advice()
{
	local advised
	read -ra advised <<<"$(on "$1" status --json | jq -r '.quorum.message // ""' |
		sed -n 's/.*: rumor forget //p')"
	[ ${#advised[@]} -gt 0 ] && on "$1" forget "${advised[@]}" 2>"$work/forget.err"
}

# --- the end ---

on_failure()
{
	tell_logs
}

tell_logs()
{
	local log
	for log in "$work"/*.log; do
		[ -s "$log" ] || continue
		diag "--- ${log##*/}"
		diag "$(tail -n 12 "$log")"
	done
}

clean_up()
{
	local one
	for one in "${pid[@]}"; do
		kill -9 "$one" 2>/dev/null
	done
	umount -l "$work"/* 2>/dev/null
	rm -rf "$work"
}
trap clean_up EXIT
trap 'exit 1' INT TERM HUP
