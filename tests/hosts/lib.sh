# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Hosts as they are: each a namespace for network, mounts and host name, all on one switch,
# with a real daemon in it that is started as the package does it. Sourced.
#
# A test is made of scenarios, which are functions; `scenarios` at its end runs them side
# by side, and `x.test SCENARIO` one alone. Or it calls own_network itself and is all one.

# shellcheck source=tests/system/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../system/lib.sh"

declare -A ip=() hostname=()
host_count=0

# --- scenarios ---

# At a time; most of them wait most of the time.
side_by_side=${SIDE_BY_SIDE:-4}

# scenarios FUNCTION...: runs them, and ends the test
scenarios()
{
	local one running=0
	if [ ${#arguments[@]} -gt 0 ]; then
		own_network
		scenario=${arguments[0]}
		"${arguments[@]}"
		[ ${#servers[@]} -eq 0 ] || kill "${servers[@]}"
		stop_all
		report_timeouts
		[ -z "$failed" ] || tell_logs
		finish
		exit
	fi
	for one; do
		[ $((running += 1)) -le "$side_by_side" ] || wait -n
		"$BASH" "$0" "$one" >"$work/$one.tap" 2>&1 </dev/null &
	done
	wait
	for one; do
		retell "$one" <"$work/$one.tap"
	done
	finish
}

# The logs are told once, at the end.
failed=
on_failure()
{
	failed=yes
}

# retell SCENARIO: what it said, as a part of this test
retell()
{
	local line ended=no
	while IFS= read -r line; do
		case $line in
		"ok "* | "not ok "*)
			tap_count=$((tap_count + 1))
			echo "${line%%ok *}ok $tap_count - $1: ${line#* - }"
			;;
		"1..0 # SKIP "*)
			skip "$1" "${line#*SKIP }"
			ended=yes
			;;
		1..*) ended=yes ;;
		*) echo "# ${line#\# }" ;;
		esac
	done
	[ $ended = yes ] || fail "$1 came to its end"
}

# --- hosts ---

in_hub()
{
	nsenter --net=/run/netns/hub "$@"
}

# in_host NAME COMMAND...
in_host()
{
	local name=$1
	shift
	nsenter "--net=/run/netns/$name" "$@"
}

# hosts NAMES [FAMILIES [CARD...]]: they reach each other by eth0, with addresses of these
# families: 4 (also by default), 6 or 46. A card is a function as `docker` below, for an
# interface that comes before eth0.
hosts()
{
	local name card families=${2:-4}
	for name in $1; do
		add_host "$name"
		for card in "${@:3}"; do
			"$card" "$name"
		done
		host_count=$((host_count + 1))
		case $families in *4*)
			plug "$name" eth0 br0 "10.117.0.$host_count/24"
			ip[$name]=10.117.0.$host_count
			;;
		esac
		case $families in *6*)
			plug "$name" eth0 br0 "fd17::$host_count/64"
			[ "$families" = 46 ] || ip[$name]="[fd17::$host_count]"
			;;
		esac
	done
}

# add_host NAME: with nothing but loopback. Its own /etc/hosts and /etc/resolv.conf are
# $work/NAME.hosts and $work/NAME.resolv.conf.
add_host()
{
	ip netns add "$1"
	port[$1]=7117
	hostname[$1]=$1
	ip -n "$1" link set lo up
	echo "127.0.0.1 localhost" >"$work/$1.hosts"
	: >"$work/$1.resolv.conf"
}

# switch NAME: there is one of that name
switch()
{
	[ -e /run/netns/hub ] || ip netns add hub
	ip -n hub link show "$1" >/dev/null 2>&1 && return
	ip -n hub link add "$1" type bridge || skip_all "no bridges here"
	ip -n hub link set "$1" up
}

# plug NAME DEVICE SWITCH ADDRESS/LENGTH: an interface of a host, with one more address
plug()
{
	local cable=$1-$2
	switch "$3"
	if ! ip -n "$1" link show "$2" >/dev/null 2>&1; then
		ip -n hub link add "$cable" type veth peer name "$2" netns "$1"
		ip -n hub link set "$cable" master "$3" up
		ip -n "$1" link set "$2" up
	fi
	give "$1" "$2" "$4"
}

# give NAME DEVICE ADDRESS/LENGTH [OPTION...]: at once, without a search for duplicates
give()
{
	local name=$1 device=$2
	shift 2
	case $1 in *:*) set -- "$@" nodad ;; esac
	ip -n "$name" address add "$@" dev "$device"
}

# take NAME DEVICE ADDRESS/LENGTH
take()
{
	ip -n "$1" address del "$3" dev "$2"
}

# address NAME: where the others reach it
address()
{
	echo "${ip[$1]:-127.0.0.1}:${port[$1]}"
}

