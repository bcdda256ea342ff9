# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Three booted hosts and their clients, for the tests of upgrades. Sourced.
# shellcheck source=tests/systemd/lib.sh
. "$(dirname "$0")/lib.sh"

[ -e "$top/.git" ] || skip_all "the releases are built from git history, which a tarball lacks"
own_machine
version=$(dpkg-deb --field "$packages"/rumord_*.deb Version)
version=${version%-*}
names="web1 web2 web3"
declare -A next=([web1]=web2 [web2]=web3 [web3]=web1)

# --- packages and services ---

# install_from NAME DIRECTORY: a prompt of dpkg fails, because it has no input
install_from()
{
	rm -f "$(home_of "$1")"/*.deb
	bring "$1" "$2"/{rumord,rumor-web,librumor1}_*.deb
	apt "$1" --allow-downgrades install './*.deb'
}

# runs_installed NAME UNIT...: whether each runs a program that has not been replaced since
runs_installed()
{
	local unit process program
	for unit in "${@:2}"; do
		process=$(in_host "$1" systemctl show -P MainPID "$unit")
		program=$(in_host "$1" readlink "/proc/$process/exe") || return
		[[ $program != *'(deleted)' ]] || return
	done
}

# status_is NAME FILTER
status_is()
{
	[ "$(status_of "$1" "$2")" = true ]
}

# runs_version NAME VERSION: with the local configuration
runs_version()
{
	runs_installed "$1" rumord rumor-web &&
		status_is "$1" ".node.version == \"$2\" and .node.cluster == \"prod\""
}

is_healthy()
{
	status_is "$1" '.members.alive == 3 and all(.verdict.reasons[]; .problem | not) and
		.quorum.basis == "voters" and [.quorum.voters[].state] == [range(3) | "present"]'
}

# --- clients, which run until $work/stop exists ---

# write NAME: adds keys and overwrites a mirrored one; prints what was acknowledged
write()
{
	local count=0
	until [ -e "$work/stop" ]; do
		count=$((count + 1))
		on "$1" set "data/$1/$count" $count && printf 'data/%s\t%s\n' "$1/$count" $count
		on "$1" set "site/$1" $count && printf %s $count >"$work/site/$1"
		sleep 0.2
	done
}

# take_turn NAME WAIT: with the lock that all share
take_turn()
{
	on "$1" lock --wait "$2" shared -- \
		sh -c "trap '' TERM; echo $1 enters; sleep 0.2; echo $1 leaves" >>"$work/turns"
}

# contend NAME: for the lock that the next host holds throughout, and for the shared one
contend()
{
	until [ -e "$work/stop" ]; do
		on "$1" lock --timeout 1s "held/${next[$1]}" -- true
		echo $? >>"$work/attempts"
		take_turn "$1" 1s
		sleep 0.3
	done
}

# hold NAME: a lock and an ephemeral key
hold()
{
	in_host "$1" systemd-run --quiet --unit=holder rumor lock --wait "$(scaled 60)s" "held/$1" -- \
		rumor set --ephemeral "up/$1" yes -- sleep infinity
}

# --- checks ---

has_lines()
{
	[ "$(wc -l <"$1")" -ge "$2" ]
}

# grows FILE: waits until it has two more lines
grows()
{
	wait_until 60 has_lines "$1" $(($(wc -l <"$1") + 2))
}

# noticed NAME: what looked there as if another host was gone, or a key of it
noticed()
{
	member_changes "$1"
	followed "$1" facts
}

has_all_written()
{
	[ -z "$(sort "$work"/*/written | comm -23 - <(on "$1" list data/ | sort))" ]
}

overlapping_turns()
{
	paste - - <"$work/turns" | matches -vxE $'(web.) enters\t\\1 leaves'
}
