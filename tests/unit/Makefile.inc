# SPDX-License-Identifier: MIT
# One program for each module, from tests/unit/test_<module>.c.
#
# To add one, name it in UNIT_TESTS and say below what it is made of and links.

UNIT_TESTS = \
	tests/unit/test_access \
	tests/unit/test_audit \
	tests/unit/test_address \
	tests/unit/test_own_writes \
	tests/unit/test_send_queue \
	tests/unit/test_base64 \
	tests/unit/test_plumtree \
	tests/unit/test_plumtree_tree \
	tests/unit/test_plumtree_zones \
	tests/unit/test_lazy_push \
	tests/unit/test_budget \
	tests/unit/test_buffer \
	tests/unit/test_bytes \
	tests/unit/test_text \
	tests/unit/test_calls \
	tests/unit/test_cgroup \
	tests/unit/test_child \
	tests/unit/test_cli \
	tests/unit/test_cli_cluster \
	tests/unit/test_cli_compat \
	tests/unit/test_cli_dump \
	tests/unit/test_cli_events \
	tests/unit/test_cli_keys \
	tests/unit/test_cli_lock \
	tests/unit/test_cli_sealed \
	tests/unit/test_cli_watch \
	tests/unit/test_client \
	tests/unit/test_client_calls \
	tests/unit/test_client_keys \
	tests/unit/test_client_lost_state \
	tests/unit/test_client_restart \
	tests/unit/test_client_watch \
	tests/unit/test_hlc \
	tests/unit/test_clock_row \
	tests/unit/test_stream_sync \
	tests/unit/test_stream_sync_hostile \
	tests/unit/test_stream_sync_lists \
	tests/unit/test_stream_sync_model \
	tests/unit/test_conf \
	tests/unit/test_conf_compat \
	tests/unit/test_conf_files \
	tests/unit/test_accept_rule \
	tests/unit/test_conf_text \
	tests/unit/test_invitation \
	tests/unit/test_invitation_text \
	tests/unit/test_join \
	tests/unit/test_join_dead \
	tests/unit/test_join_restored \
	tests/unit/test_join_strangers \
	tests/unit/test_control \
	tests/unit/test_control_batch \
	tests/unit/test_control_compat \
	tests/unit/test_control_compat_facts \
	tests/unit/test_control_diff \
	tests/unit/test_control_ephemeral \
	tests/unit/test_control_flow \
	tests/unit/test_control_invitation \
	tests/unit/test_control_keys \
	tests/unit/test_control_kv \
	tests/unit/test_control_line \
	tests/unit/test_control_node \
	tests/unit/test_control_requests \
	tests/unit/test_control_settle \
	tests/unit/test_control_wait \
	tests/unit/test_control_watch \
	tests/unit/test_data_mix \
	tests/unit/test_data_model \
	tests/unit/test_data_rules \
	tests/unit/test_sketch_decoder \
	tests/unit/test_recent \
	tests/unit/test_sealed_stream \
	tests/unit/test_sealer \
	tests/unit/test_seats \
	tests/unit/test_datagram_sync \
	tests/unit/test_datagram_sync_limits \
	tests/unit/test_digest \
	tests/unit/test_distance \
	tests/unit/test_durable \
	tests/unit/test_edit_distance \
	tests/unit/test_endpoint \
	tests/unit/test_ephemeral \
	tests/unit/test_settling \
	tests/unit/test_promises \
	tests/unit/test_err \
	tests/unit/test_escape \
	tests/unit/test_estimate \
	tests/unit/test_event_queue \
	tests/unit/test_exchange \
	tests/unit/test_exchanges \
	tests/unit/test_facts \
	tests/unit/test_feature_levels \
	tests/unit/test_fetches \
	tests/unit/test_file_writer \
	tests/unit/test_folder \
	tests/unit/test_golden \
	tests/unit/test_hash \
	tests/unit/test_header \
	tests/unit/test_health \
	tests/unit/test_heap \
	tests/unit/test_host_addresses \
	tests/unit/test_host_port \
	tests/unit/test_hostile \
	tests/unit/test_import \
	tests/unit/test_invented \
	tests/unit/test_patience \
	tests/unit/test_shares \
	tests/unit/test_merge \
	tests/unit/test_dirty \
	tests/unit/test_disk_rows \
	tests/unit/test_disk_rows_restored \
	tests/unit/test_key \
	tests/unit/test_key_file \
	tests/unit/test_keys_check \
	tests/unit/test_key_forgotten \
	tests/unit/test_key_grace \
	tests/unit/test_key_history \
	tests/unit/test_key_sorter \
	tests/unit/test_keyring \
	tests/unit/test_leave \
	tests/unit/test_load_parser \
	tests/unit/test_log \
	tests/unit/test_mem \
	tests/unit/test_member_info \
	tests/unit/test_members \
	tests/unit/test_message \
	tests/unit/test_message_limits \
	tests/unit/test_metrics \
	tests/unit/test_missing \
	tests/unit/test_mongering \
	tests/unit/test_newcomers \
	tests/unit/test_node \
	tests/unit/test_outbox \
	tests/unit/test_outputs \
	tests/unit/test_overlay \
	tests/unit/test_borders \
	tests/unit/test_own_address \
	tests/unit/test_pacing \
	tests/unit/test_pack \
	tests/unit/test_packet \
	tests/unit/test_plain_peer \
	tests/unit/test_printable \
	tests/unit/test_prng \
	tests/unit/test_probe \
	tests/unit/test_probe_others \
	tests/unit/test_probe_relay \
	tests/unit/test_record \
	tests/unit/test_refused \
	tests/unit/test_anti_entropy \
	tests/unit/test_anti_entropy_around \
	tests/unit/test_anti_entropy_steps \
	tests/unit/test_reply \
	tests/unit/test_request \
	tests/unit/test_reach \
	tests/unit/test_request_diff \
	tests/unit/test_resolver \
	tests/unit/test_roster \
	tests/unit/test_roster_copies \
	tests/unit/test_roster_room \
	tests/unit/test_roster_suspects \
	tests/unit/test_peers_file \
	tests/unit/test_remembered \
	tests/unit/test_routes \
	tests/unit/test_service \
	tests/unit/test_sketch \
	tests/unit/test_clock_skew \
	tests/unit/test_sockaddr \
	tests/unit/test_socket_file \
	tests/unit/test_storage \
	tests/unit/test_storage_damage \
	tests/unit/test_storage_faults \
	tests/unit/test_storage_kill \
	tests/unit/test_storage_power \
	tests/unit/test_store \
	tests/unit/test_store_lifetimes \
	tests/unit/test_store_model \
	tests/unit/test_strangers \
	tests/unit/test_stream_limit \
	tests/unit/test_stripes \
	tests/unit/test_state_diff \
	tests/unit/test_salvage \
	tests/unit/test_schedule \
	tests/unit/test_suspicion \
	tests/unit/test_synced \
	tests/unit/test_taken_over \
	tests/unit/test_table \
	tests/unit/test_thread \
	tests/unit/test_tcp \
	tests/unit/test_tcp_stream \
	tests/unit/test_timestamp \
	tests/unit/test_tombstones \
	tests/unit/test_touch \
	tests/unit/test_transfer \
	tests/unit/test_tree \
	tests/unit/test_turns \
	tests/unit/test_udp \
	tests/unit/test_units \
	tests/unit/test_verdict \
	tests/unit/test_web_hosts \
	tests/unit/test_web_pages \
	tests/unit/test_web_request \
	tests/unit/test_words

