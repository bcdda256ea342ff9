#!/bin/bash
# SPDX-License-Identifier: MIT
# Generates an nginx upstream block from the healthy instances of a service, and reloads nginx.
# Each web server registers itself:
#
#     rumor service register web --port 8080 --check 'curl -fsS localhost:8080' -- web-server
#
# The load balancer watches the service, and uses it with `proxy_pass http://web`:
#
#     rumor watch service/web/ -- nginx-upstream.sh /etc/nginx/conf.d/web.conf web
#
# Tags such as weight=2 and backup become parameters of the server. Servers that nginx rejects
# are reported and skipped. If no server is left or any step fails, the old file is kept.
#
# Without the service's name, the block has the service web and the values of the keys under
# web/, each HOST[:PORT] or unix:PATH with optional parameters.
set -euo pipefail
export LC_ALL=C
file=$(realpath -- "${1:?usage: nginx-upstream.sh FILE [SERVICE]}")
service=${2-web}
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
	fi
	rm -rf "$work"
}

# A node that has lost its state, or has yet to sync, does not know all servers.
[ "${RUMOR_WITHHELD:-0}" -eq 0 ] || exit 0
rumor wait --synced

keys=() servers=()
rows=$(rumor service list --allow-empty "$service")
while IFS=$'\t' read -r _ server node tags && [ -n "$server" ]; do
	for tag in ${tags//,/ }; do
		[[ ! $tag =~ ^($parameter)$ ]] || server+=" $tag"
	done
	keys+=("$server on $node") servers+=("$server")
done <<<"$rows"

# Each row is one line, because `rumor list` escapes a newline as \n.
rows=$([ $# -gt 1 ] || rumor list --allow-empty web/)
while IFS=$'\t' read -r key value && [ -n "$key" ]; do
	# `echo 10.0.0.7:8080 | rumor set` stores a newline, too.
	[[ ! $value =~ (\ |\\[nrt])+$ ]] || value=${value%"${BASH_REMATCH[0]}"}
	value=${value#"${value%%[! ]*}"}
	if is_server "$value"; then
		keys+=("$key") servers+=("$value")
	else
		warn "skipping ${key@Q}: not a server address"
	fi
done <<<"$rows"

# nginx rejects an upstream that has only backup servers.
grep -qv ' backup' <(printf '%s\n' "${servers[@]}") || servers=("${servers[@]// backup/}")

# Next to the file, so that mv is atomic; hidden, so that no `include` matches it.
is_untested=false
work=$(mktemp -d "${file%/*}/.upstream.XXXXXX")
trap clean_up EXIT

if [ ${#servers[@]} -gt 0 ] && ! nginx_accepts "${servers[@]}"; then
	for i in "${!servers[@]}"; do
		# A backup server alone would be rejected.
		nginx_accepts "${servers[i]}" 127.0.0.1 && continue
		warn "skipping ${keys[i]@Q}: $complaint"
		unset 'servers[i]'
	done
	if [ ${#servers[@]} -gt 0 ] && ! nginx_accepts "${servers[@]}"; then
		warn "$complaint"
		servers=()
	fi
fi
if [ ${#servers[@]} -eq 0 ]; then
	warn "no usable server; $file is unchanged"
	exit 1
fi

upstream "${servers[@]}" >"$work/new"
if [ -e "$file" ]; then
	chmod --reference="$file" "$work/new"
	cp -p "$file" "$work/old"
fi
sync "$work"/*
# nginx can test its whole configuration only with the file in place.
is_untested=true
mv "$work/new" "$file"
nginx -t -q
is_untested=false
nginx -s reload
