# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: MIT
# The docker commands of docs/containers.md, carried out by `buildah --isolation chroot`. Sourced
# after lib.sh.
#
# A container is a host on the switch, whose name resolves only while it runs. As with Docker, a
# new volume is a copy of the image's directory, and a secret is a bind mount of the host's file.

store=/run/containers
buildah=(env "TMPDIR=$store" buildah --root "$store/root" --runroot "$store/run" --storage-driver vfs)
resolver=10.117.0.253
declare -A pid

# own_containers: to be called after own_network. All that buildah writes goes with the test.
own_containers()
{
	local directory
	mkdir -p "$store"/{names,volumes}
	# It has caches there, wherever its storage is.
	for directory in /var/cache /var/lib; do
		mkdir -p "$store/upper$directory" "$store/work$directory"
		mount -t overlay overlay "$directory" -o \
			"lowerdir=$directory,upperdir=$store/upper$directory,workdir=$store/work$directory" ||
			skip_all "no overlays here"
	done
	switch br0
	ip -n hub address add "$resolver/24" dev br0
	serve_in hub dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --address=/#/ \
		--hostsdir="$store/names" 2>"$store/dnsmasq.log"
}

# make_base NAME BUSYBOX: an image like the published one of BusyBox
make_base()
{
	local base root
	base=$("${buildah[@]}" from scratch) && root=$("${buildah[@]}" mount "$base") &&
		mkdir "$root"/{bin,etc} && cp "$2" "$root/bin/busybox" &&
		"$root/bin/busybox" --install "$root/bin" &&
		echo root:x:0:0::/root:/bin/sh >"$root/etc/passwd" && echo root:x:0: >"$root/etc/group" &&
		"${buildah[@]}" config --cmd sh "$base" &&
		"${buildah[@]}" commit --quiet --rm "$base" "$1" >/dev/null
}

# image_config IMAGE FILTER
image_config()
{
	"${buildah[@]}" inspect --type image "$1" | jq -r ".OCIv1.config | $2"
}

# This replaces the network card of lib.sh.
docker()
{
	"docker_$1" "${@:2}"
}

docker_build()
{
	"${buildah[@]}" build --isolation chroot --pull-never --quiet "$@" >/dev/null
}

