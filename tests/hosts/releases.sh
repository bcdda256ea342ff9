# shellcheck shell=bash
# SPDX-License-Identifier: MIT
# Hosts that follow the release "site", for the tests release-*.test. Sourced.
#
# These tests run a sample of their cases. With FULL=1 they run all, which takes minutes.

# shellcheck source=tests/hosts/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

PATH=$PATH:/usr/sbin

# A later step may remove the cause of a failure from the ends of the logs.
on_failure()
{
	tell_logs
}

# size SAMPLE FULL: prints the one that applies
size()
{
	if [ -n "${FULL:-}" ]; then
		echo "$2"
	else
		echo "$1"
	fi
}

# need PROGRAM...
need()
{
	local program
	for program; do
		command -v "$program" >/dev/null || skip_all "no $program"
	done
}

has_quorum()
{
	on "$1" status --json 2>/dev/null | grep -q '"available":true,"basis":"voters"'
}

# form_cluster NAMES: on hosts that exist
form_cluster()
{
	start_cluster "$1"
	each 60 "$1" sees "$(wc -w <<<"$1")" || abort "the hosts form a cluster"
	each 60 "$1" has_quorum || abort "the cluster has a quorum"
}

# spawn NAME ROLE COMMAND...: runs it on that host as the process NAME-ROLE
spawn()
{
	local name=$1 role=$2
	shift 2
	RUMOR_SOCKET=$work/$name.sock nsenter "--net=/run/netns/$name" "$@" \
		</dev/null >>"$work/$name-$role.log" 2>&1 &
	pid[$name-$role]=$!
}

# stop_spawned: all of them, which must still be running
stop_spawned()
{
	local name gone=
	for name in "${!pid[@]}"; do
		[[ $name == *-* ]] || continue
		running "$name" || gone+="$name "
		crash "$name"
	done
	empty "no follower has exited" "$gone"
}

# has_followers NAME COUNT: whether that host sees so many running
has_followers()
{
	[ "$(on "$1" list --keys following/site/ 2>/dev/null | grep -c '/.*/.*/')" -eq "$2" ]
}

# push NAME DIRECTORY [OPTION...]: its output is in $work/push.log
push()
{
	local name=$1
	shift
	on "$name" release push site "$@" >"$work/push.log" 2>&1
}

# nginx_conf DIRECTORY LINE: writes DIRECTORY.nginx/nginx.conf, with that line in its http block.
# `nginx -p DIRECTORY.nginx -c nginx.conf -e stderr` then uses no path of the system.
nginx_conf()
{
	mkdir "$1.nginx"
	cat >"$1.nginx/nginx.conf" <<-END
		user root;
		pid nginx.pid;
		error_log stderr;
		events {}
		http {
			access_log off;
			$(printf '%s_temp_path temp; ' client_body fastcgi proxy scgi uwsgi)
			$2
		}
	END
}

# nginx_for DIRECTORY: the command for that configuration
nginx_for()
{
	echo "nginx -p $1.nginx -c nginx.conf -e stderr"
}
