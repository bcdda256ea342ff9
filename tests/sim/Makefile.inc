# SPDX-License-Identifier: MIT
# Scenarios in the virtual network.
#
# Each file states its physics. `make sweep SEEDS=10000`: random faults by seed, at
# length. `make quorum-sweep`: the same for quorum writes and locks.

# These measure large clusters, and take as long as all others.
LARGE_SIM_TESTS = \
	tests/sim/test_borders \
	tests/sim/test_demers \
	tests/sim/test_idle \
	tests/sim/test_load \
	tests/sim/test_mass_death \
	tests/sim/test_memory \
	tests/sim/test_quorum_cost \
	tests/sim/test_reconcile \
	tests/sim/test_zones

# The longest starts first, so that it does not finish alone.
SMALL_SIM_TESTS = \
	tests/sim/test_sweep \
	tests/sim/test_apart \
	tests/sim/test_admin \
	tests/sim/test_bad_host \
	tests/sim/test_settled \
	tests/sim/test_bootstrap \
	tests/sim/test_changelog \
	tests/sim/test_clocks \
	tests/sim/test_cluster \
	tests/sim/test_contention \
	tests/sim/test_copies \
	tests/sim/test_crashes \
	tests/sim/test_deaf_host \
	tests/sim/test_doubling \
	tests/sim/test_handshake \
	tests/sim/test_heavy_loss \
	tests/sim/test_history \
	tests/sim/test_init_check \
	tests/sim/test_keys \
	tests/sim/test_large \
	tests/sim/test_leases \
	tests/sim/test_ledger \
	tests/sim/test_leave \
	tests/sim/test_long_delay \
	tests/sim/test_lossy_host \
	tests/sim/test_lost_peers \
	tests/sim/test_lost_quorum \
	tests/sim/test_half_broken \
	tests/sim/test_mass_join \
	tests/sim/test_mass_restart \
	tests/sim/test_old_returns \
	tests/sim/test_one_way \
	tests/sim/test_order \
	tests/sim/test_outcome_check \
	tests/sim/test_partial_mesh \
	tests/sim/test_replication \
	tests/sim/test_restart \
	tests/sim/test_restart_with_absent \
	tests/sim/test_rival_writers \
	tests/sim/test_baselines \
	tests/sim/test_scalecube \
	tests/sim/test_shock \
	tests/sim/test_silent_voters \
	tests/sim/test_sim_options \
	tests/sim/test_spread \
	tests/sim/test_stale_facts \
	tests/sim/test_stall \
	tests/sim/test_stalled_quorum \
	tests/sim/test_synced \
	tests/sim/test_voter_lists \
	tests/sim/test_voter_roles \
	tests/sim/test_voters \
	tests/sim/test_world

SIM_TESTS = $(LARGE_SIM_TESTS) $(SMALL_SIM_TESTS)
SIM_LIBS = tests/unit/libsupport.a $(rumor_sim_LDADD) $(CHECK_LIBS)

if HAVE_CHECK
check_PROGRAMS += $(SIM_TESTS)
TESTS += $(SIM_TESTS)

