# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Checks that a node does not take itself for the whole cluster. Sourced.

# shellcheck source=tests/hosts/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

# status_is NAME FIELD VALUE
status_is()
{
	[ "$(status_of "$1" ".$2" 2>/dev/null)" = "$3" ]
}

# occupy HOLDER NAMES: gives the cluster the key "config", and the lock "backup", which is
# held on HOLDER until `vacate`
occupy()
{
	each 30 "$2" status_is synced true || abort "the cluster is synced"
	writes "$1" config real
	RUMOR_SOCKET=$work/$1.sock "$RUMOR" lock --wait "$(scaled 40)s" backup -- sleep 300 \
		</dev/null >"$work/holder.log" 2>&1 &
	pid[holder]=$!
	each 45 "$2" has_key backup || abort "the lock is taken"
}

has_key()
{
	exits 0 on "$1" get "$2"
}

vacate()
{
	check "the holder has kept its lock" running holder
	kill -TERM "${pid[holder]}" 2>/dev/null
	wait "${pid[holder]}"
	unset "pid[holder]"
}

# gets_no_lock NAME KEY: whether the lock is refused, or times out, without running its
# program
gets_no_lock()
{
	local status=0
	on "$1" --timeout 3s lock "$2" -- touch "$work/locked" 2>>"$work/refusals.log" ||
		status=$?
	[[ $status = [45] ]] && [ ! -e "$work/locked" ]
}

# finds_cluster NAME OTHERS: the checks for an empty node that was just launched next to
# an occupied cluster. They follow each other at once, as in a start script.
finds_cluster()
{
	check "the new node becomes synced" on "$1" wait --synced --timeout "$(scaled 30)s"
	check "it has the keys by then" reads "$1" config real
	check "it got them from a peer" status_is "$1" synced_from_peer true
	check "it does not get the lock that is held" gets_no_lock "$1" backup
	check "it cannot create a key that exists" \
		exits 5 on "$1" set --if-absent --wait majority config default
	check "all are one cluster" each 20 "$1 $2" sees "$(wc -w <<<"$1 $2")"
	check "the key is unchanged" each 5 "$1 $2" reads config real
}
