# SPDX-License-Identifier: MIT
# One program for each module, in the directory that matches its place in src/. A test that
# needs only the code of rumord and the fixtures of libsupport.a is added by naming it here.

UNIT_TESTS = \
	%D%/base/test_address %D%/base/test_base64 %D%/base/test_budget %D%/base/test_buffer \
	%D%/base/test_bytes %D%/base/test_edit_distance %D%/base/test_endpoint %D%/base/test_err \
	%D%/base/test_hash %D%/base/test_heap %D%/base/test_host_port \
	%D%/base/test_mem %D%/base/test_pack \
	%D%/base/test_printable %D%/base/test_prng %D%/base/test_shares %D%/base/test_table \
	%D%/base/test_text %D%/base/test_timestamp %D%/base/test_tree %D%/base/test_units \
	%D%/format/test_invitation_text \
	%D%/os/test_cgroup %D%/os/test_file %D%/os/test_log %D%/os/test_option \
	%D%/os/test_service %D%/os/test_socket_file %D%/os/test_thread \
	%D%/wire/test_golden %D%/wire/test_header %D%/wire/test_member_info %D%/wire/test_message \
	%D%/wire/test_message_limits %D%/wire/test_record %D%/wire/test_voters \
	%D%/gossip/state/test_digest %D%/gossip/state/test_dirty %D%/gossip/state/test_disk_rows \
	%D%/gossip/state/test_disk_rows_restored %D%/gossip/state/test_estimate \
	%D%/gossip/state/test_hlc %D%/gossip/state/test_key %D%/gossip/state/test_own_writes \
	%D%/gossip/state/test_sketch %D%/gossip/state/test_sketch_decoder \
	%D%/gossip/state/test_store %D%/gossip/state/test_store_lifetimes \
	%D%/gossip/state/test_store_model %D%/gossip/state/test_tombstones \
	%D%/gossip/membership/test_borders %D%/gossip/membership/test_clock_skew \
	%D%/gossip/membership/test_distance %D%/gossip/membership/test_facts \
	%D%/gossip/membership/test_hearsay \
	%D%/gossip/membership/test_health %D%/gossip/membership/test_leave \
	%D%/gossip/membership/test_members %D%/gossip/membership/test_overlay \
	%D%/gossip/membership/test_own_address %D%/gossip/membership/test_probe \
	%D%/gossip/membership/test_probe_others %D%/gossip/membership/test_probe_relay \
	%D%/gossip/membership/test_remembered %D%/gossip/membership/test_roster \
	%D%/gossip/membership/test_roster_copies %D%/gossip/membership/test_roster_room \
	%D%/gossip/membership/test_roster_suspects %D%/gossip/membership/test_routes \
	%D%/gossip/membership/test_schedule %D%/gossip/membership/test_suspicion \
	%D%/gossip/broadcast/test_lazy_push %D%/gossip/broadcast/test_merge \
	%D%/gossip/broadcast/test_congestion \
	%D%/gossip/broadcast/test_missing %D%/gossip/broadcast/test_mongering \
	%D%/gossip/broadcast/test_pacing %D%/gossip/broadcast/test_plumtree \
	%D%/gossip/broadcast/test_plumtree_tree %D%/gossip/broadcast/test_plumtree_zones \
	%D%/gossip/broadcast/test_reach %D%/gossip/broadcast/test_recent \
	%D%/gossip/broadcast/test_send_queue %D%/gossip/broadcast/test_stripes \
	%D%/gossip/sync/test_anti_entropy %D%/gossip/sync/test_anti_entropy_around \
	%D%/gossip/sync/test_anti_entropy_steps %D%/gossip/sync/test_calls \
	%D%/gossip/sync/test_datagram_sync %D%/gossip/sync/test_datagram_sync_limits \
	%D%/gossip/sync/test_exchange %D%/gossip/sync/test_exchanges %D%/gossip/sync/test_fetches \
	%D%/gossip/sync/test_uploads %D%/gossip/sync/test_busy_seed \
	%D%/gossip/sync/test_join %D%/gossip/sync/test_join_dead \
	%D%/gossip/sync/test_join_restored %D%/gossip/sync/test_join_strangers \
	%D%/gossip/sync/test_newcomers %D%/gossip/sync/test_patience %D%/gossip/sync/test_race \
	%D%/gossip/sync/test_state_diff \
	%D%/gossip/sync/test_stream_limit %D%/gossip/sync/test_stream_sync \
	%D%/gossip/sync/test_stream_sync_hostile %D%/gossip/sync/test_stream_sync_lists \
	%D%/gossip/sync/test_stream_sync_model %D%/gossip/sync/test_synced \
	%D%/gossip/sync/test_pull %D%/gossip/sync/test_transfer %D%/gossip/sync/test_tunnel \
	%D%/gossip/settle/test_promises %D%/gossip/settle/test_settling \
	%D%/gossip/settle/test_acceptor %D%/gossip/settle/test_change \
	%D%/gossip/settle/test_change_copy %D%/gossip/settle/test_freeze \
	%D%/gossip/settle/test_leases %D%/gossip/settle/test_locks %D%/gossip/settle/test_proposer \
	%D%/gossip/settle/test_first_voter \
	%D%/gossip/settle/test_voter_upkeep \
	%D%/gossip/test_data_mix %D%/gossip/test_data_model %D%/gossip/test_data_rules \
	%D%/gossip/test_ephemeral %D%/gossip/test_feature_levels %D%/gossip/test_hostile \
	%D%/gossip/test_old_members \
	%D%/gossip/test_invented %D%/gossip/test_node %D%/gossip/test_outbox \
	%D%/gossip/test_outputs %D%/gossip/test_plain_peer %D%/gossip/test_refused \
	%D%/gossip/test_request %D%/gossip/test_request_diff %D%/gossip/test_taken_over \
	%D%/gossip/test_changelog %D%/gossip/test_touch \
	%D%/seal/test_keyring \
	%D%/seal/test_noise %D%/seal/test_sealed_stream %D%/seal/test_sealer \
	%D%/seal/test_session \
	%D%/rotation/test_key_forgotten %D%/rotation/test_key_grace \
	%D%/net/test_host_addresses %D%/net/test_resolver %D%/net/test_sockaddr \
	%D%/net/test_strangers %D%/net/test_tcp %D%/net/test_tcp_stream %D%/net/test_udp \
	%D%/storage/test_history %D%/storage/test_provenance \
	%D%/storage/test_journal_reader \
	%D%/storage/test_history_limits %D%/storage/test_storage_disks \
	%D%/storage/test_salvage %D%/storage/test_storage \
	%D%/storage/test_storage_damage %D%/storage/test_storage_faults \
	%D%/storage/test_storage_kill %D%/storage/test_storage_power \
	%D%/conf/test_conf %D%/conf/test_conf_files \
	%D%/conf/test_conf_text \
	%D%/control/test_access %D%/control/test_audit %D%/control/test_control \
	%D%/control/test_control_batch %D%/control/test_control_diff \
	%D%/control/test_control_ephemeral %D%/control/test_control_flow \
	%D%/control/test_control_idle \
	%D%/control/test_control_invitation %D%/control/test_control_keys \
	%D%/control/test_control_kv %D%/control/test_control_line %D%/control/test_control_node \
	%D%/control/test_control_quorum \
	%D%/control/test_control_requests %D%/control/test_control_settle \
	%D%/control/test_control_wait %D%/control/test_control_watch %D%/control/test_durable \
	%D%/control/test_metrics %D%/control/test_reply %D%/control/test_seats \
	%D%/control/test_verdict \
	%D%/daemon/test_accept_rule %D%/daemon/test_clock_row %D%/daemon/test_file_writer \
	%D%/daemon/test_drops %D%/daemon/test_invitation %D%/daemon/test_key_file \
	%D%/daemon/test_contact %D%/daemon/test_flush_order \
	%D%/daemon/test_key_history %D%/daemon/test_keys_check \
	%D%/daemon/test_peers_file %D%/daemon/test_quorum_log %D%/daemon/test_turns \
	%D%/daemon/test_persistence \
	%D%/client/test_client %D%/client/test_client_calls %D%/client/test_client_keys \
	%D%/client/test_client_async %D%/client/test_client_fork \
	%D%/client/test_view %D%/client/test_view_map \
	%D%/client/test_client_lost_state %D%/client/test_client_restart \
	%D%/client/test_client_lease %D%/client/test_client_lock %D%/client/test_client_watch \
	%D%/cli/test_child %D%/cli/test_cli %D%/cli/test_cli_cluster %D%/cli/test_cli_literal \
	%D%/cli/test_cli_dump %D%/cli/test_cli_events %D%/cli/test_cli_keys %D%/cli/test_cli_lock \
	%D%/cli/test_cli_failed_reads %D%/cli/test_cli_flush_order \
	%D%/cli/test_cli_sealed %D%/cli/test_cli_watch %D%/cli/test_escape \
	%D%/cli/test_event_queue %D%/cli/test_applier \
	%D%/cli/test_document %D%/cli/test_load_parser %D%/cli/test_words \
	%D%/release/test_release %D%/service/test_listing %D%/service/test_registry
