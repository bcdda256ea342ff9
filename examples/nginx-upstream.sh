#!/bin/bash
# SPDX-License-Identifier: MIT
# Generates an nginx upstream block for each service from its healthy instances, and reloads
# nginx. Each web server registers itself:
#
#     rumor service register web --port 8080 --drain 3s --check 'curl -fsS localhost:8080' \
#         -- web-server
#
# The load balancer follows the services, and uses them as in `proxy_pass http://web`:
#
#     rumor service list --watch --output /run/rumor-services -- \
#         nginx-upstream.sh --stdin /etc/nginx/conf.d/upstreams.conf web api
#
# Without --stdin, the script asks rumord itself, as in `rumor watch service/web/ -- ...`. Run it
# once in that way before nginx first starts, which needs the file.
#
# Tags such as weight=2 and backup become parameters of the server. Servers that nginx rejects
# are reported and skipped. For a service without servers, nginx responds with 502. If any step
# fails, the old file is kept.
#
# Without a SERVICE, the block has the service web and the values of the keys under web/, each
# HOST[:PORT] or unix:PATH with optional parameters. The file then stays if no server is left.
set -euo pipefail
export LC_ALL=C
reads_input=false
[ "${1-}" != --stdin ] || { reads_input=true && shift; }
file=$(realpath -- "${1:?usage: nginx-upstream.sh [--stdin] FILE [SERVICE...]}")
shift
parameter='(weight|max_conns|max_fails|fail_timeout)=[0-9]+(ms|[smhd])?|backup|down'

warn()
{
	echo "${0##*/}: $*" >&2
}

# is_server TEXT: any host can write the keys, so nothing else may reach the configuration
is_server()
{
	local octet='(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])'
	local name='([[:alnum:]_-]+\.)*[[:digit:]_-]*[[:alpha:]][[:alnum:]_-]*\.?'
	local host="($octet\\.){3}$octet|\\[[[:xdigit:].]*:[[:xdigit:]:.]+\\]|$name"

	[[ $1 =~ ^(unix:/[[:alnum:]_./-]+|($host)(:[1-9][0-9]{0,4})?)(\ +($parameter))*$ ]] &&
		! [[ $1 =~ :([0-9]+)($|\ ) && ${BASH_REMATCH[1]} -gt 65535 ]]
}

# upstream SERVER...
upstream()
{
	printf 'upstream %s {\n' "$service" && printf '\tserver %s;\n' "$@" && printf '}\n'
}

# nginx_accepts SERVER...: tests them apart from the live configuration, which also resolves
# host names; sets `complaint`
nginx_accepts()
{
	echo "pid pid; error_log stderr; events {} http { $(upstream "$@") }" \
		>"$work/test.conf" || exit
	complaint=$(nginx -t -q -p "$work/" -c "$work/test.conf" 2>&1)
}

# Restores the old file unless nginx has accepted the new one, also after a signal.
clean_up()
{
	if [ "$is_untested" = true ] && [ ! -e "$work/new" ]; then
		if [ -e "$work/old" ]; then mv "$work/old" "$file"; else rm -f "$file"; fi
		[ -e "$work/was-pending" ] || rm -f "$pending"
	fi
	rm -rf "$work"
}