UNIT_BASE_LIBS = tests/unit/librun.la libos.la libbase.la $(CHECK_LIBS)
UNIT_CORE_LIBS = tests/unit/librun.la libconf.la libcore.la $(CHECK_LIBS)
CODEC = tests/unit/codec.c tests/unit/codec.h
GOLDEN = tests/unit/golden.c tests/unit/golden.h
GOLDEN_MESSAGES = tests/unit/golden_messages.c tests/unit/golden_messages.h $(GOLDEN)
SAMPLE = tests/unit/sample.c tests/unit/sample.h
VIEW = tests/unit/view.c tests/unit/view.h $(SAMPLE)
SENT = tests/unit/sent.c tests/unit/sent.h
BENCH = tests/unit/bench.c tests/unit/bench.h $(SAMPLE) $(SENT)
BROADCAST_BENCH = tests/unit/plumtree_bench.c tests/unit/plumtree_bench.h $(BENCH)
PAIR = tests/unit/pair.c tests/unit/pair.h $(BENCH)
EXCHANGE_BENCH = tests/unit/exchange_bench.c tests/unit/exchange_bench.h $(BENCH)
STREAM_BENCH = tests/unit/stream_bench.c tests/unit/stream_bench.h $(BENCH)
PROBE_BENCH = tests/unit/probe_bench.c tests/unit/probe_bench.h $(BENCH)
REPAIR_BENCH = tests/unit/anti_entropy_bench.c tests/unit/anti_entropy_bench.h $(BENCH)
ROSTER_BENCH = tests/unit/roster_bench.c tests/unit/roster_bench.h $(BENCH)
STORE_BENCH = tests/unit/store_bench.c tests/unit/store_bench.h $(SAMPLE)
KEEP_BENCH = tests/unit/disk_rows_bench.c tests/unit/disk_rows_bench.h \
	tests/unit/rows.c tests/unit/rows.h $(STORE_BENCH)
LAN = tests/unit/lan.c tests/unit/lan.h
FIVE = tests/unit/five.c tests/unit/five.h
VICTIM = tests/unit/victim.c tests/unit/victim.h $(SAMPLE) $(SENT)
CONF_FIXTURE = tests/unit/conf_fixture.c tests/unit/conf_fixture.h
UNIT_NET_LIBS = tests/unit/librun.la libnet.la libseal.la libos.la libcore.la libbase.la $(LIBEVENT_LIBS) $(CHECK_LIBS)
UNIT_SEAL_LIBS = tests/unit/librun.la libseal.la libcore.la libbase.la $(CHECK_LIBS)
UNIT_NET_CFLAGS = $(AM_CFLAGS) $(LIBEVENT_CFLAGS)
LOOP = tests/unit/loop.c tests/unit/loop.h
TCP_SIDE = tests/unit/tcp_side.c tests/unit/tcp_side.h

UNIT_STORAGE_LIBS = tests/unit/librun.la libstorage.la libcore.la libbase.la $(LMDB_LIBS) $(CHECK_LIBS)
STORAGE_FOLDER = tests/unit/storage_bench.c tests/unit/storage_bench.h \
	tests/unit/rows.c tests/unit/rows.h

