/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/buffer.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/heap.h"
#include "base/now.h"
#include "base/table.h"
#include "gossip/node.h"
#include "gossip/request.h"
#include "gossip/settings.h"
#include "seal/drop.h"
#include "sim/world/disk.h"
#include "sim/world/network.h"
#include "sim/world/recording.h"

/*
 * Hosts on a virtual network, each running the same protocol code as the daemon. Runs
 * in virtual time, in one thread, and repeats exactly for the same seed and the same
 * calls.
 *
 * Hosts are known by index in the order of world_add(). Whoever tests or watches a
 * world reads its fields; those that say so may also be changed at any time.
 */
struct world {
	struct network network; /* with the time since the start of the world */
	struct paths paths;     /* may be changed: holds for what is sent from then on,
				   and a cut also for what is on its way */
	struct settings settings; /* may be changed: of hosts added from then on, which
				     are told to join the first `seed_count` hosts */
	struct host **hosts;
	size_t count;
	bool records;         /* may be changed: whether host_remember() works for hosts
				 started from then on */
	bool has_fixed_seeds; /* may be changed: seeds are the first addresses of their
				 hosts, not names that follow a host that moves */
	uint64_t flush_us;    /* may be changed: how long a disk takes to flush */
	bool is_unattended;   /* may be set before hosts are added; see world_add() */
	bool is_encrypted;    /* may be set before hosts are added; see sealing.h */
	bool rotates;         /* likewise, if it is encrypted; see host_keys.h */
	struct keyring *keyring; /* of all hosts, or their first one */
	struct observer *observers;
};

enum sight {
	SIGHT_SENT,      /* a host sends a datagram, which may get lost */
	SIGHT_RECEIVED,  /* a host has received a datagram */
	SIGHT_SAID,      /* a host sends bytes on a stream */
	SIGHT_HEARD,     /* a host has received bytes of a stream */
	SIGHT_BEGUN,     /* a host begins to handle an input */
	SIGHT_ENDED,     /* a host has handled an input */
	SIGHT_CONTACT,   /* a host is about to send a datagram that needs a handshake */
	SIGHT_HANDSHAKE, /* a host sends a control packet of its sealer */
};

struct host;

/* Watches a world without changing it. Each call may be NULL. */
struct observer {
	/* `peer` is the host at the other end of what is sent or received; NULL when
	 * none runs there, or there is no other end. */
	void (*seen)(struct observer *observer, const struct host *host,
		const struct host *peer, enum sight sight, struct bytes bytes);

	/* A node has something to tell its operator. */
	void (*noticed)(struct observer *observer, const struct host *host,
		const struct notice *notice);

	/* A node gives up a lock. */
	void (*lost)(
		struct observer *observer, const struct host *host, struct bytes key);

	/* The key file of a host is about to be replaced. */
	void (*saving)(struct observer *observer, const struct host *host,
		const struct keyring *next);

	/* The world's. Aligned for the structs that begin with an observer. */
	_Alignas(uint64_t) struct observer *next;
};

/* The wall clock at the start of a world: 2027-01-01 UTC. */
#define HOST_WALL_START_MS UINT64_C(1798761600000)

/*
 * The clocks of one host against the time of the world. Both run at its rate; the wall
 * clock is off by an offset on top and may be stepped. The monotonic one never goes
 * back.
 */
struct host_clock {
	double rate;       /* seconds of the host to one of the world */
	uint64_t base_us;  /* time of the world at which the rate was set */
	uint64_t mono_us;  /* and of the host */
	int64_t offset_ms; /* wall clock */
};

/* A machine with its memory, as a hypervisor saves it. */
struct snapshot {
	struct recording *recording; /* NULL for none; the host's own while that life
					goes on */
	size_t input_count;
	struct disk disk;
	struct disk_clocks clocks;
	uint64_t fingerprint;
};

struct host {
	struct world *world;
	size_t index; /* in the world */
	char name[16];
	char zone[16];     /* node.zone */
	struct node *node; /* NULL when down */
	struct settings settings;
	struct address address; /* may be changed for the next life */
	struct host_clock clock;
	uint64_t epoch; /* counts the lives that have ended */
	uint64_t boot;  /* random number of this boot of the machine */

	struct sealer *sealer;     /* NULL when down or not encrypted */
	const struct host *sender; /* of the packet that is being handled */
	struct seal_drops drops[SEAL_DROP_COUNT];
	uint64_t packet_number; /* the last one of the life that has the snapshot */
	struct host_keys *keys; /* NULL unless the world rotates */
	bool is_reloading;      /* it is down for that reason */
	uint64_t handed_number; /* of the last packet before the reload */
	struct buffer handed_sessions; /* and the sessions */

	/* faults, which may be changed */
	bool degraded;        /* so much that the others may take it for dead */
	unsigned side;        /* a packet passes only between hosts of the same side */
	bool blocks_streams;  /* no TCP connection can be opened to it or from it */
	bool cannot_flush;    /* its disk is full or hangs */
	uint64_t flush_us;    /* that its disk takes beyond the world's */
	size_t region;        /* see struct paths */
	double loss;          /* share of its datagrams, both ways, beside the path's */
	uint64_t bytes_per_s; /* that it can send, 0 for any number; what would wait for
				 longer than a second is dropped */

