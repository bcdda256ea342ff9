# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Debian hosts that boot systemd, on one switch: containers of systemd-nspawn, each with the
# release of this machine and an overlay of its own in memory. Sourced.
#
# Network, mounts and processes are the test's own, and end with it.

set -u
export LC_ALL=C
arguments=("$@")
top=${srcdir:-$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)}
# shellcheck source=tests/tap.sh
. "$top/tests/tap.sh"
# shellcheck source=tests/waits.sh
. "$top/tests/waits.sh"
# shellcheck source=tests/views.sh
. "$top/tests/views.sh"
# shellcheck source=tests/figures.sh
. "$top/tests/figures.sh"
# shellcheck source=tests/systemd/admin.sh
. "$top/tests/systemd/admin.sh"

# Where ./package left the packages.
packages=${PACKAGES:-$top/packages}
tree=${rumord_hosts_tree:-}
# The test's own, in which all hosts are.
work=/run/hosts
# A process id is unique only within its PID namespace.
groups=/sys/fs/cgroup/rumord-hosts-$(stat -Lc %i /proc/self/ns/pid)
group=$groups.$$
declare -A ip=()
# For hosts that boot another tree than $tree; see small_trees.
declare -A tree_of=()
# The test itself, as the hosts see it.
gateway=10.117.0.254

# --- apart from this machine ---

# own_machine: moves the test into namespaces of its own, where it begins anew. To be called
# first; skips the test where the machine does not allow it.
own_machine()
{
	local command
	if [ -z "$tree" ]; then
		[ "$(id -u)" -eq 0 ] || skip_all "needs root"
		for command in systemd-nspawn ip jq; do
			command -v $command >/dev/null || skip_all "no $command"
		done
		[ -n "$(find "$packages" -name 'rumord_*.deb' 2>/dev/null)" ] ||
			skip_all "no packages in $packages, where ./package leaves them"
		unshare --net --mount true 2>/dev/null || skip_all "no namespaces here"
		tree=$("$top/tests/systemd/tree" 2>&1) ||
			skip_all "no Debian for the hosts: $tree"
		rumord_hosts_tree=$tree \
			exec unshare --net --mount "$BASH" "$0" "${arguments[@]}"
	fi
	mount -t tmpfs tmpfs /run
	mount -t cgroup2 cgroup2 /sys/fs/cgroup || skip_all "no control groups of version 2"
	remove_old_groups
	mkdir "$group" || skip_all "control groups cannot be made here"
	ip link set lo up
	ip link add switch type bridge || skip_all "no bridges here"
	ip address add "$gateway/24" dev switch
	ip link set switch up
}

# small_trees SUITE NAMES: these hosts will have none of our libraries. An empty SUITE is this
# machine's release. To be called before own_machine, since it may need the network.
small_trees()
{
	local small name
	[ "$(id -u)" -eq 0 ] || skip_all "needs root"
	small=$("$top/tests/systemd/tree" --small "$1" 2>&1) || skip_all "no small Debian $1: $small"
	for name in $2; do
		tree_of[$name]=$small
	done
}

# end_group FOLDER: all processes in it, and itself
end_group()
{
	[ -d "$1" ] || return 0
	echo 1 >"$1/cgroup.kill"
	wait_until 10 grep -q '^populated 0' "$1/cgroup.events"
	find "$1" -depth -type d -exec rmdir {} +
}

# Those of tests that were killed.
remove_old_groups()
{
	local old
	for old in "$groups".*; do
		[ -e "/proc/${old##*.}" ] || may_time_out end_group "$old"
	done
}