UNIT_CONTROL_LIBS = tests/unit/librun.la libcontrol.la libconf.la libcore.la libbase.la \
	$(LIBEVENT_LIBS) $(JANSSON_LIBS) $(CHECK_LIBS)
UNIT_CONTROL_CFLAGS = $(AM_CFLAGS) $(LIBEVENT_CFLAGS) $(JANSSON_CFLAGS)
UNIT_WEB_LIBS = tests/unit/librun.la libweb.la libbase.la \
	$(LIBEVENT_LIBS) $(EVHTTP_LIBS) $(JANSSON_LIBS) $(CHECK_LIBS)
CONTROL_WORLD = tests/unit/control_world.c tests/unit/control_world.h \
	tests/unit/one_world.c tests/unit/one_world.h

FAKE_DAEMON = tests/unit/fake_daemon.c tests/unit/fake_daemon.h
CLIENT_SIDE = tests/unit/client_side.c tests/unit/client_side.h $(FAKE_DAEMON)
TOLD = tests/unit/told.c tests/unit/told.h $(CLIENT_SIDE)
PROGRAM = tests/unit/program.c tests/unit/program.h $(FAKE_DAEMON)
UNIT_DAEMON_LIBS = tests/unit/librun.la libdaemon.la libcontrol.la libconf.la libnet.la libseal.la \
	libstorage.la libcore.la libbase.la $(CHECK_LIBS) $(LIBEVENT_LIBS) $(JANSSON_LIBS) $(LMDB_LIBS)
UNIT_DAEMON_CFLAGS = $(AM_CFLAGS) $(LIBEVENT_CFLAGS) $(JANSSON_CFLAGS)
UNIT_CLIENT_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)
UNIT_CLIENT_LIBS = tests/unit/librun.la libclient.la libbase.la $(JANSSON_LIBS) \
	$(CHECK_LIBS)
UNIT_CLI_LIBS = tests/unit/librun.la libcli.la libclient.la libbase.la $(JANSSON_LIBS) \
	$(CHECK_LIBS)

if HAVE_CHECK
AM_CPPFLAGS += $(CHECK_CFLAGS)

check_LTLIBRARIES = tests/unit/librun.la
tests_unit_librun_la_SOURCES = tests/unit/run.c tests/unit/run.h

check_PROGRAMS += $(UNIT_TESTS)
TESTS += $(UNIT_TESTS)

tests_unit_test_address_SOURCES = tests/unit/test_address.c
tests_unit_test_address_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_own_writes_SOURCES = tests/unit/test_own_writes.c $(BENCH)
tests_unit_test_own_writes_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_send_queue_SOURCES = tests/unit/test_send_queue.c
tests_unit_test_send_queue_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_base64_SOURCES = tests/unit/test_base64.c
tests_unit_test_base64_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_plumtree_SOURCES = tests/unit/test_plumtree.c $(BROADCAST_BENCH)
tests_unit_test_plumtree_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_plumtree_tree_SOURCES = tests/unit/test_plumtree_tree.c $(BROADCAST_BENCH)
tests_unit_test_plumtree_tree_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_plumtree_zones_SOURCES = tests/unit/test_plumtree_zones.c \
	$(BROADCAST_BENCH)
