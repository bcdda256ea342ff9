#cloud-config
# SPDX-License-Identifier: MIT
# Joins a new Debian VM to a running cluster; see "Provision many hosts" in docs/install.md.
# Fill in the key, the cluster's name and seeds, and, unless the image has the package, its URL.
# Pass the file as user data. On the VM, this fails unless it has joined:
#
#     cloud-init status --wait
#
# The errors are in /var/log/cloud-init-output.log and `journalctl -u rumord`.
#
# User data exposes the cluster key: every process on the VM that can reach the metadata service
# can read it, and so can your cloud account's users. If that is too many, fetch the key from a
# secret store at the start of runcmd instead.

# These are written before systemd starts ordinary services, such as an image's rumord.
write_files:
  - path: /etc/credstore/rumord.key
    permissions: "0600"
    content: |
      CLUSTER-KEY
  - path: /etc/rumord/rumord.conf
    content: |
      cluster { name = prod join = { web1, web2, web3 } bootstrap = never }
      # For VMs that come and go; see "Voters" in docs/hosts.md.
      node { voter = never }

# Not bootcmd: it runs before services can start, so systemctl would wait there forever.
runcmd:
  - |
    set -e
    if ! command -v rumord >/dev/null; then
      curl -fsS --retry 5 -o /var/cache/rumord.deb https://packages.example.com/rumord.deb
      apt-get update
      DEBIAN_FRONTEND=noninteractive apt-get -y install /var/cache/rumord.deb
    fi
    systemctl enable rumord
    # A daemon that is already running reads a new key only when it restarts.
    systemctl restart rumord
    rumor wait --synced --members 2 --timeout 5m
