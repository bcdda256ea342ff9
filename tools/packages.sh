# shellcheck shell=bash disable=SC2034
# SPDX-License-Identifier: MIT
# The Debian packages that building and testing need, and their installation. Sourced.

BUILD_PACKAGES=(
	autoconf automake libc6-dev libevent-dev libjansson-dev liblmdb-dev libsodium-dev
	libtool libxxhash-dev make pkg-config
)
FIND_COMPILER=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/find-compiler
# The GCC of Debian 12 and 13 is too old. If CC is set, configure judges that compiler.
COMPILER=${CC:-$("$FIND_COMPILER" 2>/dev/null)} || BUILD_PACKAGES+=(clang-22)

# For ./run-tests, and in addition for its --ci and --full.
TEST_PACKAGES=(binutils check curl jq openssh-client perl procps python3 socat)
FULL_TEST_PACKAGES=(
	abigail-tools acl bind9-dnsutils build-essential ca-certificates chromium
	chromium-driver clang-22 clang-format-22 clang-tidy-22 debhelper debootstrap
	dnsmasq-base e2fsprogs fish flake8 gdb git iproute2 libclang-rt-22-dev lintian
	mandoc musl-dev mypy nftables openssl rpm rpmlint shellcheck spin strace systemd
	systemd-container vde-switch vde-wirefilter vim xz-utils zsh
)

# For the builds of earlier releases.
FULL_TEST_PACKAGES+=(autoconf-archive libconfuse-dev)

# For tests/system/sudo.test.
FULL_TEST_PACKAGES+=(sudo)

# For tests/system/env-readers.test.
FULL_TEST_PACKAGES+=(busybox python3-dotenv)

# For the tests of the image, the Compose file and the playbook.
FULL_TEST_PACKAGES+=(ansible-core buildah docker-compose)

# For tests/compat/noise.test. Go often comes from another source.
FULL_TEST_PACKAGES+=(golang-github-flynn-noise-dev golang-siphash-dev)
command -v go >/dev/null || FULL_TEST_PACKAGES+=(golang-go)

# For ESLint and the JavaScript clients. Debian's Node.js is too old.
NODE_MAJOR=26

# Tests need programs of these, but not the services that installing them would start.
UNPACKED_PACKAGES=(etcd-client etcd-server nginx prometheus)
# For roots without libraries. It conflicts with busybox.
UNPACKED_PACKAGES+=(busybox-static)

# The Consul clients that tests/system/consul-clients/fetch obtains. Installing Ansible would
# compile 250 MB of modules, so only the libraries that it and python3-consul import are installed.
CONSUL_UNPACKED_PACKAGES=(ansible ansible-core python3-consul)
FULL_TEST_PACKAGES+=(
	python3-cryptography python3-jinja2 python3-packaging python3-requests python3-resolvelib
	python3-six python3-yaml
)
# tests/system/consul-compare.test records the responses of this version of Consul.
CONSUL_CONDA_PACKAGES=(consul=1.7.3 prometheus traefik)

# For `make bench`. The servers are unpacked too, so that no service starts.
BENCH_PACKAGES=(
	bind9-dnsutils dnsmasq-base e2fsprogs gnuplot-nox hyperfine iproute2 j2cli jq libcap-ng0 libdnssec9
	libedit2 libknot13 liburcu8 libzscanner4 nftables nghttp2-client procps python3
	python3-msgpack redis-tools socat time vde-switch vde-wirefilter
)
BENCH_UNPACKED_PACKAGES=(etcd-client etcd-server knot redis-server serf)

# How to recognize the content of a package that did not come from apt.
declare -A PACKAGE_PROBES=(
	[autoconf]='command -v autoreconf'
	[automake]='command -v automake'
	[binutils]='command -v objdump'
	[check]='pkg-config check'
	[clang-22]='command -v clang-22'
	[curl]='command -v curl'
	[dpkg-dev]='command -v dpkg-buildpackage'
	[git]='command -v git'
	[jq]='command -v jq'
	[libc6-dev]="${COMPILER:-cc} -E -include stdio.h -x c /dev/null"
	[libevent-dev]='pkg-config libevent_core libevent_extra'
	[libjansson-dev]='pkg-config jansson'
	[liblmdb-dev]='pkg-config lmdb'
	[libsodium-dev]='pkg-config libsodium'
	[libtool]='command -v libtoolize'
	[libxxhash-dev]='pkg-config libxxhash'
	[make]='command -v make'
	[openssh-client]='command -v ssh-keygen'
	[perl]='perl -MTime::HiRes -e 1'
	[pkg-config]='command -v pkg-config'
	[procps]='command -v pgrep'
	[python3]='command -v python3'
	[socat]='command -v socat'
)

# missing_packages PACKAGE...: those of them that are not installed, one a line
missing_packages()
{
	local installed
	installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "$@" 2>/dev/null |
		sed -n 's/^installed //p') || true # it fails when it does not know one
	printf '%s\n' "$@" | grep -vxF -e "$installed"
}

can_install()
{
	command -v apt-get >/dev/null &&
		{ [ "$(id -u)" -eq 0 ] || { command -v sudo >/dev/null && sudo true; }; }
}

