# SPDX-License-Identifier: MIT
libcore_la_LIBADD += $(SODIUM_LIBS) -lm
libcore_la_SOURCES += \
	%D%/changelog.c %D%/changelog.h %D%/compat.c %D%/compat.h \
	%D%/drop_counters.c %D%/drop_counters.h %D%/node.c %D%/node.h %D%/node_parts.h \
	%D%/outage.c %D%/outage.h %D%/outbox.c %D%/outbox.h %D%/outputs.c %D%/outputs.h \
	%D%/receive.c %D%/request.h %D%/request_members.c %D%/request_read.c %D%/request_status.c \
	%D%/request_write.c %D%/settings.h %D%/types.h \
	%D%/broadcast/arrivals.c %D%/broadcast/arrivals.h \
	%D%/broadcast/broadcast_member.h %D%/broadcast/congestion.c %D%/broadcast/congestion.h \
	%D%/broadcast/demand.c %D%/broadcast/demand.h \
	%D%/broadcast/lazy_push.c %D%/broadcast/lazy_push.h \
	%D%/broadcast/merge.c %D%/broadcast/merge.h %D%/broadcast/missing.c %D%/broadcast/missing.h \
	%D%/broadcast/mongering.c %D%/broadcast/mongering.h \
	%D%/broadcast/pacing.c %D%/broadcast/pacing.h \
	%D%/broadcast/plumtree.c %D%/broadcast/plumtree.h \
	%D%/broadcast/reach.c %D%/broadcast/reach.h %D%/broadcast/recent.c %D%/broadcast/recent.h \
	%D%/broadcast/send_queue.c %D%/broadcast/send_queue.h %D%/broadcast/source.h \
	%D%/broadcast/stripes.c %D%/broadcast/stripes.h \
	%D%/membership/borders.c %D%/membership/borders.h \
	%D%/membership/clock_skew.c %D%/membership/clock_skew.h \
	%D%/membership/crossings.c %D%/membership/crossings.h \
	%D%/membership/death_review.c %D%/membership/death_review.h \
	%D%/membership/distance.c %D%/membership/distance.h \
	%D%/membership/facts.c %D%/membership/facts.h %D%/membership/health.h \
	%D%/membership/hearsay.c %D%/membership/hearsay.h \
	%D%/membership/indirect.c %D%/membership/indirect.h \
	%D%/membership/loss.c %D%/membership/loss.h \
	%D%/membership/mass_failure.c %D%/membership/mass_failure.h \
	%D%/membership/mass_join.c %D%/membership/mass_join.h \
	%D%/membership/members.c %D%/membership/members.h \
	%D%/membership/overlay.c %D%/membership/overlay.h \
	%D%/membership/own_address.c %D%/membership/own_address.h \
	%D%/membership/probe.c %D%/membership/probe.h \
	%D%/membership/probe_rules.c %D%/membership/probe_rules.h \
	%D%/membership/probe_time.c %D%/membership/probe_time.h \
	%D%/membership/relays.c %D%/membership/relays.h \
	%D%/membership/remembered.c %D%/membership/remembered.h \
	%D%/membership/roster.c %D%/membership/roster.h \
	%D%/membership/routes.c %D%/membership/routes.h \
	%D%/membership/schedule.c %D%/membership/schedule.h \
	%D%/membership/self.c %D%/membership/self.h \
	%D%/membership/suspicion.c %D%/membership/suspicion.h \
	%D%/membership/zones.c %D%/membership/zones.h \
	%D%/settle/acceptor.c %D%/settle/acceptor.h %D%/settle/change.c %D%/settle/change.h \
	%D%/settle/freeze.c %D%/settle/freeze.h \
	%D%/settle/handover.c %D%/settle/host.h \
	%D%/settle/impairment.c %D%/settle/impairment.h \
	%D%/settle/key_queue.c %D%/settle/key_queue.h \
	%D%/settle/leader.c %D%/settle/leader.h \
	%D%/settle/leader_parts.h \
	%D%/settle/leases.c %D%/settle/leases.h %D%/settle/locks.c %D%/settle/locks.h \
	%D%/settle/lock_sync.c %D%/settle/lock_sync.h %D%/settle/override.c \
	%D%/settle/poll.c %D%/settle/poll.h %D%/settle/post.c %D%/settle/post.h \
	%D%/settle/promises.c %D%/settle/promises.h \
	%D%/settle/quorum.c %D%/settle/quorum.h \
	%D%/settle/quorum_view.c %D%/settle/selection.c %D%/settle/selection.h \
	%D%/settle/settling.c %D%/settle/settling.h %D%/settle/settling_parts.h \
	%D%/settle/stalls.c %D%/settle/stalls.h \
	%D%/settle/survey.c %D%/settle/survey.h %D%/settle/turn.c \
	%D%/settle/voters.c %D%/settle/voters.h \
	%D%/state/digest.c %D%/state/digest.h %D%/state/dirty.c %D%/state/dirty.h \
	%D%/state/disk_rows.c %D%/state/disk_rows.h %D%/state/hlc.c %D%/state/hlc.h \
	%D%/state/key.c %D%/state/key.h %D%/state/news.c %D%/state/news.h \
	%D%/state/own_writes.c %D%/state/own_writes.h %D%/state/owners.c %D%/state/owners.h \
	%D%/state/readiness.c %D%/state/readiness.h %D%/state/sketch.c %D%/state/sketch.h \
	%D%/state/sketch_decoder.c %D%/state/sketch_decoder.h %D%/state/store.c %D%/state/store.h \
	%D%/state/tombstones.c %D%/state/tombstones.h \
	%D%/sync/anti_entropy.c %D%/sync/anti_entropy.h \
	%D%/sync/busy_seed.c %D%/sync/busy_seed.h %D%/sync/calls.c %D%/sync/calls.h \
	%D%/sync/completion.c %D%/sync/completion.h \
	%D%/sync/datagram_sync.c %D%/sync/datagram_sync.h %D%/sync/exchange.c %D%/sync/exchange.h \
	%D%/sync/exchanges.c %D%/sync/exchanges.h %D%/sync/fetch.h \
	%D%/sync/fetches.c %D%/sync/fetches.h %D%/sync/first_sync.c %D%/sync/first_sync.h \
	%D%/sync/holders.c %D%/sync/holders.h %D%/sync/join.c %D%/sync/join.h \
	%D%/sync/patience.c %D%/sync/patience.h %D%/sync/peer.c %D%/sync/peer.h \
	%D%/sync/pull.c %D%/sync/pull.h %D%/sync/race.c %D%/sync/race.h \
	%D%/sync/seeds.c %D%/sync/seeds.h %D%/sync/sketch_ranges.c %D%/sync/sketch_ranges.h \
	%D%/sync/state_diff.c %D%/sync/state_diff.h %D%/sync/stream_sync.c %D%/sync/stream_sync.h \
	%D%/sync/tombstone_sync.c %D%/sync/tombstone_sync.h \
	%D%/sync/sync_member.h %D%/sync/transfer.c %D%/sync/transfer.h \
	%D%/sync/tunnel.c %D%/sync/tunnel.h %D%/sync/uploads.c %D%/sync/uploads.h