tests_unit_test_plumtree_zones_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_lazy_push_SOURCES = tests/unit/test_lazy_push.c $(BROADCAST_BENCH)
tests_unit_test_lazy_push_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_budget_SOURCES = tests/unit/test_budget.c
tests_unit_test_budget_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_buffer_SOURCES = tests/unit/test_buffer.c
tests_unit_test_buffer_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_text_SOURCES = tests/unit/test_text.c
tests_unit_test_text_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_bytes_SOURCES = tests/unit/test_bytes.c
tests_unit_test_bytes_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_cgroup_SOURCES = tests/unit/test_cgroup.c
tests_unit_test_cgroup_LDADD = tests/unit/librun.la libdaemon.la libos.la libbase.la $(CHECK_LIBS)
tests_unit_test_cgroup_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=open,--wrap=open64
tests_unit_test_child_SOURCES = tests/unit/test_child.c
tests_unit_test_child_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_SOURCES = tests/unit/test_cli.c $(PROGRAM)
tests_unit_test_cli_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_compat_SOURCES = tests/unit/test_cli_compat.c $(PROGRAM)
tests_unit_test_cli_compat_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_compat_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_cluster_SOURCES = tests/unit/test_cli_cluster.c $(PROGRAM)
tests_unit_test_cli_cluster_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_cluster_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_dump_SOURCES = tests/unit/test_cli_dump.c $(PROGRAM)
tests_unit_test_cli_dump_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_dump_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_key_sorter_SOURCES = tests/unit/test_key_sorter.c
tests_unit_test_key_sorter_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_key_sorter_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_load_parser_SOURCES = tests/unit/test_load_parser.c
tests_unit_test_load_parser_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_load_parser_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_events_SOURCES = tests/unit/test_cli_events.c $(PROGRAM)
tests_unit_test_cli_events_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_events_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_keys_SOURCES = tests/unit/test_cli_keys.c $(PROGRAM)
tests_unit_test_cli_keys_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_keys_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_lock_SOURCES = tests/unit/test_cli_lock.c $(PROGRAM)
tests_unit_test_cli_lock_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_lock_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_sealed_SOURCES = tests/unit/test_cli_sealed.c $(PROGRAM)
tests_unit_test_cli_sealed_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_sealed_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_cli_watch_SOURCES = tests/unit/test_cli_watch.c $(PROGRAM)
tests_unit_test_cli_watch_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_cli_watch_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_client_SOURCES = tests/unit/test_client.c $(CLIENT_SIDE)
tests_unit_test_client_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_client_LDADD = $(UNIT_CLIENT_LIBS)
tests_unit_test_client_calls_SOURCES = tests/unit/test_client_calls.c $(CLIENT_SIDE)
tests_unit_test_client_calls_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_client_calls_LDADD = $(UNIT_CLIENT_LIBS)
tests_unit_test_client_keys_SOURCES = tests/unit/test_client_keys.c $(CLIENT_SIDE)
tests_unit_test_client_keys_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_client_keys_LDADD = $(UNIT_CLIENT_LIBS)
tests_unit_test_client_lost_state_SOURCES = tests/unit/test_client_lost_state.c $(TOLD)
tests_unit_test_client_lost_state_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_client_lost_state_LDADD = $(UNIT_CLIENT_LIBS)
tests_unit_test_client_restart_SOURCES = tests/unit/test_client_restart.c $(TOLD)
tests_unit_test_client_restart_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_client_restart_LDADD = $(UNIT_CLIENT_LIBS)
tests_unit_test_client_watch_SOURCES = tests/unit/test_client_watch.c $(TOLD)
tests_unit_test_client_watch_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_client_watch_LDADD = $(UNIT_CLIENT_LIBS)
tests_unit_test_calls_SOURCES = tests/unit/test_calls.c $(LAN) $(SAMPLE)
tests_unit_test_calls_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_hlc_SOURCES = tests/unit/test_hlc.c
tests_unit_test_hlc_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_clock_row_SOURCES = tests/unit/test_clock_row.c
tests_unit_test_clock_row_LDADD = tests/unit/librun.la libdaemon.la libcore.la libbase.la $(CHECK_LIBS)
tests_unit_test_stream_sync_SOURCES = tests/unit/test_stream_sync.c $(EXCHANGE_BENCH)
tests_unit_test_stream_sync_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_stream_sync_hostile_SOURCES = tests/unit/test_stream_sync_hostile.c $(EXCHANGE_BENCH)
tests_unit_test_stream_sync_hostile_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_stream_sync_lists_SOURCES = tests/unit/test_stream_sync_lists.c $(EXCHANGE_BENCH)
tests_unit_test_stream_sync_lists_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_stream_sync_model_SOURCES = tests/unit/test_stream_sync_model.c $(EXCHANGE_BENCH)
tests_unit_test_stream_sync_model_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_conf_compat_SOURCES = tests/unit/test_conf_compat.c $(CONF_FIXTURE)
tests_unit_test_conf_compat_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_conf_SOURCES = tests/unit/test_conf.c $(CONF_FIXTURE)
tests_unit_test_conf_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_conf_text_SOURCES = tests/unit/test_conf_text.c $(CONF_FIXTURE)
tests_unit_test_conf_text_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_conf_files_SOURCES = tests/unit/test_conf_files.c $(CONF_FIXTURE)
tests_unit_test_conf_files_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_join_SOURCES = tests/unit/test_join.c $(BENCH)
tests_unit_test_join_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_join_dead_SOURCES = tests/unit/test_join_dead.c $(BENCH)
tests_unit_test_join_dead_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_join_restored_SOURCES = tests/unit/test_join_restored.c $(BENCH)
tests_unit_test_join_restored_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_join_strangers_SOURCES = tests/unit/test_join_strangers.c $(BENCH)
tests_unit_test_join_strangers_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_control_SOURCES = tests/unit/test_control.c $(CONTROL_WORLD)
tests_unit_test_control_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_access_SOURCES = tests/unit/test_access.c $(CONTROL_WORLD)
tests_unit_test_access_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_access_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=getsockopt
tests_unit_test_access_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_audit_SOURCES = tests/unit/test_audit.c $(CONTROL_WORLD)
tests_unit_test_audit_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_audit_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_batch_SOURCES = tests/unit/test_control_batch.c $(CONTROL_WORLD)
tests_unit_test_control_batch_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_batch_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_diff_SOURCES = tests/unit/test_control_diff.c $(CONTROL_WORLD) $(SAMPLE)
tests_unit_test_control_diff_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_diff_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_ephemeral_SOURCES = tests/unit/test_control_ephemeral.c $(CONTROL_WORLD)
tests_unit_test_control_ephemeral_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_ephemeral_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_flow_SOURCES = tests/unit/test_control_flow.c $(CONTROL_WORLD)
tests_unit_test_control_flow_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_flow_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_invitation_SOURCES = tests/unit/test_control_invitation.c $(CONTROL_WORLD)
tests_unit_test_control_invitation_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_invitation_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_keys_SOURCES = tests/unit/test_control_keys.c $(CONTROL_WORLD) $(SAMPLE)
tests_unit_test_control_keys_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_keys_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_kv_SOURCES = tests/unit/test_control_kv.c $(CONTROL_WORLD)
tests_unit_test_control_kv_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_kv_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=node_status,--wrap=node_next_member
tests_unit_test_control_kv_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_compat_facts_SOURCES = tests/unit/test_control_compat_facts.c $(CONTROL_WORLD)
tests_unit_test_control_compat_facts_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_compat_facts_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_compat_SOURCES = tests/unit/test_control_compat.c $(CONTROL_WORLD) $(SAMPLE)
tests_unit_test_control_compat_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_compat_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_line_SOURCES = tests/unit/test_control_line.c $(CONTROL_WORLD)
tests_unit_test_control_line_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_line_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_node_SOURCES = tests/unit/test_control_node.c $(CONTROL_WORLD)
tests_unit_test_control_node_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_node_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_requests_SOURCES = tests/unit/test_control_requests.c $(CONTROL_WORLD)
tests_unit_test_control_requests_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_requests_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_settle_SOURCES = tests/unit/test_control_settle.c $(CONTROL_WORLD) $(SAMPLE)
tests_unit_test_control_settle_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_settle_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_wait_SOURCES = tests/unit/test_control_wait.c $(CONTROL_WORLD) $(SAMPLE)
tests_unit_test_control_wait_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_wait_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_control_watch_SOURCES = tests/unit/test_control_watch.c $(CONTROL_WORLD)
tests_unit_test_control_watch_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_control_watch_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_data_mix_SOURCES = tests/unit/test_data_mix.c $(LAN) $(SAMPLE)
tests_unit_test_data_mix_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_data_model_SOURCES = tests/unit/test_data_model.c $(LAN) $(SAMPLE)
tests_unit_test_data_model_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_data_rules_SOURCES = tests/unit/test_data_rules.c $(LAN) $(SAMPLE)
tests_unit_test_data_rules_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_sketch_decoder_SOURCES = tests/unit/test_sketch_decoder.c
tests_unit_test_sketch_decoder_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_recent_SOURCES = tests/unit/test_recent.c
tests_unit_test_recent_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_datagram_sync_SOURCES = tests/unit/test_datagram_sync.c $(PAIR)
tests_unit_test_datagram_sync_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_datagram_sync_limits_SOURCES = tests/unit/test_datagram_sync_limits.c $(PAIR)
tests_unit_test_datagram_sync_limits_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_digest_SOURCES = tests/unit/test_digest.c
tests_unit_test_digest_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_durable_SOURCES = tests/unit/test_durable.c $(CONTROL_WORLD) $(SAMPLE)
tests_unit_test_durable_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_durable_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_edit_distance_SOURCES = tests/unit/test_edit_distance.c
tests_unit_test_edit_distance_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_endpoint_SOURCES = tests/unit/test_endpoint.c
tests_unit_test_endpoint_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_settling_SOURCES = tests/unit/test_settling.c $(FIVE) $(LAN) $(SAMPLE)
tests_unit_test_settling_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_promises_SOURCES = tests/unit/test_promises.c $(FIVE) $(LAN) $(SAMPLE)
tests_unit_test_promises_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_ephemeral_SOURCES = tests/unit/test_ephemeral.c $(LAN) $(SAMPLE)
tests_unit_test_ephemeral_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_err_SOURCES = tests/unit/test_err.c
tests_unit_test_err_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_escape_SOURCES = tests/unit/test_escape.c
tests_unit_test_escape_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_estimate_SOURCES = tests/unit/test_estimate.c
tests_unit_test_estimate_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_exchange_SOURCES = tests/unit/test_exchange.c $(EXCHANGE_BENCH)
tests_unit_test_exchange_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_exchanges_SOURCES = tests/unit/test_exchanges.c $(STREAM_BENCH)
tests_unit_test_exchanges_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_facts_SOURCES = tests/unit/test_facts.c \
	tests/unit/rows.c tests/unit/rows.h $(BENCH)