if LMDB
UNIT_TESTS += %D%/storage/test_import
endif
if CONSUL
UNIT_TESTS += %D%/consul/test_consul_access %D%/consul/test_consul_catalog \
	%D%/consul/test_consul_mirror %D%/consul/test_consul_request
endif
if WEB
UNIT_TESTS += %D%/web/test_web_hosts %D%/web/test_web_pages %D%/web/test_web_releases \
	%D%/web/test_web_request
endif

if HAVE_CHECK
AM_CPPFLAGS += $(CHECK_CFLAGS) -I$(top_srcdir)/%D%/support
check_PROGRAMS += $(UNIT_TESTS)
TESTS += $(UNIT_TESTS)

UNIT_SEALERS = %D%/seal/sealers.c %D%/seal/sealers.h
%C%_seal_test_sealer_SOURCES = %D%/seal/test_sealer.c $(UNIT_SEALERS)

check_LIBRARIES = %D%/libsupport.a
%C%_libsupport_a_SOURCES = \
	%D%/support/bench.c %D%/support/bench.h %D%/support/codec.c %D%/support/codec.h \
	%D%/support/fake_daemon.c %D%/support/fake_daemon.h \
	%D%/support/golden.c %D%/support/golden.h \
	%D%/support/golden_messages.c %D%/support/golden_messages.h \
	%D%/support/http_status.c %D%/support/http_status.h \
	%D%/support/lan.c %D%/support/lan.h %D%/support/loop.c %D%/support/loop.h \
	%D%/support/marks.c \
	%D%/support/rows.c %D%/support/rows.h %D%/support/run.c %D%/support/run.h \
	%D%/support/sample.c %D%/support/sample.h %D%/support/sent.c %D%/support/sent.h \
	%D%/support/storage_bench.c %D%/support/storage_bench.h \
	%D%/client/told.c %D%/client/told.h %D%/conf/conf_fixture.c %D%/conf/conf_fixture.h \
	%D%/control/control_world.c %D%/control/control_world.h \
	%D%/control/one_world.c %D%/control/one_world.h %D%/gossip/victim.c %D%/gossip/victim.h \
	%D%/gossip/membership/view.c %D%/gossip/membership/view.h \
	%D%/gossip/settle/five.c %D%/gossip/settle/five.h \
	%D%/gossip/settle/lone.c %D%/gossip/settle/lone.h \
	%D%/gossip/state/disk_rows_bench.c %D%/gossip/state/disk_rows_bench.h \
	%D%/net/tcp_side.c %D%/net/tcp_side.h %D%/storage/faulty_disk.c %D%/storage/faulty_disk.h

