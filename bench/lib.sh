# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Measurements that several benchmarks take. Sourced after tests/system/lib.sh or
# tests/hosts/lib.sh.
# shellcheck disable=SC2154 # these set $top, $build, $work and $pid

# shellcheck source=bench/report.sh
. "$top/bench/report.sh"

# sockets_of NAMES: sets the array $sockets to their control sockets
sockets_of()
{
	local name
	sockets=()
	for name in $1; do
		sockets+=("$work/$name.sock")
	done
}

# time_writes ARGUMENT...: sets $median_ms and $worst_ms; the arguments of `observe writes`
time_writes()
{
	# shellcheck disable=SC2034 # for the caller
	read -r median_ms worst_ms < <("$top/bench/observe" writes "$@") ||
		abort "every write reaches all nodes"
}

# memory_kib NAME [FIELD]: a field of its status in /proc, by default its resident memory
memory_kib()
{
	awk -v field="${2:-VmRSS}:" '$1 == field { print $2 }' "/proc/${pid[$1]}/status"
}

# cpu_ns NAME: the CPU time of its threads
cpu_ns()
{
	awk '{ sum += $1 } END { printf "%.0f\n", sum }' "/proc/${pid[$1]}"/task/*/schedstat
}

# request_ns NAME SERVER get|set DEPTH COUNT: prints NAME's CPU time for each of the requests that
# one client sends to SERVER
request_ns()
{
	local before
	before=$(cpu_ns "$1") &&
		"$build/bench/rate" json "$3" 1 "$4" "$5" "$work/$2.sock" >/dev/null &&
		echo $((($(cpu_ns "$1") - before) / $5))
}

# ip_counter NAME FILE COUNTER: of its network namespace, from that file in /proc/net
ip_counter()
{
	awk -v counter="$3" '{
		if (column) { print $column; exit }
		for (i = 2; i <= NF; i++) if ($i == counter) column = i
	}' "/proc/${pid[$1]}/net/$2"
}

# ip_bytes NAME: what its network namespace has sent, with IP headers, as counted by the kernel
ip_bytes()
{
	ip_counter "$1" netstat OutOctets
}

# time_crash NAME NAMES: kills one of these daemons, sets $crash_ms to the time until the others
# consider it dead, and restarts it
time_crash()
{
	# Probes follow the wall clock, and so does the end of the previous crash.
	sleep "0.$((RANDOM % 10))$((RANDOM % 10))"
	sockets_of "$(tr ' ' '\n' <<<"$2" | grep -vx "$1")"
	# shellcheck disable=SC2034 # for the caller
	crash_ms=$("$top/bench/observe" crash "${pid[$1]}" "$1" "${sockets[@]}") ||
		abort "all daemons notice the crash of $1"
	crash "$1"
	launch "$1" --join "$(address "${2%% *}")"
	each 60 "$2" sees "$(wc -w <<<"$2")" || abort "$1 rejoins"
}

# set_loss PERCENT: of all packets in this network namespace
set_loss()
{
	nft 'table ip loss; delete table ip loss'
	[ "$1" -eq 0 ] || nft "table ip loss { chain input { type filter hook input priority 0;
		numgen random mod 100 < $1 drop; }; }" || abort "nft drops packets"
}

# delay_loopback MS: one way, for all packets in this network namespace
delay_loopback()
{
	ip tuntap add slow mode tun || skip_all "no tun devices here"
	setpriv --pdeathsig KILL "$top/bench/delay-line" slow "$1" &
	sysctl -qw net.ipv4.conf.slow.{route_localnet,accept_local}=1 \
		net.ipv4.conf.{all,slow}.rp_filter=0
	ip link set slow txqueuelen 10000 up
	# Packets from this host take the device, and those from the device are delivered.
	ip -batch - <<-END || abort "loopback is routed through the delay line"
		route add default dev slow src 127.0.0.1 table 100
		rule add priority 1 iif lo table 100
		rule add priority 2 table local
		rule del priority 0
	END
}

# discard NAMES: stops them, and removes their states
discard()
{
	local name
	stop "$1"
	for name in $1; do
		rm -rf "${work:?}/$name"
	done
}

# plot NAME: draws bench/NAME.gp from the data files in $work
plot()
{
	local svg=${RESULTS:-$build}/$1.svg
	(
		set -o pipefail
		cd "$work" &&
			LC_ALL=C.UTF-8 gnuplot "$top/bench/style.gp" "$top/bench/$1.gp" |
			sed 's/[[:space:]]*$//' >"$svg"
	) || fail "gnuplot draws $1.svg"
}