tests_unit_test_facts_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_feature_levels_SOURCES = tests/unit/test_feature_levels.c $(CODEC) \
	$(GOLDEN_MESSAGES) $(ROSTER_BENCH)
tests_unit_test_feature_levels_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_fetches_SOURCES = tests/unit/test_fetches.c $(BENCH)
tests_unit_test_fetches_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_event_queue_SOURCES = tests/unit/test_event_queue.c
tests_unit_test_event_queue_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_event_queue_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_folder_SOURCES = tests/unit/test_folder.c
tests_unit_test_folder_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_folder_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_golden_SOURCES = tests/unit/test_golden.c $(CODEC) $(GOLDEN_MESSAGES)
tests_unit_test_golden_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_hash_SOURCES = tests/unit/test_hash.c
tests_unit_test_hash_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_header_SOURCES = tests/unit/test_header.c
tests_unit_test_header_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_health_SOURCES = tests/unit/test_health.c
tests_unit_test_health_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_heap_SOURCES = tests/unit/test_heap.c
tests_unit_test_heap_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_host_addresses_SOURCES = tests/unit/test_host_addresses.c
tests_unit_test_host_addresses_LDADD = $(UNIT_NET_LIBS)
tests_unit_test_host_port_SOURCES = tests/unit/test_host_port.c
tests_unit_test_host_port_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_hostile_SOURCES = tests/unit/test_hostile.c $(GOLDEN) $(VICTIM)
tests_unit_test_hostile_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_invented_SOURCES = tests/unit/test_invented.c $(LAN) $(SAMPLE)
tests_unit_test_invented_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_patience_SOURCES = tests/unit/test_patience.c
tests_unit_test_patience_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_shares_SOURCES = tests/unit/test_shares.c
tests_unit_test_shares_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_merge_SOURCES = tests/unit/test_merge.c $(BENCH)
tests_unit_test_merge_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_dirty_SOURCES = tests/unit/test_dirty.c
tests_unit_test_dirty_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_disk_rows_SOURCES = tests/unit/test_disk_rows.c $(KEEP_BENCH)
tests_unit_test_disk_rows_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_disk_rows_restored_SOURCES = tests/unit/test_disk_rows_restored.c $(KEEP_BENCH)
tests_unit_test_disk_rows_restored_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_accept_rule_SOURCES = tests/unit/test_accept_rule.c
tests_unit_test_accept_rule_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_accept_rule_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_invitation_text_SOURCES = tests/unit/test_invitation_text.c
tests_unit_test_invitation_text_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_invitation_SOURCES = tests/unit/test_invitation.c
tests_unit_test_invitation_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_invitation_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_file_writer_SOURCES = tests/unit/test_file_writer.c
tests_unit_test_file_writer_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_file_writer_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_keys_check_SOURCES = tests/unit/test_keys_check.c
tests_unit_test_keys_check_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_keys_check_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_key_file_SOURCES = tests/unit/test_key_file.c
tests_unit_test_key_file_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_key_file_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_key_forgotten_SOURCES = tests/unit/test_key_forgotten.c
tests_unit_test_key_forgotten_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_key_forgotten_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_key_grace_SOURCES = tests/unit/test_key_grace.c
tests_unit_test_key_grace_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_key_grace_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_key_history_SOURCES = tests/unit/test_key_history.c
tests_unit_test_key_history_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_key_history_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_key_SOURCES = tests/unit/test_key.c
tests_unit_test_key_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_leave_SOURCES = tests/unit/test_leave.c $(BENCH)
tests_unit_test_leave_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_import_SOURCES = tests/unit/test_import.c
tests_unit_test_import_LDADD = $(UNIT_STORAGE_LIBS)
tests_unit_test_log_SOURCES = tests/unit/test_log.c
tests_unit_test_log_LDADD = tests/unit/librun.la libdaemon.la libos.la libbase.la $(CHECK_LIBS)
tests_unit_test_mem_SOURCES = tests/unit/test_mem.c
tests_unit_test_mem_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_member_info_SOURCES = tests/unit/test_member_info.c $(CODEC)
tests_unit_test_member_info_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_members_SOURCES = tests/unit/test_members.c $(SAMPLE)
tests_unit_test_members_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_message_SOURCES = tests/unit/test_message.c $(CODEC)
tests_unit_test_message_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_message_limits_SOURCES = tests/unit/test_message_limits.c $(CODEC)
tests_unit_test_message_limits_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_metrics_SOURCES = tests/unit/test_metrics.c $(CONTROL_WORLD)
tests_unit_test_metrics_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_metrics_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_missing_SOURCES = tests/unit/test_missing.c $(SAMPLE)
tests_unit_test_missing_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_mongering_SOURCES = tests/unit/test_mongering.c
tests_unit_test_mongering_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_newcomers_SOURCES = tests/unit/test_newcomers.c $(STREAM_BENCH)
tests_unit_test_newcomers_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_node_SOURCES = tests/unit/test_node.c $(BENCH) $(LAN)
tests_unit_test_node_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_outbox_SOURCES = tests/unit/test_outbox.c $(SAMPLE) $(SENT)
tests_unit_test_outbox_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_outputs_SOURCES = tests/unit/test_outputs.c $(SAMPLE)
tests_unit_test_outputs_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_overlay_SOURCES = tests/unit/test_overlay.c $(VIEW)
tests_unit_test_overlay_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_borders_SOURCES = tests/unit/test_borders.c $(VIEW)
tests_unit_test_borders_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_pacing_SOURCES = tests/unit/test_pacing.c $(BENCH)
tests_unit_test_pacing_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_own_address_SOURCES = tests/unit/test_own_address.c $(SAMPLE)
tests_unit_test_own_address_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_packet_SOURCES = tests/unit/test_packet.c $(GOLDEN)
tests_unit_test_packet_LDADD = $(UNIT_SEAL_LIBS)
tests_unit_test_pack_SOURCES = tests/unit/test_pack.c
tests_unit_test_pack_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_plain_peer_SOURCES = tests/unit/test_plain_peer.c
tests_unit_test_plain_peer_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_printable_SOURCES = tests/unit/test_printable.c
tests_unit_test_printable_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_printable_LDADD = $(UNIT_CLIENT_LIBS)
tests_unit_test_prng_SOURCES = tests/unit/test_prng.c
tests_unit_test_prng_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_probe_SOURCES = tests/unit/test_probe.c $(PROBE_BENCH)
tests_unit_test_probe_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_probe_others_SOURCES = tests/unit/test_probe_others.c $(PROBE_BENCH)
tests_unit_test_probe_others_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_probe_relay_SOURCES = tests/unit/test_probe_relay.c $(PROBE_BENCH)
tests_unit_test_probe_relay_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_record_SOURCES = tests/unit/test_record.c $(CODEC)
tests_unit_test_record_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_refused_SOURCES = tests/unit/test_refused.c $(GOLDEN) $(VICTIM)
tests_unit_test_refused_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_anti_entropy_SOURCES = tests/unit/test_anti_entropy.c $(REPAIR_BENCH)
tests_unit_test_anti_entropy_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_anti_entropy_around_SOURCES = tests/unit/test_anti_entropy_around.c $(REPAIR_BENCH)
tests_unit_test_anti_entropy_around_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_anti_entropy_steps_SOURCES = tests/unit/test_anti_entropy_steps.c $(REPAIR_BENCH)
tests_unit_test_anti_entropy_steps_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_reply_SOURCES = tests/unit/test_reply.c
tests_unit_test_reply_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_reply_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_request_SOURCES = tests/unit/test_request.c $(BENCH)
tests_unit_test_request_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_reach_SOURCES = tests/unit/test_reach.c $(LAN) $(SAMPLE)
tests_unit_test_reach_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_request_diff_SOURCES = tests/unit/test_request_diff.c $(LAN) $(SAMPLE)
tests_unit_test_request_diff_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_resolver_SOURCES = tests/unit/test_resolver.c $(LOOP)
tests_unit_test_resolver_CFLAGS = $(UNIT_NET_CFLAGS)
tests_unit_test_resolver_LDADD = $(UNIT_NET_LIBS)
tests_unit_test_resolver_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=thread_start
tests_unit_test_roster_SOURCES = tests/unit/test_roster.c $(ROSTER_BENCH)
tests_unit_test_roster_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_roster_copies_SOURCES = tests/unit/test_roster_copies.c $(LAN) $(ROSTER_BENCH)
tests_unit_test_roster_copies_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_roster_room_SOURCES = tests/unit/test_roster_room.c $(LAN) $(SAMPLE)
tests_unit_test_roster_room_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_roster_suspects_SOURCES = tests/unit/test_roster_suspects.c $(LAN) $(ROSTER_BENCH)
tests_unit_test_roster_suspects_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_service_SOURCES = tests/unit/test_service.c
tests_unit_test_service_LDADD = tests/unit/librun.la libdaemon.la $(CHECK_LIBS)
tests_unit_test_sketch_SOURCES = tests/unit/test_sketch.c
tests_unit_test_sketch_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_peers_file_SOURCES = tests/unit/test_peers_file.c
tests_unit_test_peers_file_CFLAGS = $(UNIT_DAEMON_CFLAGS)
tests_unit_test_peers_file_LDADD = $(UNIT_DAEMON_LIBS)
tests_unit_test_remembered_SOURCES = tests/unit/test_remembered.c $(BENCH)
tests_unit_test_remembered_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_routes_SOURCES = tests/unit/test_routes.c $(BENCH)
tests_unit_test_routes_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_clock_skew_SOURCES = tests/unit/test_clock_skew.c
tests_unit_test_clock_skew_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_sockaddr_SOURCES = tests/unit/test_sockaddr.c $(LOOP)
tests_unit_test_sockaddr_CFLAGS = $(UNIT_NET_CFLAGS)
tests_unit_test_sockaddr_LDADD = $(UNIT_NET_LIBS)
tests_unit_test_sealed_stream_SOURCES = tests/unit/test_sealed_stream.c
tests_unit_test_sealed_stream_LDADD = $(UNIT_SEAL_LIBS)
tests_unit_test_keyring_SOURCES = tests/unit/test_keyring.c
tests_unit_test_keyring_LDADD = $(UNIT_SEAL_LIBS)
tests_unit_test_sealer_SOURCES = tests/unit/test_sealer.c
tests_unit_test_sealer_LDADD = $(UNIT_SEAL_LIBS)
tests_unit_test_seats_SOURCES = tests/unit/test_seats.c
tests_unit_test_seats_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_seats_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_socket_file_SOURCES = tests/unit/test_socket_file.c
tests_unit_test_socket_file_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_socket_file_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_storage_SOURCES = tests/unit/test_storage.c $(STORAGE_FOLDER)
tests_unit_test_storage_LDADD = $(UNIT_STORAGE_LIBS)
tests_unit_test_storage_damage_SOURCES = tests/unit/test_storage_damage.c $(STORAGE_FOLDER)
tests_unit_test_storage_damage_LDADD = $(UNIT_STORAGE_LIBS)
tests_unit_test_storage_faults_SOURCES = tests/unit/test_storage_faults.c $(STORAGE_FOLDER)
tests_unit_test_storage_faults_LDADD = $(UNIT_STORAGE_LIBS)
tests_unit_test_storage_kill_SOURCES = tests/unit/test_storage_kill.c $(STORAGE_FOLDER)
tests_unit_test_storage_kill_LDADD = $(UNIT_STORAGE_LIBS)
FAULTY_DISK = tests/unit/faulty_disk.c tests/unit/faulty_disk.h $(STORAGE_FOLDER)
FAULTY_DISK_FLAGS = $(AM_LDFLAGS) -Wl,--wrap=pread,--wrap=pread64 \
	-Wl,--wrap=pwrite,--wrap=pwrite64,--wrap=fsync,--wrap=fdatasync,--wrap=rename