# These fixtures define the same names, such as set_up(), so each test names the one it links.
EXTRA_%C%_libsupport_a_SOURCES = \
	%D%/support/flush_trace.c %D%/support/flush_trace.h \
	%D%/support/roster_bench.c %D%/support/roster_bench.h \
	%D%/support/store_bench.c %D%/support/store_bench.h %D%/cli/program.c %D%/cli/program.h \
	%D%/client/client_side.c %D%/client/client_side.h \
	%D%/gossip/broadcast/plumtree_bench.c %D%/gossip/broadcast/plumtree_bench.h \
	%D%/gossip/membership/probe_bench.c %D%/gossip/membership/probe_bench.h \
	%D%/gossip/sync/anti_entropy_bench.c %D%/gossip/sync/anti_entropy_bench.h \
	%D%/gossip/sync/exchange_bench.c %D%/gossip/sync/exchange_bench.h \
	%D%/gossip/sync/pair.c %D%/gossip/sync/pair.h \
	%D%/gossip/sync/stream_bench.c %D%/gossip/sync/stream_bench.h

# The default for every program that has no _LDADD.
LDADD = %D%/libsupport.a $(DAEMON_LIBS) $(CHECK_LIBS)

ANTI_ENTROPY_BENCH = %D%/gossip/sync/anti_entropy_bench.$(OBJEXT) $(LDADD)
EXCHANGE_BENCH = %D%/gossip/sync/exchange_bench.$(OBJEXT) $(LDADD)
PAIR = %D%/gossip/sync/pair.$(OBJEXT) $(LDADD)
STREAM_BENCH = %D%/gossip/sync/stream_bench.$(OBJEXT) $(LDADD)
PLUMTREE_BENCH = %D%/gossip/broadcast/plumtree_bench.$(OBJEXT) $(LDADD)
PROBE_BENCH = %D%/gossip/membership/probe_bench.$(OBJEXT) $(LDADD)
ROSTER_BENCH = %D%/support/roster_bench.$(OBJEXT) $(LDADD)
STORE_BENCH = %D%/support/store_bench.$(OBJEXT) $(LDADD)
UNIT_CLIENT = %D%/client/client_side.$(OBJEXT) %D%/libsupport.a libclient.la libbase.la \
	$(JANSSON_LIBS) $(CHECK_LIBS)