# require_packages PACKAGE...: for those that cannot be installed. Fails, and names them, unless
# their content is there anyway. Without apt, one that has no probe is assumed.
require_packages()
{
	local package probe missing=() assumed=()
	for package; do
		read -ra probe <<<"${PACKAGE_PROBES[$package]:-}"
		if [ ${#probe[@]} -eq 0 ] && ! command -v apt-get >/dev/null; then
			assumed+=("$package")
		elif ! "${probe[@]:-false}" >/dev/null 2>&1; then
			missing+=("$package")
		fi
	done
	[ ${#assumed[@]} -eq 0 ] || echo "cannot check these without apt: ${assumed[*]}" >&2
	[ ${#missing[@]} -gt 0 ] || return 0
	echo "missing: ${missing[*]}" >&2
	explain_compiler
	if command -v apt-get >/dev/null; then
		explain_root install "${missing[@]}"
	else
		echo "These are Debian's package names. Install what provides them on this system." >&2
	fi
	return 1
}

# explain_compiler: if there is none, says what was found and what would do
explain_compiler()
{
	"$FIND_COMPILER" >/dev/null || true
}

# explain_root ARGUMENT...: of apt-get
explain_root()
{
	echo "Installing needs root or sudo. As root, run:"
	echo "  apt-get update && apt-get --no-install-recommends $*"
} >&2

# apt_get ARGUMENT...: as root, without questions
apt_get()
{
	local as_root=()
	[ "$(id -u)" -eq 0 ] || as_root=(sudo)
	"${as_root[@]}" env DEBIAN_FRONTEND=noninteractive \
		apt-get -y -q -o DPkg::Lock::Timeout=300 "$@"
}

# install_packages LOG PACKAGE...: installs what is missing of them
install_packages()
{
	local log=$1 missing
	shift
	mapfile -t missing < <(missing_packages "$@")
	[ ${#missing[@]} -gt 0 ] || return 0
	if ! can_install; then
		require_packages "${missing[@]}"
		return
	fi
	echo "installing ${missing[*]}"
	install_now "$log" install "${missing[@]}"
}

# install_build_dependencies LOG: what debian/control of this folder names and is missing
install_build_dependencies()
{
	local log=$1 missing
	install_packages "$log" dpkg-dev || return 1
	[ -z "$COMPILER" ] ||
		export DEB_BUILD_PROFILES="pkg.rumord.own-compiler ${DEB_BUILD_PROFILES:-}"
	missing=$(dpkg-checkbuilddeps 2>&1) && return 0
	if ! can_install; then
		echo "missing: ${missing##*dependencies: }" >&2
		explain_compiler
		explain_root build-dep "$PWD"
		return 1
	fi
	echo "installing ${missing##*dependencies: }"
	install_now "$log" build-dep .
}

# install_now LOG ARGUMENT...: of apt-get
install_now()
{
	local log=$1
	shift
	# The package lists of a fresh system may be absent or old.
	apt_get --no-install-recommends "$@" >"$log" 2>&1 </dev/null ||
		{ apt_get update && apt_get --no-install-recommends "$@"; } \
			>"$log" 2>&1 </dev/null ||
		{
			tail -n 20 "$log" >&2
			explain_compiler
			return 1
		}
}

# unpack_packages FOLDER PACKAGE...: puts the files of those that are not installed into
# FOLDER, unless an earlier call has, and installs nothing
unpack_packages()
{
	local folder=$1 package missing=()
	shift
	command -v apt-get >/dev/null || return 0
	for package in $(missing_packages "$@"); do
		[ -s "$folder/$package.version" ] || missing+=("$package")
	done
	[ ${#missing[@]} -gt 0 ] || return 0
	mkdir -p "$folder"
	(
		cd "$folder" || exit
		{ apt_get download "${missing[@]}" ||
			{ apt_get update && apt_get download "${missing[@]}"; }; } \
			>download.log 2>&1 </dev/null || { tail -n 20 download.log >&2; exit 1; }
		for package in *.deb; do
			dpkg-deb -x "$package" . || exit
			dpkg-deb -f "$package" Version >"${package%%_*}.version"
			rm -f "$package"
		done
	)
}

# install_conda_packages DIRECTORY PACKAGE...: from conda-forge, unless DIRECTORY/bin has a
# program of each name. Needs micromamba.
install_conda_packages()
{
	local directory=$1 package action=create missing=() output
	shift
	for package; do
		[ -x "$directory/bin/${package%%=*}" ] || missing+=("$package")
	done
	[ ${#missing[@]} -gt 0 ] || return 0
	# Creating it again would remove the packages that it has.
	[ ! -d "$directory/conda-meta" ] || action=install
	# To micromamba, a relative path without a slash is the name of an environment.
	output=$(micromamba "$action" -y -p "$(realpath -m "$directory")" --override-channels \
		-c conda-forge "${missing[@]}" 2>&1 </dev/null) && return 0
	tail -n 20 <<<"$output" >&2
	return 1
}

# require_node DIRECTORY: unless Node.js is recent enough, installs it there and adds it to PATH
require_node()
{
	[[ $(node --version 2>/dev/null) =~ ^v([0-9]+) ]] && ((BASH_REMATCH[1] >= NODE_MAJOR)) &&
		return 0
	if ! command -v micromamba >/dev/null; then
		echo "missing: Node.js $NODE_MAJOR or later" >&2
		echo "Install it with its npm, from https://nodejs.org." >&2
		return 1
	fi
	[ -x "$1/bin/node" ] || install_conda_packages "$1" "nodejs=$NODE_MAJOR" || return 1
	PATH=$1/bin:$PATH
}

# package_version FOLDER PACKAGE: its upstream version, unpacked in FOLDER or installed
package_version()
{
	{ cat "$1/$2.version" || dpkg-query -W -f '${Version}\n' "$2"; } 2>/dev/null |
		sed -E 's/^[0-9]+://; s/[-~+].*//' | grep . || echo "(unknown version)"
}
