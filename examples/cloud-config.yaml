#cloud-config
# SPDX-License-Identifier: MIT
# Joins a new Debian VM to a running cluster; see "Provision many hosts" in docs/install.md.
# It never starts a cluster, since it runs again on each VM that is recreated.
# Fill in the key, the cluster's name and seeds, and, unless the image has rumord, the package's URL.
# Open port 7117 for UDP and TCP, and pass the file as user data. On the VM, this fails unless it has
# joined under a name of its own:
#
#     cloud-init status --wait
#
# The errors are in /var/log/cloud-init-output.log and `journalctl -u rumord`. Each boot tries again.
#
# User data exposes the cluster key: every process on the VM that can reach the metadata service
# can read it, and so can your cloud account's users. If that is too many, fetch the key from a
# secret store in the script instead.

# These are written before systemd starts ordinary services, such as an image's rumord.
write_files:
  - path: /etc/credstore/rumord.key
    permissions: "0600"
    content: |
      CLUSTER-KEY
  - path: /etc/rumord/rumord.conf
    permissions: "0644"
    content: |
      cluster { name = prod join = { web1, web2, web3 } }
      # For VMs that come and go; see "Voters" in docs/hosts.md.
      node { voter = never }

  # runcmd runs only once, so after a reboot a VM that has not joined would report success.
  - path: /var/lib/cloud/scripts/per-boot/rumord
    permissions: "0755"
    content: |
      #!/bin/sh
      set -e
      joined=/var/lib/cloud/instance/rumord-joined
      [ ! -e $joined ] || exit 0

      # write_files creates directories with the image's umask.
      umask 022
      chmod 700 /etc/credstore
      chmod 755 /etc/rumord

      # At the first boot, apt's lists are missing or stale, and apt-daily may hold its locks.
      export DEBIAN_FRONTEND=noninteractive
      apt_install() {
        for _ in $(seq 60); do
          apt-get update || true
          # A reboot may have interrupted dpkg.
          dpkg --configure -a || true
          apt-get -y install "$@" && return
          sleep 5
        done
        return 1
      }
      if ! command -v rumord >/dev/null || ! id rumord >/dev/null 2>&1; then
        apt_install ca-certificates curl
        curl -fsSL --retry 5 -o /var/cache/rumord.deb https://packages.example.com/rumord.deb
        apt_install /var/cache/rumord.deb
      fi
      systemctl enable rumord
      # A daemon that is already running reads a new key only when it restarts.
      systemctl restart rumord
      rumor wait --synced --members 2 --timeout 5m

      # expect CONDITION MESSAGE: for up to 20 s, in which a VM that this one replaces is declared dead
      expect() {
        for _ in $(seq 20); do
          $1 && return
          sleep 1
        done
        echo "$2" >&2
        exit 1
      }
      # The sync needs only TCP. Round trips are measured by UDP.
      has_udp() { rumor members --json | grep '"self":false' | grep -q '"rtt_ms":[0-9]'; }
      has_own_name() { rumor members --json | grep '"self":true' | grep -q '"name_conflict":false'; }
      expect has_udp "no member responds by UDP; open the port"
      expect has_own_name "another member has this host's name; change it, and restart rumord"
      touch $joined