UNIT_CLI = %D%/libsupport.a $(rumor_LDADD) $(CHECK_LIBS)
UNIT_CLI_PROGRAM = %D%/cli/program.$(OBJEXT) $(UNIT_CLI)
UNIT_CONSUL = %D%/libsupport.a $(rumor_consul_LDADD) $(CHECK_LIBS)
UNIT_WEB = %D%/libsupport.a $(rumor_web_LDADD) $(CHECK_LIBS)

%C%_gossip_state_test_disk_rows_LDADD = $(STORE_BENCH)
%C%_gossip_state_test_disk_rows_restored_LDADD = $(STORE_BENCH)
%C%_gossip_state_test_store_LDADD = $(STORE_BENCH)
%C%_gossip_state_test_store_lifetimes_LDADD = $(STORE_BENCH)
%C%_gossip_state_test_store_model_LDADD = $(STORE_BENCH)
%C%_gossip_membership_test_probe_LDADD = $(PROBE_BENCH)
%C%_gossip_membership_test_probe_others_LDADD = $(PROBE_BENCH)
%C%_gossip_membership_test_probe_relay_LDADD = $(PROBE_BENCH)
%C%_gossip_membership_test_roster_LDADD = $(ROSTER_BENCH)
%C%_gossip_membership_test_roster_copies_LDADD = $(ROSTER_BENCH)
%C%_gossip_membership_test_hearsay_LDADD = $(ROSTER_BENCH)
%C%_gossip_membership_test_roster_suspects_LDADD = $(ROSTER_BENCH)
%C%_gossip_broadcast_test_lazy_push_LDADD = $(PLUMTREE_BENCH)
%C%_gossip_broadcast_test_plumtree_LDADD = $(PLUMTREE_BENCH)
%C%_gossip_broadcast_test_plumtree_tree_LDADD = $(PLUMTREE_BENCH)
%C%_gossip_broadcast_test_plumtree_zones_LDADD = $(PLUMTREE_BENCH)
%C%_gossip_sync_test_anti_entropy_LDADD = $(ANTI_ENTROPY_BENCH)
%C%_gossip_sync_test_anti_entropy_around_LDADD = $(ANTI_ENTROPY_BENCH)
%C%_gossip_sync_test_anti_entropy_steps_LDADD = $(ANTI_ENTROPY_BENCH)
%C%_gossip_sync_test_datagram_sync_LDADD = $(PAIR)
%C%_gossip_sync_test_datagram_sync_limits_LDADD = $(PAIR)
%C%_gossip_sync_test_exchange_LDADD = $(EXCHANGE_BENCH)
%C%_gossip_sync_test_exchanges_LDADD = $(STREAM_BENCH)
%C%_gossip_sync_test_newcomers_LDADD = $(STREAM_BENCH)
%C%_gossip_sync_test_race_LDADD = $(STREAM_BENCH)
%C%_gossip_sync_test_state_diff_LDADD = $(STORE_BENCH)
%C%_gossip_sync_test_stream_sync_LDADD = $(EXCHANGE_BENCH)
%C%_gossip_sync_test_stream_sync_hostile_LDADD = $(EXCHANGE_BENCH)
%C%_gossip_sync_test_stream_sync_lists_LDADD = $(EXCHANGE_BENCH)
%C%_gossip_sync_test_stream_sync_model_LDADD = $(EXCHANGE_BENCH)
%C%_gossip_sync_test_transfer_LDADD = $(EXCHANGE_BENCH)
%C%_gossip_sync_test_tunnel_LDADD = $(STREAM_BENCH)
%C%_gossip_test_feature_levels_LDADD = $(ROSTER_BENCH)
%C%_gossip_test_old_members_LDADD = $(STREAM_BENCH)
%C%_client_test_client_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_async_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_fork_LDADD = $(UNIT_CLIENT)
%C%_client_test_view_LDADD = $(UNIT_CLIENT)
%C%_client_test_view_map_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_calls_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_keys_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_lease_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_lock_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_lost_state_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_restart_LDADD = $(UNIT_CLIENT)
%C%_client_test_client_watch_LDADD = $(UNIT_CLIENT)
%C%_cli_test_child_LDADD = $(UNIT_CLI)
%C%_cli_test_cli_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_cluster_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_failed_reads_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_literal_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_dump_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_events_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_keys_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_lock_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_sealed_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_cli_watch_LDADD = $(UNIT_CLI_PROGRAM)
%C%_cli_test_escape_LDADD = $(UNIT_CLI)
%C%_cli_test_event_queue_LDADD = $(UNIT_CLI)
%C%_cli_test_applier_LDADD = $(UNIT_CLI)
%C%_cli_test_document_LDADD = $(UNIT_CLI)
%C%_cli_test_load_parser_LDADD = $(UNIT_CLI)
%C%_cli_test_words_LDADD = $(UNIT_CLI)
%C%_release_test_release_LDADD = $(UNIT_CLI_PROGRAM)
%C%_service_test_listing_LDADD = $(UNIT_CLI)
%C%_service_test_registry_LDADD = $(UNIT_CLI)
%C%_consul_test_consul_access_LDADD = $(UNIT_CONSUL)
%C%_consul_test_consul_catalog_LDADD = $(UNIT_CONSUL)
%C%_consul_test_consul_mirror_LDADD = $(UNIT_CONSUL)
%C%_consul_test_consul_request_LDADD = $(UNIT_CONSUL)
%C%_web_test_web_hosts_LDADD = $(UNIT_WEB)
%C%_web_test_web_pages_LDADD = $(UNIT_WEB)
%C%_web_test_web_releases_LDADD = $(UNIT_WEB)
%C%_web_test_web_request_LDADD = $(UNIT_WEB)