# add_instances: those of $service in $listing
add_instances()
{
	local name server node tags tag
	while IFS=$'\t' read -r name server node tags; do
		[ "$name" = "$service" ] || continue
		for tag in ${tags//,/ }; do
			[[ ! $tag =~ ^($parameter)$ ]] || server+=" $tag"
		done
		add_server "$server on $node" "$server"
	done <<<"$listing"
}

add_keys()
{
	local rows key value
	# Each row is one line, because `rumor list` escapes a newline as \n.
	rows=$(rumor list --allow-empty web/)
	while IFS=$'\t' read -r key value && [ -n "$key" ]; do
		# `echo 10.0.0.7:8080 | rumor set` stores a newline, too.
		[[ ! $value =~ (\ |\\[nrt])+$ ]] || value=${value%"${BASH_REMATCH[0]}"}
		add_server "$key" "${value#"${value%%[! ]*}"}"
	done <<<"$rows"
}

# add_server ORIGIN SERVER
add_server()
{
	if is_server "$2"; then
		origins+=("$1") servers+=("$2")
	else
		warn "skipping ${1@Q}: not a server address"
	fi
}

drop_rejected()
{
	local i
	# nginx rejects an upstream that has only backup servers.
	grep -qv ' backup' <(printf '%s\n' "${servers[@]}") || servers=("${servers[@]// backup/}")
	{ [ ${#servers[@]} -gt 0 ] && ! nginx_accepts "${servers[@]}"; } || return 0
	for i in "${!servers[@]}"; do
		# A backup server alone would be rejected.
		nginx_accepts "${servers[i]}" 127.0.0.1 && continue
		warn "skipping ${origins[i]@Q}: $complaint"
		unset 'servers[i]'
	done
	if [ ${#servers[@]} -gt 0 ] && ! nginx_accepts "${servers[@]}"; then
		warn "$complaint; $file is unchanged"
		exit 1
	fi
}

# A new load balancer gets its files before nginx starts.
reload()
{
	if systemctl --quiet is-active nginx 2>/dev/null; then
		PATH=$PATH:/usr/local/libexec/rumord:/usr/libexec/rumord reload-workers.sh nginx
		return
	fi
	complaint=$(nginx -s reload 2>&1) && return
	[[ $complaint =~ \.pid\"\ failed\ \(2:|invalid\ PID\ number|kill\(.*\)\ failed\ \(3: ]] ||
		{ warn "$complaint" && exit 1; }
}

for service; do
	[[ $service =~ ^[a-z0-9_][a-z0-9_-]*$ ]] || { warn "invalid service ${service@Q}" && exit 2; }
done

# Scripts for other files take turns, because each tests the whole configuration.
exec 9<"${file%/*}/"
flock 9

if [ $reads_input = true ]; then
	listing=$(cat)
else
	# A node that has lost its state, or has yet to sync, does not know all servers.
	[ "${RUMOR_WITHHELD:-0}" -eq 0 ] || exit 0
	rumor wait --synced
	# Unlike a file, a printed list keeps the instances behind a blocked port only on request.
	listing=$(for service in "${@-web}"; do
		rumor service list --allow-empty --keep-when-isolated 1h "$service" || exit
	done)
fi

# Next to the file, so that mv is atomic; hidden, so that no `include` matches it.
is_untested=false
work=$(mktemp -d "${file%/*}/.upstream.XXXXXX")
trap clean_up EXIT

for service in "${@-web}"; do
	origins=() servers=()
	add_instances
	[ $# -gt 0 ] || add_keys
	drop_rejected
	if [ ${#servers[@]} -eq 0 ] && [ $# -eq 0 ]; then
		warn "no usable server; $file is unchanged"
		exit 1
	fi
	# nginx rejects an empty block.
	upstream "${servers[@]-127.0.0.1:1 down}" >>"$work/new"
done

# Each reload closes idle connections. The mark says that nginx has yet to load the file.
pending=${file%/*}/.${file##*/}.pending
if [ ! -e "$pending" ] && cmp -s "$work/new" "$file"; then
	exit 0
elif [ -e "$file" ]; then
	chmod --reference="$file" "$work/new"
	cp -p "$file" "$work/old"
fi
sync "$work"/*
[ ! -e "$pending" ] || touch "$work/was-pending"
# nginx can test its whole configuration only with the file in place.
is_untested=true
touch "$pending"
mv "$work/new" "$file"
if ! complaint=$(nginx -t -q 2>&1); then
	warn "$complaint"
	# If another upstream is missing, its script needs this first file for the same test.
	[[ -e $work/old || $complaint != *' in upstream "'* ]] || is_untested=false
	exit 1
fi
is_untested=false
reload
rm "$pending"
