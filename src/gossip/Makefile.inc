# SPDX-License-Identifier: MIT
libcore_la_LIBADD += $(SODIUM_LIBS) -lm
libcore_la_SOURCES += \
	src/gossip/compat.c src/gossip/compat.h \
	src/gossip/drop_counters.c src/gossip/drop_counters.h \
	src/gossip/node.c src/gossip/node.h \
	src/gossip/node_parts.h \
	src/gossip/outbox.c src/gossip/outbox.h \
	src/gossip/outputs.c src/gossip/outputs.h \
	src/gossip/receive.c \
	src/gossip/request.c src/gossip/request.h \
	src/gossip/settings.h \
	src/gossip/types.h \
	src/gossip/state/own_writes.c src/gossip/state/own_writes.h \
	src/gossip/state/hlc.c src/gossip/state/hlc.h \
	src/gossip/state/sketch_decoder.c src/gossip/state/sketch_decoder.h \
	src/gossip/state/digest.c src/gossip/state/digest.h \
	src/gossip/state/dirty.c src/gossip/state/dirty.h \
	src/gossip/state/disk_rows.c src/gossip/state/disk_rows.h \
	src/gossip/state/key.c src/gossip/state/key.h \
	src/gossip/state/news.c src/gossip/state/news.h \
	src/gossip/state/owners.c src/gossip/state/owners.h \
	src/gossip/state/sketch.c src/gossip/state/sketch.h \
	src/gossip/state/store.c src/gossip/state/store.h \
	src/gossip/state/tombstones.c src/gossip/state/tombstones.h \
	src/gossip/membership/crossings.c src/gossip/membership/crossings.h \
	src/gossip/membership/distance.c src/gossip/membership/distance.h \
	src/gossip/membership/facts.c src/gossip/membership/facts.h \
	src/gossip/membership/health.h \
	src/gossip/membership/members.c src/gossip/membership/members.h \
	src/gossip/membership/overlay.c src/gossip/membership/overlay.h \
	src/gossip/membership/borders.c src/gossip/membership/borders.h \
	src/gossip/membership/own_address.c src/gossip/membership/own_address.h \
	src/gossip/membership/probe.c src/gossip/membership/probe.h \
	src/gossip/membership/remembered.c src/gossip/membership/remembered.h \
	src/gossip/membership/roster.c src/gossip/membership/roster.h \
	src/gossip/membership/routes.c src/gossip/membership/routes.h \
	src/gossip/membership/clock_skew.c src/gossip/membership/clock_skew.h \
	src/gossip/membership/schedule.c src/gossip/membership/schedule.h \
	src/gossip/membership/self.c src/gossip/membership/self.h \
	src/gossip/membership/suspicion.c src/gossip/membership/suspicion.h \
	src/gossip/membership/zones.c src/gossip/membership/zones.h \
	src/gossip/broadcast/broadcast_member.h \
	src/gossip/broadcast/demand.c src/gossip/broadcast/demand.h \
	src/gossip/broadcast/lazy_push.c src/gossip/broadcast/lazy_push.h \
	src/gossip/broadcast/send_queue.c src/gossip/broadcast/send_queue.h \
	src/gossip/broadcast/plumtree.c src/gossip/broadcast/plumtree.h \
	src/gossip/broadcast/reach.c src/gossip/broadcast/reach.h \
	src/gossip/broadcast/recent.c src/gossip/broadcast/recent.h \
	src/gossip/broadcast/merge.c src/gossip/broadcast/merge.h \
	src/gossip/broadcast/missing.c src/gossip/broadcast/missing.h \
	src/gossip/broadcast/mongering.c src/gossip/broadcast/mongering.h \
	src/gossip/broadcast/pacing.c src/gossip/broadcast/pacing.h \
	src/gossip/broadcast/source.h \
	src/gossip/broadcast/stripes.c src/gossip/broadcast/stripes.h \
	src/gossip/sync/calls.c src/gossip/sync/calls.h \
	src/gossip/sync/stream_sync.c src/gossip/sync/stream_sync.h \
	src/gossip/sync/join.c src/gossip/sync/join.h \
	src/gossip/sync/datagram_sync.c src/gossip/sync/datagram_sync.h \
	src/gossip/sync/exchange.c src/gossip/sync/exchange.h \
	src/gossip/sync/exchanges.c src/gossip/sync/exchanges.h \
	src/gossip/sync/fetch.h \
	src/gossip/sync/fetches.c src/gossip/sync/fetches.h \
	src/gossip/sync/sketch_ranges.c src/gossip/sync/sketch_ranges.h \
	src/gossip/sync/anti_entropy.c src/gossip/sync/anti_entropy.h \
	src/gossip/sync/peer.c src/gossip/sync/peer.h \
	src/gossip/sync/readiness.c src/gossip/sync/readiness.h \
	src/gossip/sync/seeds.c src/gossip/sync/seeds.h \
	src/gossip/sync/state_diff.c src/gossip/sync/state_diff.h \
	src/gossip/sync/sync_member.h \
	src/gossip/sync/transfer.c src/gossip/sync/transfer.h \
	src/gossip/settle/poll.c src/gossip/settle/poll.h \
	src/gossip/settle/promises.c src/gossip/settle/promises.h \
	src/gossip/settle/settling.c src/gossip/settle/settling.h