	uint64_t fault_us; /* when it last stopped, or went on after it had stood
			      still; 0 for never */

	/* what it keeps */
	struct disk disk;
	struct disk saved;           /* a backup */
	struct recording *recording; /* of this life; NULL unless the world records */
	struct snapshot snapshot;
	uint64_t peers_version; /* of the remembered peers on its disk */
	int64_t aged_ms; /* by how much the state was taken for too old at the last
			    start, because a clock was wrong; negative for too young */

	/* what is on its way */
	struct event *tick;    /* posted whenever the node wants one */
	struct table peers;    /* by own stream: struct stream_end */
	uint64_t link_free_us; /* when all that was sent has left */
	bool stalled;
	struct heap waiting; /* what came while it stood still, in this order */
	size_t waiting_datagrams;
};

/* All ways between hosts are as `path` until said otherwise. */
struct world *world_new(const struct path *path, uint64_t seed);
void world_free(struct world *world);

/* Adds a running host, named "n0", "n1" and so on. The first one is bootstrapped,
 * unless the world `is_unattended`. */
struct host *world_add(struct world *world);

/* Runs `rumor bootstrap` on a host, which may refuse. */
void host_bootstrap(struct host *host);

/* The index in a name that world_add() gave. */
size_t world_index(const char *name);

/* The address that others get when they resolve this host as a seed. */
struct address host_seed_address(const struct host *host);

/* The time by the clocks of that host. */
struct now host_now(const struct host *host);

/* The first time of the world, from now on, at which the host's monotonic clock has
 * reached `mono_us`. */
uint64_t host_when(const struct host *host, uint64_t mono_us);

/* The clocks to be kept on the disk of a running host. */
struct disk_clocks host_clocks(const struct host *host);

/* Writes the remembered peers of a running host to its disk. */
void host_save_peers(struct host *host);

/* Gives a node an input, at the time by its clocks, and records it. Returns what
 * input_give() does: ERR_OK, except for a row, a new stream, the bytes of one, a write,
 * a bootstrap or a forget that the node refuses. */
enum err host_give(struct host *host, struct input input);

/* Gives a node a request of a local program and handles the outputs. */
enum err host_ask(struct host *host, struct input input);

/* Tells the observer of what happens from now on; it must stay for as long. */
void world_observe(struct world *world, struct observer *observer);
void world_unobserve(struct world *world, struct observer *observer);

/* --- faults of hosts --- */

/* Makes a backup of what is committed on the disk of a host. */
void host_save(struct host *host);

/* Stops the process of a host. Everything is committed. */
void host_stop(struct host *host);

/* Reloads the daemon: it stops, and goes on from its disk with the same start after the
 * gap, in which its datagrams are lost. */
void host_reload(struct host *host, uint64_t gap_us);

/* Crashes a host. What was not committed is lost. */
void host_crash(struct host *host);

/* The disk of a host that is down becomes a copy of what is committed on another one,
 * id included, or for NULL an empty one, with which a new node starts. */
void host_replace_disk(struct host *host, struct disk *disk);

/* A host that is down loses its state and its id, but not its remembered peers. */
void host_lose_journal(struct host *host);

/* The node of a host that is down gets a new name and so a new id. */
void host_rename(struct host *host);

/* A host that is down starts again. Settings decide whether its node has kept more than
 * its identity. */
void host_restart(struct host *host);

/* Reboots the machine of a host that is down: its monotonic clock begins anew, and only
 * the wall clock tells how long it was off. */
void host_boot(struct host *host);

/* Takes a snapshot of a running host with its memory and its disk. */
void host_remember(struct host *host);

/* Puts a host back to its snapshot, with its clocks. */
void host_put_back(struct host *host);

/* Stops a process as SIGSTOP does. What arrives waits in its sockets, which hold so
 * many datagrams, and is handled at once when the process goes on. */
#define STALL_DATAGRAM_COUNT_MAX 256
void host_stall(struct host *host);
void host_resume(struct host *host);

static inline bool
host_is_running(const struct host *host)
{
	return host->node != NULL && !host->stalled;
}

/* Sets the wall clock to the right time plus an offset. */
void host_set_clock(struct host *host, int64_t offset_ms);

/* Makes both clocks run at that rate. */
void host_set_clock_rate(struct host *host, double rate);

/* --- time --- */

/* Lets time pass. */
void world_run(struct world *world, uint64_t span_us);
void world_run_to(struct world *world, uint64_t at_us);

/* Lets time pass until the condition holds; false when it does not within `span_us`. */
typedef bool (*world_condition)(const struct world *world, const void *context);
bool world_run_until(struct world *world, world_condition condition,
	const void *context, uint64_t span_us);

/* Asserts the invariants of every node. */
void world_check(const struct world *world);

/* Asserts that what each node keeps on disk is its state. */
void world_check_disks(const struct world *world);
