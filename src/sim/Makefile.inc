# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it.
noinst_LTLIBRARIES += libsim.la
libsim_la_LIBADD = libconf.la librotation.la libcore.la libseal.la -lm
libsim_la_SOURCES = \
	%D%/checks/death_check.c %D%/checks/death_check.h %D%/checks/history.c %D%/checks/history.h \
	%D%/checks/fact_check.c %D%/checks/fact_check.h \
	%D%/checks/init_check.c %D%/checks/init_check.h %D%/checks/ledger.c %D%/checks/ledger.h \
	%D%/checks/key_check.c %D%/checks/key_check.h %D%/checks/lock_check.c %D%/checks/lock_check.h \
	%D%/checks/outcome_check.c %D%/checks/outcome_check.h \
	%D%/checks/register_check.c %D%/checks/register_check.h \
	%D%/checks/run_log.c %D%/checks/run_log.h %D%/checks/sample.c %D%/checks/sample.h \
	%D%/checks/rules.c %D%/checks/rules.h %D%/checks/view_check.c %D%/checks/view_check.h \
	%D%/checks/voter_check.c %D%/checks/voter_check.h \
	%D%/checks/workload.c %D%/checks/workload.h \
	%D%/runs/admin.c %D%/runs/admin.h %D%/runs/chaos.c %D%/runs/chaos.h \
	%D%/runs/bad_host.c %D%/runs/bad_host.h %D%/runs/baselines.c %D%/runs/baselines.h \
	%D%/runs/faults.c %D%/runs/faults.h \
	%D%/runs/half_broken.c %D%/runs/half_broken.h \
	%D%/runs/quorum_clients.c %D%/runs/quorum_clients.h \
	%D%/runs/quorum_faults.c %D%/runs/quorum_faults.h \
	%D%/runs/quorum_progress.c %D%/runs/quorum_progress.h \
	%D%/runs/quorum_run.c %D%/runs/quorum_run.h %D%/runs/rescue.c %D%/runs/rescue.h \
	%D%/runs/run_broadcast.c %D%/runs/run_cluster.c %D%/runs/run_failure.c %D%/runs/run_load.c \
	%D%/runs/run_keys.c \
	%D%/runs/run_reconcile.c %D%/runs/run_shock.c %D%/runs/scenario.c %D%/runs/scenario.h \
	%D%/runs/spread.c %D%/runs/spread.h %D%/runs/sweep.c %D%/runs/sweep.h \
	%D%/setup/cluster.c %D%/setup/cluster.h \
	%D%/setup/memory.c %D%/setup/memory.h %D%/setup/options.c %D%/setup/options.h \
	%D%/world/disk.c %D%/world/disk.h %D%/world/link.c %D%/world/link.h \
	%D%/world/host_keys.c %D%/world/host_keys.h \
	%D%/world/network.c %D%/world/network.h %D%/world/recording.c %D%/world/recording.h \
	%D%/world/null_cipher.c %D%/world/null_cipher.h \
	%D%/world/sealing.c %D%/world/sealing.h %D%/world/traffic.c %D%/world/traffic.h \
	%D%/world/world.c %D%/world/world.h

bin_PROGRAMS += rumor-sim
rumor_sim_SOURCES = src/sim/main.c
rumor_sim_LDADD = libsim.la libcore.la libbase.la