# docker_run OPTION... IMAGE [ARGUMENT...]
docker_run()
{
	local name=c$RANDOM detach='' mode=rw user='' entrypoint=() options=() mounts=() container words
	while [[ $1 == -* ]]; do
		case $1 in
		-d) detach=yes ;;
		--rm) ;;
		--read-only) mode=ro ;;
		--name) name=$2 && shift ;;
		--user) user=$2 && shift ;;
		--entrypoint) entrypoint=("$2") && shift ;;
		-v) mounts+=("$2") && shift ;;
		--env | --hostname) options+=("$1" "$2") && shift ;;
		*) abort "the test knows the option $1" ;;
		esac
		shift
	done
	[ -n "$user" ] || user=$(image_config "$1" '.User // "0:0"')
	[ ${#entrypoint[@]} -gt 0 ] ||
		mapfile -t entrypoint < <(image_config "$1" ".Entrypoint[], (select($# == 1) | .Cmd[]?)")
	container=$("${buildah[@]}" from --pull-never --dns "$resolver" --dns-search . "$1") ||
		abort "the image $1 exists"
	add_mounts "$name" "$1" "${mounts[@]}"
	hosts "$name"
	# buildah offers neither a read-only root nor process 1. So root arranges both in the
	# container, and then becomes the user, without capabilities.
	words=(nsenter "--net=/run/netns/$name" unshare --pid --fork --mount-proc --kill-child
		"${buildah[@]}" run --isolation chroot --no-hosts --user 0 --cap-add CAP_SYS_ADMIN
		"${options[@]}" "$container" -- sh -c "mount -o remount,bind,$mode / &&
			exec unshare -fp --mount-proc nsenter -F -S ${user%:*} -G ${user#*:} -- \"\$@\"" sh)
	printf '%s\0' "${words[@]}" >"$store/$name.command"
	if [ -z "$detach" ]; then
		docker_exec "$name" "${entrypoint[@]}" "${@:2}"
		return
	fi
	setpriv --pdeathsig KILL "${words[@]}" "${entrypoint[@]}" "${@:2}" \
		</dev/null >>"$work/$name.log" 2>&1 &
	pid[$name]=$!
	echo "${ip[$name]} $name" >"$store/names/$name"
}

# add_mounts NAME IMAGE SOURCE:TARGET[:MODE]...: those and the image's volumes, to the caller's
# $options for $container
add_mounts()
{
	local root mount source target mode
	local -A sources=()
	root=$("${buildah[@]}" mount "$container")
	for target in $(image_config "$2" '.Volumes // {} | keys[]'); do
		sources[$target]=$container${target//\//-}
		# Otherwise buildah may mount a volume of its own there.
		"${buildah[@]}" config --volume "$target-" "$container"
	done
	for mount in "${@:3}"; do
		IFS=: read -r source target mode <<<"$mount"
		sources[$target]=$source:$mode
	done
	for target in "${!sources[@]}"; do
		IFS=: read -r source mode <<<"${sources[$target]}"
		[[ $source == /* ]] || source=$store/volumes/$source
		[ -e "$source" ] || cp -a "$root$target" "$source"
		[ "$target" != /run/rumord ] || ln -sf "$source/control.sock" "$work/$1.sock"
		options+=(--volume "$source:$target:${mode:-rw}")
	done
}

# docker_exec NAME COMMAND...
docker_exec()
{
	local words input=/dev/null
	[ "$1" != -i ] || { input=/dev/stdin && shift; }
	mapfile -d '' words <"$store/$1.command"
	time_limit 60 "${words[@]}" "${@:2}" <"$input"
}

# daemon_of NAME: the process ID of its rumord, or of the rumor that it runs, outside the container
daemon_of()
{
	ip netns pids "$1" | xargs ps -o pid=,comm= | awk '$2 ~ /^rumord?$/ { print $1 }'
}

# remove_containers SIGNAL NAMES: signals all their daemons; fails unless all exit with 0
remove_containers()
{
	local name daemons=() status=0
	for name in $2; do
		daemons+=("$(daemon_of "$name")")
	done
	kill "-$1" "${daemons[@]}"
	for name in $2; do
		wait_until 15 ended "$name" || kill -9 "${pid[$name]}"
		wait "${pid[$name]}" || status=1
		unset "pid[$name]"
		rm "$store/names/$name"
		ip -n hub link delete "$name-eth0"
		ip netns delete "$name"
	done
	return $status
}

# compose_config FILTER [JQ_OPTION...]: of the Compose files here, as docker-compose merges them
compose_config()
{
	docker-compose config | /usr/bin/python3 -c \
		'import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin), sys.stdout)' | jq -r "$@"
}

# docker_compose up -d [SERVICE...], docker_compose exec SERVICE COMMAND...
docker_compose()
{
	local services=${*:3} service words
	if [ "$1" = exec ]; then
		docker_exec "${@:2}"
		return
	fi
	for service in ${services:-$(compose_config '.services | keys[]')}; do
		# shellcheck disable=SC2016 # for jq
		mapfile -t words < <(compose_config '.secrets as $secrets | .services[$name] |
			"--hostname", .hostname // $random, (select(.read_only) | "--read-only"),
			(.user // empty | "--user", .), (.entrypoint // empty | "--entrypoint", .[]),
			(.environment // {} | to_entries[] | "--env", "\(.key)=\(.value)"),
			(.volumes[]? | "-v", .),
			(.secrets[]?.source | "-v", "\($secrets[.].file):/run/secrets/\(.):ro"),
			.image, .command[]?' --arg name "$service" --arg random "$(printf %x "$SRANDOM")")
		docker_run -d --name "$service" "${words[@]}"
	done
}