clean_up()
{
	local running
	mapfile -t running < <(jobs -pr)
	disown -a
	[ ${#running[@]} -eq 0 ] || kill -9 "${running[@]}" 2>/dev/null
	may_time_out end_group "$group"
}
trap clean_up EXIT
trap 'exit 1' INT TERM HUP

# --- hosts ---

# hosts NAMES: new ones, booted; they know each other's names
hosts()
{
	local name
	for name in $1; do
		ip[$name]=10.117.0.$((${#ip[@]} + 1))
	done
	for name in $1; do
		new_host "$name"
		power_on "$name"
	done
	each 60 "$1" is_up || diag "not all have booted"
}

# root_of NAME: its files, as this machine sees them
root_of()
{
	echo "$work/$1/root"
}

# new_host NAME: just installed, and off
new_host()
{
	local name=$1 root=$work/$1/root other
	mkdir -p "$work/$name"
	mount -t tmpfs tmpfs "$work/$name"
	mkdir "$work/$name"/{upper,work,root}
	mount -t overlay overlay "$root" -o \
		"lowerdir=${tree_of[$name]:-$tree},upperdir=$work/$name/upper,workdir=$work/$name/work" ||
		skip_all "no overlays here"
	echo "$name" >"$root/etc/hostname"
	tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
	{
		echo 127.0.0.1 localhost
		for other in "${!ip[@]}"; do
			echo "${ip[$other]} $other"
		done
	} >"$root/etc/hosts"
	cat >"$root/etc/systemd/network/10-lan.network" <<-END
		[Match]
		Name=host0
		[Network]
		Address=${ip[$name]}/24
		Gateway=$gateway
	END
	systemctl --root="$root" --quiet enable systemd-networkd 2>/dev/null
	harden "$name"
	add_admin "$name"
}

# power_on NAME: it boots, and also does when it reboots itself. The cable of the last time
# may still be there.
power_on()
{
	# shellcheck disable=SC2016 # for the shell in there
	setpriv --pdeathsig KILL sh -c '
		mkdir -p "$0" && echo $$ >"$0/cgroup.procs"
		until
			ip link delete "vb-${0##*/}" 2>/dev/null
			setpriv --pdeathsig KILL "$@"
			[ $? -ne 133 ]
		do :; done' "$group/$1" env SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 \
		systemd-nspawn --quiet --boot --register=no --keep-unit --console=pipe \
		--directory="$(root_of "$1")" --machine="$1" --network-bridge=switch \
		--resolv-conf=off --timezone=off --link-journal=no --system-call-filter=@memlock \
		</dev/null >>"$work/$1/console" 2>&1 &
	disown
}

# power_off NAME: at once, as when somebody pulls the plug
power_off()
{
	end_group "$group/$1"
}

# init_of NAME: the process that systemd is there; another one after each boot
init_of()
{
	head -n 1 "$group/$1/payload/init.scope/cgroup.procs" 2>/dev/null | grep .
}

# reboot NAMES: all at once, and waits until they are up again
reboot()
{
	local name
	declare -A former=()
	for name in $1; do
		former[$name]=$(init_of "$name")
	done
	for name in $1; do
		in_host "$name" systemctl reboot
	done
	for name in $1; do
		wait_until 30 has_other_init "$name" "${former[$name]}" || diag "$name does not reboot"
	done
	each 60 "$1" is_up || diag "not all have booted"
}

has_other_init()
{
	local init
	init=$(init_of "$1") && [ "$init" != "$2" ]
}

# cut_off NAME, heal NAME: its cable
cut_off()
{
	ip link set "vb-$1" down
}

heal()
{
	ip link set "vb-$1" up
}

# in_host NAME COMMAND...: runs as root there, as if on its console. What still runs when the
# host shuts down holds it up, so that belongs to a service: see `follow`.
in_host()
{
	local init
	init=$(init_of "$1") || return 1
	shift
	nsenter --target "$init" --all env -i HOME=/root LANG=C.UTF-8 \
		PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
		TERM="${TERM:-dumb}" "$@"
}

# rumor_on NAME COMMAND...: rumor, on that host
rumor_on()
{
	in_host "$1" rumor "${@:2}"
}

# follow NAME FILE ARGUMENT...: `rumor watch ARGUMENT...` as a service of that host, which
# writes to /root/FILE; returns when it has told what is there
follow()
{
	local name=$1 file=$2
	shift 2
	in_host "$name" systemd-run --quiet --unit="$file" \
		--property="StandardOutput=file:/root/$file" rumor watch "$@"
	wait_until 10 grep -qx ready "$(root_of "$name")/root/$file" ||
		fail "the watch on $name starts"
}

# followed NAME FILE: what has changed since
followed()
{
	sed '1,/^ready$/d; /^ready$/d' "$(root_of "$1")/root/$2"
}

# member_changes NAME: what `follow NAME members --members` has shown, except live members
member_changes()
{
	followed "$1" members | matches -v $'\talive$'
}

# needs_state NAME KEY: a service that needs the state, as rumord(8) describes it. When it
# starts, it writes down the value of that key.
needs_state()
{
	cat >"$(root_of "$1")/etc/systemd/system/app.service" <<-END
		[Unit]
		Requires=rumord-synced.service
		After=rumord-synced.service
		[Service]
		Type=oneshot
		ExecStart=sh -c 'rumor get $2 >/var/lib/app-found'
		[Install]
		WantedBy=multi-user.target
	END
	in_host "$1" systemctl --quiet enable app
}

# app_found NAME VALUE: whether the service has started since the last boot, and found that
app_found()
{
	[ "$(in_host "$1" systemctl show --property Result --value app)" = success ] &&
		[ "$(cat "$(root_of "$1")/var/lib/app-found" 2>&1)" = "$2" ]
}

# names_are NAME NAMES: whether the members are just these, whatever their state
names_are()
{
	[ "$(on "$1" members --names | sort | paste -sd ' ')" = "$2" ]
}

is_running()
{
	[ "$(in_host "$1" systemctl is-system-running)" = running ]
}

# is_up NAME: it has booted, and has its address
is_up()
{
	case $(in_host "$1" systemctl is-system-running 2>/dev/null) in
	running | degraded) in_host "$1" grep -qwF "${ip[$1]}" /proc/net/fib_trie ;;
	*) return 1 ;;
	esac
}

# --- packages ---

# apt NAME ARGUMENT...: apt on that host, in the folder where `bring` puts packages. What it
# says is in $work/NAME/apt, and told if it fails.
apt()
{
	local name=$1
	shift
	in_host "$name" env DEBIAN_FRONTEND=noninteractive \
		sh -c "cd ~admin && apt-get -qq -o Dpkg::Use-Pty=0 $*" >"$work/$name/apt" 2>&1 </dev/null ||
		{
			diag "$(cat "$work/$name/apt")"
			return 1
		}
}

# find_archive: sets $archive to the one that ./package --static has left
find_archive()
{
	archive=$(echo "$packages"/rumord-*-linux-"$(uname -m)".tar.gz)
	[ -e "$archive" ] || skip_all "no archive in $packages, where ./package --static leaves it"
}

# bring NAMES PACKAGE...: copies these packages to the administrator's home directory
bring()
{
	local name names=$1
	shift
	for name in $names; do
		cp "$@" "$(home_of "$name")"
	done
}

# at_once NAMES COMMAND [ARGUMENT...]: `COMMAND NAME ARGUMENT...` for all side by side, as
# who manages many hosts does it; fails if one does
at_once()
{
	local name names=$1 command=$2 running=() one status=0
	shift 2
	for name in $names; do
		"$command" "$name" "$@" &
		running+=($!)
	done
	for one in "${running[@]}"; do
		wait "$one" || status=1
	done
	return $status
}

# invite NAME GUEST: the one command that brings a host in
invite()
{
	on "$1" invite | on "$2" accept >/dev/null
}

# cluster NAMES: hosts with rumord, all in the cluster of the first
cluster()
{
	local name first=${1%% *}
	hosts "$1"
	bring "$1" "$packages"/rumord_*.deb
	at_once "$1" apt install './rumord_*.deb' || diag "not all are installed"
	on "$first" bootstrap >/dev/null || diag "$first starts no cluster"
	for name in ${1#"$first"}; do
		invite "$first" "$name" || diag "$name was not brought in"
	done
	each 10 "$1" sees "$(wc -w <<<"$1")" || diag "they do not see each other"
}

# --- a failure ---

# The status of the hosts, and what they have logged since the last failure.
on_failure()
{
	local name
	for name in "${!ip[@]}"; do
		diag "--- $name"
		diag "$(on "$name" status 2>&1 | grep -E '^(verdict|problem|note|rumor:)')"
		diag "$(on "$name" members 2>/dev/null)"
		diag "$(in_host "$name" journalctl --quiet --no-hostname --cursor-file=/run/told \
			--lines=40 --unit='rumor*' 2>&1 || tail -n 20 "$work/$name/console")"
	done
}
