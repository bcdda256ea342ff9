/* SPDX-License-Identifier: MIT */
#pragma once

#include "base/address.h"
#include "base/heap.h"
#include "base/now.h"
#include "base/prng.h"
#include "base/table.h"
#include "gossip/membership/health.h"
#include "gossip/membership/members.h"
#include "gossip/outbox.h"
#include "gossip/state/hlc.h"
#include "gossip/state/readiness.h"
#include "gossip/state/store.h"
#include "wire/message.h"
#include "wire/voters.h"

/*
 * Pings and their answers (SWIM §4.1 with Lifeguard §IV.A).
 *
 * In each period every node pings one member, and each member is pinged by one node:
 * see schedule.h.
 *
 * A member that does not answer within a few round trips is pinged again, and a few
 * others are asked to ping it too. When no answer has come by the end of the probe's
 * time, the probe has failed. A member that was asked to help and gets no answer says
 * so with a NACK: so the asker can tell a dead target from its own bad connection. A
 * node that was stopped or starved gives its probes more time.
 *
 * Probes of a distant member take longer (distance.h). A failed probe is remembered for
 * a while: a late response extends the next one, which measures the round trip (Karn's
 * algorithm). The response itself is no sample, since the member may have been paused.
 *
 * A member that was asked to help and sends no NACK either may be dead itself, so it is
 * pinged as well. When it answers only a retry, this node is what hears badly. So of
 * many members that die together each one that is found leads to others.
 *
 * When a failed probe has made a member suspect, more others are asked to ping it at
 * once, and each NACK confirms the suspicion.
 */

/* When a tick comes so long after it was due, this node did not run meanwhile. */
#define LATE_US (250 * MS_US)

/* The table in probe_rules.c describes each kind. */
enum probe_kind {
	PROBE_ROUND,
	PROBE_VERIFY,
	PROBE_SILENT,
	PROBE_DOUBT,
	PROBE_CHECK,
	PROBE_RELAY,
	PROBE_COMPARE,
	PROBE_CONTACT,
	PROBE_LEAVE,
	PROBE_MEASURE,
	PROBE_PATH,
	PROBE_SEED,
	PROBE_FIND,
	PROBE_DIRECT,
	PROBE_LOSS,
	PROBE_VOTER,
};

/* A member that was asked to ping the target as well. */
struct asked {
	uint64_t member;  /* short id */
	bool has_counted; /* it said that it heard nothing, or is pinged itself */
};

struct probe {
	struct timer timer;
	uint32_t number; /* of the first ping; its lowest bits tell the others apart */
	enum probe_kind kind;
	const struct probe_rules *rules; /* of that kind */
	bool indirect;          /* others were asked, or the ping was repeated */
	bool is_there;          /* PROBE_PATH: the member's own address has answered */
	bool is_brief;          /* see probes_ask() */
	bool is_reflected;      /* one of its pings came back */
	bool is_over;           /* it has failed, and only awaits a late response */
	bool is_past_handshake; /* the target had responded before it began */
	uint64_t target;        /* short id; 0 for any node at that address */
	struct address address;
	uint64_t stamp;            /* of the target's member record when it began */
	struct state_summary said; /* in each of its pings */
	uint64_t sent_us;
	uint64_t response_us; /* the response time of the target when it began */
	uint64_t end_us;      /* failed by then */
	struct asked *asked;  /* NULL when there is none */
	size_t asked_count;
	uint64_t asked_us;
	bool has_nack;   /* from one of them */
	uint64_t sender; /* see probes_challenge(); short id, or 0 */
	uint64_t relay;  /* PROBE_DIRECT: the short id of the possible relay, or 0 */
	size_t relayed_count; /* and the responses through it */
	struct address asker; /* PROBE_RELAY, as what follows */
	uint64_t asker_id;
	uint32_t asker_number;
	uint64_t nack_at_us; /* DEADLINE_NONE when it was sent */
};

/* A probe that nobody answered. */
struct probe_failure {
	enum probe_kind kind; /* any that is repeated */
	uint64_t target;
	struct address address;
	uint64_t sent_us;
	bool is_reflected;
	uint64_t relay; /* PROBE_DIRECT, as in the probe */
	size_t relayed_count;
	uint64_t stamp; /* PROBE_CHECK, as in the probe */
	uint64_t sender;
};

struct probes {
	const struct settings *settings;
	struct members *members;
	const struct store *store;
	const struct hlc *hlc;
	const struct readiness *readiness; /* set after probes_init(), */
	const struct list_id *voter_list;  /* and so is this */
	struct outbox *outbox;
	struct prng *prng;
	struct health health;

