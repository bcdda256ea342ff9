#!/bin/bash
# SPDX-License-Identifier: MIT
# Runs one of a fixed set of commands on all hosts. Start this on each host, as a service:
#
#     rumor answer run -- all-hosts.sh
#
# Any user with write access can then query the cluster from any host:
#
#     rumor ask run disk
#
# Hosts that are down are named; with `rumor ask --all` they also make the query fail.
# Only the commands listed below can run, whatever the request contains.
set -euo pipefail

case $RUMOR_PAYLOAD in
disk) df -h / ;;
kernel) uname -r ;;
load) cat /proc/loadavg ;;
*)
	echo "There is no command '$RUMOR_PAYLOAD': disk, kernel or load."
	exit 2
	;;
esac