tests_unit_test_storage_power_SOURCES = tests/unit/test_storage_power.c $(FAULTY_DISK)
tests_unit_test_storage_power_LDADD = $(UNIT_STORAGE_LIBS)
tests_unit_test_storage_power_LDFLAGS = $(FAULTY_DISK_FLAGS)
tests_unit_test_salvage_SOURCES = tests/unit/test_salvage.c $(FAULTY_DISK)
tests_unit_test_salvage_LDADD = $(UNIT_STORAGE_LIBS)
tests_unit_test_salvage_LDFLAGS = $(FAULTY_DISK_FLAGS)
tests_unit_test_store_SOURCES = tests/unit/test_store.c $(STORE_BENCH)
tests_unit_test_store_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_store_lifetimes_SOURCES = tests/unit/test_store_lifetimes.c $(STORE_BENCH)
tests_unit_test_store_lifetimes_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_store_model_SOURCES = tests/unit/test_store_model.c $(STORE_BENCH)
tests_unit_test_store_model_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_strangers_SOURCES = tests/unit/test_strangers.c $(LOOP) $(TCP_SIDE)
tests_unit_test_strangers_CFLAGS = $(UNIT_NET_CFLAGS)
tests_unit_test_strangers_LDADD = $(UNIT_NET_LIBS)
tests_unit_test_stream_limit_SOURCES = tests/unit/test_stream_limit.c $(BENCH)
tests_unit_test_stream_limit_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_stripes_SOURCES = tests/unit/test_stripes.c $(BENCH)
tests_unit_test_stripes_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_state_diff_SOURCES = tests/unit/test_state_diff.c $(STORE_BENCH)
tests_unit_test_state_diff_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_schedule_SOURCES = tests/unit/test_schedule.c $(SAMPLE)
tests_unit_test_schedule_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_distance_SOURCES = tests/unit/test_distance.c
tests_unit_test_distance_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_suspicion_SOURCES = tests/unit/test_suspicion.c
tests_unit_test_suspicion_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_synced_SOURCES = tests/unit/test_synced.c \
	tests/unit/rows.c tests/unit/rows.h $(LAN) $(SAMPLE)
