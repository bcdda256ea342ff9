# shellcheck shell=bash disable=SC2034
# SPDX-License-Identifier: MIT
# The Debian packages that building and testing need, and their installation. Sourced.

BUILD_PACKAGES=(
	autoconf autoconf-archive automake gcc libc6-dev libevent-dev
	libjansson-dev liblmdb-dev libsodium-dev libtool libxxhash-dev make pkg-config
)
TEST_PACKAGES=(
	abigail-tools acl bind9-dnsutils binutils build-essential ca-certificates check
	chromium chromium-driver clang clang-format clang-tidy curl debhelper debootstrap
	dnsmasq-base e2fsprogs fish flake8 gdb git iproute2 jq libclang-rt-dev
	libconfuse-dev lintian mandoc musl-tools nftables openssh-client openssl perl
	procps python3 rpm rpmlint shellcheck socat spin strace systemd systemd-container
	vde-switch vde-wirefilter xz-utils zsh
)

# Node.js often comes from another source, whose package includes npm and conflicts with
# Debian's.
command -v npm >/dev/null || TEST_PACKAGES+=(npm)

# Tests need programs of these, but not the services that installing them would start.
UNPACKED_PACKAGES=(etcd-client etcd-server nginx prometheus)

# For `make bench`. The servers are unpacked too, so that no service starts.
BENCH_PACKAGES=(
	bind9-dnsutils dnsmasq-base e2fsprogs git gnuplot-nox hyperfine iproute2 jq
	nftables procps python3 python3-msgpack redis-tools socat time vde-switch
	vde-wirefilter
)
BENCH_UNPACKED_PACKAGES=(etcd-client etcd-server redis-server serf)

# missing_packages PACKAGE...: those of them that are not installed, one a line
missing_packages()
{
	local installed
	installed=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' "$@" 2>/dev/null |
		sed -n 's/^installed //p') || true # it fails when it does not know one
	printf '%s\n' "$@" | grep -vxF -e "$installed"
}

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
	if ! command -v apt-get >/dev/null; then
		echo "no apt-get here; these Debian packages are assumed: $*"
		return 0
	fi
	mapfile -t missing < <(missing_packages "$@")
	[ ${#missing[@]} -gt 0 ] || return 0
	echo "installing ${missing[*]}"
	install_now "$log" install "${missing[@]}"
}

# install_build_dependencies LOG: what debian/control of this folder names and is missing
install_build_dependencies()
{
	local log=$1 missing
	install_packages "$log" dpkg-dev || return 1
	missing=$(dpkg-checkbuilddeps 2>&1) && return 0
	echo "installing ${missing##*: }"
	install_now "$log" build-dep .
}

# install_now LOG ARGUMENT...: of apt-get
install_now()
{
	local log=$1
	shift
	if [ "$(id -u)" -ne 0 ] && ! command -v sudo >/dev/null; then
		echo "This needs root or sudo. As root, run:" >&2
		echo "  apt-get --no-install-recommends $*" >&2
		return 1
	fi
	# The package lists of a fresh system may be absent or old.
	apt_get --no-install-recommends "$@" >"$log" 2>&1 </dev/null ||
		{ apt_get update && apt_get --no-install-recommends "$@"; } \
			>"$log" 2>&1 </dev/null ||
		{
			tail -n 20 "$log" >&2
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

# package_version FOLDER PACKAGE: its upstream version, unpacked in FOLDER or installed
package_version()
{
	{ cat "$1/$2.version" || dpkg-query -W -f '${Version}\n' "$2"; } 2>/dev/null |
		sed -E 's/^[0-9]+://; s/[-~+].*//' | grep . || echo "(unknown version)"
}