# Tests that intercept calls.
FAULTY_DISK = -Wl,--wrap=pread,--wrap=pread64,--wrap=pwrite,--wrap=pwrite64 \
	-Wl,--wrap=fsync,--wrap=fdatasync,--wrap=rename
FLUSH_TRACE = -Wl,--wrap=fsync,--wrap=fdatasync,--wrap=syncfs,--wrap=rename,--wrap=renameat
%C%_cli_test_cli_flush_order_LDADD = %D%/support/flush_trace.$(OBJEXT) $(UNIT_CLI)
%C%_cli_test_cli_flush_order_LDFLAGS = $(AM_LDFLAGS) $(FLUSH_TRACE)
%C%_daemon_test_flush_order_LDADD = %D%/support/flush_trace.$(OBJEXT) $(LDADD)
%C%_daemon_test_flush_order_LDFLAGS = $(AM_LDFLAGS) $(FLUSH_TRACE)
%C%_daemon_test_persistence_LDFLAGS = $(AM_LDFLAGS) \
	-Wl,--wrap=fdatasync,--wrap=control_node_turned,--wrap=control_wake
%C%_os_test_cgroup_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=open,--wrap=open64
%C%_os_test_file_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=fsync
%C%_net_test_resolver_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=thread_start
%C%_storage_test_salvage_LDFLAGS = $(AM_LDFLAGS) $(FAULTY_DISK)
%C%_storage_test_storage_disks_LDFLAGS = $(AM_LDFLAGS) \
	-Wl,--wrap=fallocate,--wrap=fallocate64,--wrap=journal_uncache
%C%_storage_test_storage_power_LDFLAGS = $(AM_LDFLAGS) $(FAULTY_DISK)
%C%_control_test_access_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=getsockopt,--wrap=__getsockopt64
%C%_control_test_control_idle_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=node_ask_around
%C%_control_test_control_kv_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=node_status,--wrap=node_next_member
%C%_daemon_test_quorum_log_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=log_message
endif HAVE_CHECK