tests_unit_test_synced_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_taken_over_SOURCES = tests/unit/test_taken_over.c $(LAN) $(SAMPLE)
tests_unit_test_taken_over_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_table_SOURCES = tests/unit/test_table.c
tests_unit_test_table_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_thread_SOURCES = tests/unit/test_thread.c
tests_unit_test_thread_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_tcp_SOURCES = tests/unit/test_tcp.c $(LOOP) $(TCP_SIDE)
tests_unit_test_tcp_CFLAGS = $(UNIT_NET_CFLAGS)
tests_unit_test_tcp_LDADD = $(UNIT_NET_LIBS)
tests_unit_test_tcp_stream_SOURCES = tests/unit/test_tcp_stream.c $(LOOP) $(TCP_SIDE)
tests_unit_test_tcp_stream_CFLAGS = $(UNIT_NET_CFLAGS)
tests_unit_test_tcp_stream_LDADD = $(UNIT_NET_LIBS)
tests_unit_test_timestamp_SOURCES = tests/unit/test_timestamp.c
tests_unit_test_timestamp_LDADD = $(UNIT_CLI_LIBS)
tests_unit_test_tombstones_SOURCES = tests/unit/test_tombstones.c
tests_unit_test_tombstones_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_touch_SOURCES = tests/unit/test_touch.c $(BENCH)
tests_unit_test_touch_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_transfer_SOURCES = tests/unit/test_transfer.c $(EXCHANGE_BENCH)
tests_unit_test_transfer_LDADD = $(UNIT_CORE_LIBS)
tests_unit_test_tree_SOURCES = tests/unit/test_tree.c
tests_unit_test_tree_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_turns_SOURCES = tests/unit/test_turns.c
tests_unit_test_turns_LDADD = tests/unit/librun.la libdaemon.la $(CHECK_LIBS)
tests_unit_test_udp_SOURCES = tests/unit/test_udp.c $(LOOP)
tests_unit_test_udp_CFLAGS = $(UNIT_NET_CFLAGS)
tests_unit_test_udp_LDADD = $(UNIT_NET_LIBS)
tests_unit_test_units_SOURCES = tests/unit/test_units.c
tests_unit_test_units_LDADD = $(UNIT_BASE_LIBS)
tests_unit_test_verdict_SOURCES = tests/unit/test_verdict.c
tests_unit_test_verdict_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_verdict_LDADD = $(UNIT_CONTROL_LIBS)
tests_unit_test_web_hosts_SOURCES = tests/unit/test_web_hosts.c
tests_unit_test_web_hosts_LDADD = $(UNIT_WEB_LIBS)
tests_unit_test_web_pages_SOURCES = tests/unit/test_web_pages.c $(LOOP)
tests_unit_test_web_pages_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_web_pages_LDADD = $(UNIT_WEB_LIBS)
tests_unit_test_web_request_SOURCES = tests/unit/test_web_request.c
tests_unit_test_web_request_CFLAGS = $(UNIT_CONTROL_CFLAGS)
tests_unit_test_web_request_LDADD = $(UNIT_WEB_LIBS)
tests_unit_test_words_SOURCES = tests/unit/test_words.c
tests_unit_test_words_CFLAGS = $(UNIT_CLIENT_CFLAGS)
tests_unit_test_words_LDADD = $(UNIT_CLI_LIBS)
endif HAVE_CHECK