	struct table by_number;
	struct heap timers;
	uint64_t round_at_us;
	uint64_t guess_at_us;     /* when members may be asked that are only guessed to
				     relay */
	size_t silent_count;      /* probes of the kind PROBE_SILENT */
	uint64_t stalled_us;      /* when this node last noticed that it had not run */
	uint64_t likely_until_us; /* see mass_failure.h */
	uint64_t search_until_us;
	size_t live_count_before;     /* the search */
	struct probe_failure *failed; /* to be taken by probes_next_failed() */
	size_t failed_count;
	size_t failed_size;
};

/* An answer that came to a probe of this node. */
struct probe_answer {
	enum probe_kind kind;
	struct member *member;     /* NULL when forgotten meanwhile */
	struct address address;    /* that was pinged */
	struct state_summary said; /* in the ping */
	uint64_t sent_us;          /* for a NACK: when the probe began */
	uint64_t elapsed_us;       /* since it was first asked */
	bool reached;      /* false when another member could not reach it either */
	bool is_repeated;  /* it answers a retry, so a datagram was lost */
	bool is_elsewhere; /* its other address has answered, and not the one in use */
};

void probes_init(struct probes *probes, const struct settings *settings,
	struct members *members, const struct store *store, const struct hlc *hlc,
	struct outbox *outbox, struct prng *prng, uint64_t now_us);
void probes_fini(struct probes *probes);

/* The state of this node, as it is told to others. */
struct state_summary probes_summary(const struct probes *probes);

/* Returns whether the number of a ping shows that its sender has another voter list.
 * Half of the pings of such a member do. */
bool probes_show_other_list(const struct probes *probes, uint32_t number);

/* Pings a member outside the round. */
void probes_start(struct probes *probes, enum probe_kind kind,
	const struct member *member, uint64_t now_us);

/* Starts a PROBE_DOUBT or a PROBE_CHECK, unless the member has that or a PROBE_CHECK.
 * Returns whether it did. `sender` has accused the member, and may be this node. It may
 * be NULL for a PROBE_DOUBT, whose failure then leads to no stream. */
bool probes_challenge(struct probes *probes, enum probe_kind kind,
	struct member *member, const struct member *sender, uint64_t now_us);

/* Starts a PROBE_FIND, unless one has begun within `interval_us` or a path is being
 * tried. Returns whether it did. */
bool probes_find(struct probes *probes, const struct member *member,
	uint64_t interval_us, uint64_t now_us);

/* A request was sent to the member, which last responded at `responded_us`. Looks for
 * another path if several requests stay unanswered. */
void probes_on_request(struct probes *probes, const struct member *member,
	uint64_t responded_us, uint64_t now_us);

/* Starts a PROBE_DIRECT, unless one is running. `relay` may be NULL. */
void probes_try_direct(struct probes *probes, struct member *member,
	const struct member *relay, uint64_t now_us);

/* Pings an address, to learn whether some node is there. A brief probe pings only
 * twice: a node that has restarted drops the first ping, which is encrypted for its
 * last start. */
void probes_ask(struct probes *probes, const struct address *address, bool is_brief,
	uint64_t now_us);

/* Answers a ping along the path by which it came, from that member or somebody unknown
 * (NULL). */
void probes_answer(struct probes *probes, const struct route *back,
	const struct member *member, const struct message *ping, struct now now);

/* A PING_REQ came: pings the target for its sender. */
void probes_relay(struct probes *probes, const struct member *asker,
	const struct address *from, const struct message *request, uint64_t now_us);

/* An ACK came from that address, or through a relay if it is NULL, of the member with
 * that short id, 0 for nobody known. False when it answers nothing, or decides nothing
 * yet. */
bool probes_on_ack(struct probes *probes, uint64_t sender, const struct address *from,
	uint32_t number, struct now now, struct probe_answer *ret_answer);

/* A ping of this node came back to it. If it was a PROBE_SEED that nobody else answers,
 * its address is that of this node. */
void probes_on_reflected(struct probes *probes, uint32_t number);

/* A NACK or a RELAYED_ACK came from the member with that short id. False when it was
 * not asked, or says again that it heard nothing. */
bool probes_on_answer(struct probes *probes, uint64_t sender,
	const struct message *message, struct probe_answer *ret_answer);

/* Sends what is due and decides what has failed. Returns for how long this node did not
 * run, 0 when it was in time: by so much its probes are put off. */
uint64_t probes_tick(struct probes *probes, struct now now);

/* A probe that failed; false when there is no more. */
bool probes_next_failed(struct probes *probes, struct probe_failure *ret_failure);

uint64_t probes_deadline(const struct probes *probes);
