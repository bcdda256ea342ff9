# SPDX-License-Identifier: MIT
# Three nodes on one machine. docs/containers.md says how to build the image and create the key.
# The nodes wait until you start the cluster, once: docker compose exec node1 rumor bootstrap

x-node: &node
  image: rumord
  pull_policy: never
  command:
    - --set=cluster.join=node1,node2,node3
    - --set=node.voter=permanent
    - --set=security.key_file=/run/secrets/key
    - --set=security.key_file_permissions=relaxed
  secrets: [key]
  read_only: true
  cap_drop: [ALL]
  restart: unless-stopped
  healthcheck:
    test: [CMD, rumor, wait, --synced, --timeout, 500ms]
    interval: 5s
    start_period: 1m

# Each volume needs a fixed host name: under another name, a node loses its vote.
services:
  node1:
    <<: *node
    hostname: node1
    volumes: ["node1:/var/lib/rumord", "node1-sockets:/run/rumord"]
  node2:
    <<: *node
    hostname: node2
    volumes: ["node2:/var/lib/rumord", "node2-sockets:/run/rumord"]
  node3:
    <<: *node
    hostname: node3
    volumes: ["node3:/var/lib/rumord", "node3-sockets:/run/rumord"]

volumes:
  node1:
  node2:
  node3:
  # An application's container reaches a node by mounting one of these at /run/rumord.
  # It needs the group 7119 (rumord-read) to read, or 7118 (rumord-write) to write.
  node1-sockets:
  node2-sockets:
  node3-sockets:

secrets:
  key:
    file: secrets/rumord.key
