# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Starting daemons on this host beside others: free ports, and waiting. Sourced.

# now_ms: sets $ms to the milliseconds since 1970, without a process of its own
now_ms()
{
	ms=${EPOCHREALTIME/[.,]/}
	ms=${ms%???}
}

# wait_until SECONDS COMMAND...: until the command succeeds, at most so long. Tests use the one
# in tests/waits.sh.
wait_until()
{
	poll_for "$@"
}

# poll_for SECONDS COMMAND...: the loop of wait_until. It pauses for 50 ms between attempts. With
# $POLL_MS_MAX (below 1000), the pause grows to a tenth of the time waited, up to that limit,
# which saves processor time.
poll_for()
{
	local ms began_ms end_ms pause pause_ms pause_ms_max=${POLL_MS_MAX:-50}
	now_ms
	began_ms=$ms end_ms=$((ms + $1 * 1000))
	shift
	until "$@"; do
		now_ms
		[ "$ms" -lt "$end_ms" ] || return 1
		pause_ms=$(((ms - began_ms) / 10))
		pause_ms=$((pause_ms < pause_ms_max ? pause_ms : pause_ms_max))
		# The last attempt is not later than it would be with short pauses.
		pause_ms=$((pause_ms < end_ms - ms ? pause_ms : end_ms - ms))
		printf -v pause '0.%03d' $((pause_ms > 50 ? pause_ms : 50))
		sleep "$pause"
	done
}

# free_ports COUNT: ports on which nobody listens by TCP or UDP, one a line; from a
# random place below those that the system gives to outgoing connections
free_ports()
{
	free_ports_from $((10000 + RANDOM % 20000)) "$1"
}

# free_ports_from FIRST COUNT
free_ports_from()
{
	local used port=$(($1 - 1)) left=$2
	used=" $(cat /proc/net/tcp /proc/net/tcp6 /proc/net/udp /proc/net/udp6 2>/dev/null |
		awk '$2 ~ /:/ { sub(/.*:/, "", $2); print $2 }' | sort -u | tr '\n' ' ')"
	while [ "$left" -gt 0 ]; do
		port=$((port + 1))
		case $used in
		*" $(printf %04X "$port") "*) ;;
		*)
			echo "$port"
			left=$((left - 1))
			;;
		esac
	done
}