# launch NAME [OPTION...]: a daemon on that host, which learns its name and address there.
# It has the wall clock that `clock` gave it, and the faults of the disk.
launch()
{
	local name=$1 preload=()
	shift
	[ ! -e "$work/$name.skew" ] || preload+=("$build/tests/system/skew.so")
	[ ! -e "$work/$name.fault" ] || preload+=("$build/tests/system/broken.so")
	# shellcheck disable=SC2016 # for the shell in there
	SKEW_FILE=$work/$name.skew BROKEN_FILE=$work/$name.fault \
		nsenter "--net=/run/netns/$name" unshare --mount --uts sh -c '
			hostname "$1"
			mount --bind "$2.hosts" /etc/hosts
			mount --bind "$2.resolv.conf" /etc/resolv.conf
			export LD_PRELOAD="$3"
			shift 3
			exec "$@"' sh "${hostname[$name]}" "$work/$name" "${preload[*]}" \
		"$RUMORD" -c "$work/rumord.conf" --control "$work/$name.sock" \
		--state-dir "$work/$name" "$@" </dev/null >>"$work/$name.log" 2>&1 &
	pid[$name]=$!
}

# boot NAMES [OPTION...]: all at once, each with the first three as its seeds. If all are new,
# the first one starts a cluster.
boot()
{
	local name names=$1 seeds=() first=${1%% *}
	shift
	for name in $names; do
		! has_state "$name" || first=
		[[ ${#pid[@]} -eq 0 || ! -f $work/$name.log ]] || first=
		[ ${#seeds[@]} -eq 6 ] || seeds+=(--join "$(address "$name")")
	done
	for name in $names; do
		launch "$name" "${seeds[@]}" "$@"
	done
	[ -z "$first" ] || bootstrap "$first"
}

# power_off NAMES: no word from them any more, nor from their cables
power_off()
{
	local name
	for name in $1; do
		ip -n hub link set "$name-eth0" down
	done
	for name in $1; do
		crash "$name"
	done
}

# --- what is right ---

# logged PATTERN NAMES: what of that these have logged, with their names
logged()
{
	local name
	for name in $2; do
		matches -E -- "$1" "$work/$name.log" | sed "s/^/$name: /"
	done
}

taken_for_dead()
{
	logged 'is dead|declared this node dead' "$1"
}

# quiet SECONDS NAMES: nobody is suspected, nor was before
quiet()
{
	sleep "$1"
	silent "nobody is suspected" \
		logged 'is suspect|liveness challenge|is dead|declared this node dead' "$2"
}

# writes NAME KEY VALUE: whether that daemon takes it
writes()
{
	on "$1" set "$2" "$3" 2>/dev/null
}

# writes_large NAME KEY: 100 kB, which take a stream
writes_large()
{
	[ -e "$work/large" ] || head -c 100000 /dev/urandom >"$work/large"
	on "$1" set "$2" <"$work/large"
}

reads_large()
{
	on "$1" get "$2" 2>/dev/null | cmp -s - "$work/large"
}

# lines NAME: how many it has logged
lines()
{
	wc -l <"$work/$1.log"
}

# --- what else hosts have ---

# docker NAMES: a bridge with containers on it, with the same address everywhere
docker()
{
	local name
	for name in $1; do
		ip -n "$name" link add docker0 type bridge
		ip -n "$name" link add container type veth peer name inside
		ip -n "$name" link set container master docker0 up
		ip -n "$name" link set inside up
		ip -n "$name" link set docker0 up
		give "$name" docker0 172.17.0.1/16
	done
}

# nat_card NAMES: as virtual machines have it, the same address everywhere; the way to all
# that is not near, and to no other host
nat_card()
{
	local name
	for name in $1; do
		plug "$name" nat0 "nat-$name" 10.0.2.15/24
		ip -n hub address add 10.0.2.2/24 dev "nat-$name" 2>/dev/null
		ip -n "$name" route add default via 10.0.2.2
	done
}

# behind_nat NAME [NUMBER]: it reaches the others through a router that hides its address,
# and has that host number (200)
behind_nat()
{
	local router=router-$1
	add_host "$router"
	plug "$router" eth0 br0 "10.117.0.${2:-200}/24"
	ip -n hub link set "$1-eth0" down
	ip -n "$1" address flush dev eth0
	ip -n hub link set "$1-eth0" nomaster
	switch "lan-$1"
	ip -n hub link set "$1-eth0" master "lan-$1" up
	give "$1" eth0 192.168.1.2/24
	plug "$router" eth1 "lan-$1" 192.168.1.1/24
	ip -n "$1" route add default via 192.168.1.1
	in_host "$router" sh -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
	rules "$router" <<-END
		table ip router {
			chain out {
				type nat hook postrouting priority 100;
				oifname "eth0" masquerade
			}
			chain through {
				type filter hook forward priority 0;
				iifname "eth0" ct state new drop
			}
		}
	END
}

# may_preload: ends the test where faults and clocks cannot be had
may_preload()
{
	[ -f "$build/tests/system/skew.so" ] || abort "skew.so is built"
	[ -f "$build/tests/system/broken.so" ] || abort "broken.so is built"
}

# clock SECONDS NAMES: how far their wall clocks are ahead of the right time, from now on;
# for the first time before they are launched
clock()
{
	local name
	may_preload
	for name in $2; do
		echo "$1" >"$work/$name.skew.new"
		mv "$work/$name.skew.new" "$work/$name.skew"
	done
}

# disk NAME: its state gets a disk of its own
disk()
{
	truncate -s 64M "$work/$1.img"
	mkfs.ext4 -q "$work/$1.img" 2>/dev/null || skip_all "no mkfs.ext4"
	mount_disk "$1"
}

mount_disk()
{
	mkdir -p "$work/$1"
	mount -o loop "$work/$1.img" "$work/$1" 2>/dev/null ||
		skip_all "no loop devices here"
}

# clone_disk FROM NAME: bit for bit, while no daemon uses it
clone_disk()
{
	sync -f "$work/$1"
	cp --sparse=always "$work/$1.img" "$work/$2.img"
	mount_disk "$2"
}

# name_server ADDRESS SECONDS|never [NAME=ADDRESS...]: one that answers so, see name-server
name_server()
{
	switch br0
	ip -n hub address add "$1/24" dev br0
	nsenter --net=/run/netns/hub "$top/tests/hosts/name-server" "$@" &
	servers+=($!)
}
servers=()

# serve_in NAME COMMAND...: runs it on that host until the test ends, however that happens
serve_in()
{
	local name=$1
	shift
	setpriv --pdeathsig TERM nsenter "--net=/run/netns/$name" "$@" <&0 &
	servers+=($!)
}

# --- the network ---

# part NAMES: these hosts reach each other and nobody else
part()
{
	local name
	switch br1
	for name in $1; do
		ip -n hub link set "$name-eth0" master br1
	done
}

# heal NAMES: undoes it
heal()
{
	local name
	for name in $1; do
		ip -n hub link set "$name-eth0" master br0
	done
}

# rules NAME: those of standard input count on that host
rules()
{
	in_host "$1" nft list tables >/dev/null 2>&1 || skip_all "no nft here"
	in_host "$1" nft -f - || fail "the rules of $1 are rules"
}

# firewall NAMES CHAIN RULE: on what comes in (input) or goes out (output) by eth0
firewall()
{
	local name table
	for name in $1; do
		table=t$((tables += 1))
		rules "$name" <<-END
			table inet $table {
				chain $2 {
					type filter hook $2 priority 0;
					$3
				}
			}
		END
	done
}
tables=0

# no_firewall NAMES: without any again
no_firewall()
{
	local name
	for name in $1; do
		in_host "$name" nft flush ruleset
	done
}

# lose PERCENT NAMES: of what arrives at these hosts
lose()
{
	firewall "$2" input "iifname eth0 numgen random mod 100 < $1 counter drop"
}

# delay MS NAMES: each direction of their cables takes that long. The delay is added in user
# space, because not every kernel has netem. `part` and `heal` bypass it.
delay()
{
	local name tap
	{ command -v vde_switch && command -v wirefilter; } >/dev/null ||
		skip_all "no vde_switch and wirefilter"
	for name in $2; do
		switch "far-$name"
		for tap in "$name-far" "$name-near"; do
			in_hub ip tuntap add "$tap" mode tap || skip_all "no tap devices here"
		done
		ip -n hub link set "$name-eth0" master "far-$name"
		ip -n hub link set "$name-far" master "far-$name" up
		ip -n hub link set "$name-near" master br0 up
		# Both programs exit at the end of their input.
		mkfifo "$work/$name.console"
		serve_in hub vde_switch --hub --tap "$name-far" --sock "$work/$name.vde" \
			<>"$work/$name.console" >>"$work/$name-cable.log" 2>&1
		wait_until 10 test -S "$work/$name.vde/ctl" || abort "vde_switch starts"
		serve_in hub wirefilter -v "$work/$name.vde:tap://$name-near" -d "$1" \
			<>"$work/$name.console" >>"$work/$name-cable.log" 2>&1
	done
}

# throttle RATE QUEUE NAMES: each direction of their cables carries so much, as in 256kbit, and
# queues packets for so long, as in 100ms
throttle()
{
	local name queue=(root tbf rate "$1" burst 3200 latency "$2")
	for name in $3; do
		in_hub tc qdisc add dev "$name-eth0" "${queue[@]}" || skip_all "no tbf here"
		in_host "$name" tc qdisc add dev eth0 "${queue[@]}"
	done
}

# single_segments NAMES: their TCP sends packets as a wire carries them, and not in batches
single_segments()
{
	local name
	for name in $1; do
		ip -n "$name" link set eth0 gso_max_segs 1
	done
}

# block PROTOCOL CHAIN NAMES: none of that (tcp, udp) in (input) or out (output)
block()
{
	firewall "$3" "$2" "${2:0:1}if != lo meta l4proto $1 drop"
}