tests_sim_test_settled_LDADD = $(SIM_LIBS)
tests_sim_test_leases_LDADD = $(SIM_LIBS)
tests_sim_test_quorum_cost_LDADD = $(SIM_LIBS)
tests_sim_test_voters_LDADD = $(SIM_LIBS)
tests_sim_test_voter_lists_LDADD = $(SIM_LIBS)
tests_sim_test_half_broken_LDADD = $(SIM_LIBS)
tests_sim_test_rival_writers_LDADD = $(SIM_LIBS)
tests_sim_test_lost_quorum_LDADD = $(SIM_LIBS)
tests_sim_test_replication_LDADD = $(SIM_LIBS)
tests_sim_test_silent_voters_LDADD = $(SIM_LIBS)
tests_sim_test_voter_roles_LDADD = $(SIM_LIBS)
tests_sim_test_contention_LDADD = $(SIM_LIBS)
tests_sim_test_zones_LDADD = $(SIM_LIBS)
tests_sim_test_apart_LDADD = $(SIM_LIBS)
tests_sim_test_admin_LDADD = $(SIM_LIBS)
tests_sim_test_lossy_host_LDADD = $(SIM_LIBS)
tests_sim_test_bad_host_LDADD = $(SIM_LIBS)
tests_sim_test_borders_LDADD = $(SIM_LIBS)
tests_sim_test_changelog_LDADD = $(SIM_LIBS)
tests_sim_test_clocks_LDADD = $(SIM_LIBS)
tests_sim_test_cluster_LDADD = $(SIM_LIBS)
tests_sim_test_copies_LDADD = $(SIM_LIBS)
tests_sim_test_crashes_LDADD = $(SIM_LIBS)
tests_sim_test_deaf_host_LDADD = $(SIM_LIBS)
tests_sim_test_demers_LDADD = $(SIM_LIBS)
tests_sim_test_handshake_LDADD = $(SIM_LIBS)
tests_sim_test_idle_LDADD = $(SIM_LIBS)
tests_sim_test_heavy_loss_LDADD = $(SIM_LIBS)
tests_sim_test_doubling_LDADD = $(SIM_LIBS)
tests_sim_test_keys_LDADD = $(SIM_LIBS)
tests_sim_test_large_LDADD = $(SIM_LIBS)
tests_sim_test_ledger_LDADD = $(SIM_LIBS)
tests_sim_test_leave_LDADD = $(SIM_LIBS)
tests_sim_test_history_LDADD = $(SIM_LIBS)
tests_sim_test_init_check_LDADD = $(SIM_LIBS)
tests_sim_test_load_LDADD = $(SIM_LIBS)
tests_sim_test_long_delay_LDADD = $(SIM_LIBS)
tests_sim_test_lost_peers_LDADD = $(SIM_LIBS)
tests_sim_test_mass_death_LDADD = $(SIM_LIBS)
tests_sim_test_mass_join_LDADD = $(SIM_LIBS)
tests_sim_test_mass_restart_LDADD = $(SIM_LIBS)
tests_sim_test_memory_LDADD = $(SIM_LIBS)
tests_sim_test_old_returns_LDADD = $(SIM_LIBS)
tests_sim_test_one_way_LDADD = $(SIM_LIBS)
tests_sim_test_order_LDADD = $(SIM_LIBS)
tests_sim_test_outcome_check_LDADD = $(SIM_LIBS)
tests_sim_test_reconcile_LDADD = $(SIM_LIBS)
tests_sim_test_partial_mesh_LDADD = $(SIM_LIBS)
tests_sim_test_restart_LDADD = $(SIM_LIBS)
tests_sim_test_restart_with_absent_LDADD = $(SIM_LIBS)
tests_sim_test_baselines_LDADD = $(SIM_LIBS)
tests_sim_test_scalecube_LDADD = $(SIM_LIBS)
tests_sim_test_shock_LDADD = $(SIM_LIBS)
tests_sim_test_sim_options_LDADD = $(SIM_LIBS)
tests_sim_test_spread_LDADD = $(SIM_LIBS)
tests_sim_test_stale_facts_LDADD = $(SIM_LIBS)
tests_sim_test_stall_LDADD = $(SIM_LIBS)
tests_sim_test_stalled_quorum_LDADD = $(SIM_LIBS)
tests_sim_test_sweep_LDADD = $(SIM_LIBS)
tests_sim_test_bootstrap_LDADD = $(SIM_LIBS)
tests_sim_test_synced_LDADD = $(SIM_LIBS)
tests_sim_test_world_LDADD = $(SIM_LIBS)
endif HAVE_CHECK

SHELL_SIM_TESTS = tests/sim/summary.test tests/sim/traffic.test
TESTS += $(SHELL_SIM_TESTS)
EXTRA_DIST += $(SHELL_SIM_TESTS) tests/sim/README.md tests/sim/scene.h tests/sim/voting.h

SEEDS = 10000
sweep: rumor-sim$(EXEEXT)
	$(AM_V_at)./rumor-sim$(EXEEXT) sweep --seeds $(SEEDS)
quorum-sweep: rumor-sim$(EXEEXT)
	$(AM_V_at)./rumor-sim$(EXEEXT) quorum --seeds $(SEEDS)
.PHONY: sweep quorum-sweep
