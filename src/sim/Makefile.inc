# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it.
noinst_LTLIBRARIES += libsim.la
libsim_la_LIBADD = libconf.la libcore.la -lm
libsim_la_SOURCES = \
	src/sim/checks/death_check.c src/sim/checks/death_check.h \
	src/sim/checks/history.c src/sim/checks/history.h \
	src/sim/checks/init_check.c src/sim/checks/init_check.h \
	src/sim/checks/ledger.c src/sim/checks/ledger.h \
	src/sim/checks/sample.c src/sim/checks/sample.h \
	src/sim/checks/workload.c src/sim/checks/workload.h \
	src/sim/runs/admin.c src/sim/runs/admin.h \
	src/sim/runs/chaos.c src/sim/runs/chaos.h \
	src/sim/runs/compat_plot.c src/sim/runs/compat_plot.h \
	src/sim/runs/compat_rivals.c src/sim/runs/compat_rivals.h \
	src/sim/runs/rescue.c src/sim/runs/rescue.h \
	src/sim/runs/run_broadcast.c \
	src/sim/runs/run_cluster.c \
	src/sim/runs/run_failure.c \
	src/sim/runs/run_load.c \
	src/sim/runs/run_reconcile.c \
	src/sim/runs/run_shock.c \
	src/sim/runs/scenario.c src/sim/runs/scenario.h \
	src/sim/runs/spread.c src/sim/runs/spread.h \
	src/sim/runs/sweep.c src/sim/runs/sweep.h \
	src/sim/setup/cluster.c src/sim/setup/cluster.h \
	src/sim/setup/compat.c src/sim/setup/compat.h \
	src/sim/setup/memory.c src/sim/setup/memory.h \
	src/sim/setup/options.c src/sim/setup/options.h \
	src/sim/world/disk.c src/sim/world/disk.h \
	src/sim/world/link.c src/sim/world/link.h \
	src/sim/world/network.c src/sim/world/network.h \
	src/sim/world/recording.c src/sim/world/recording.h \
	src/sim/world/traffic.c src/sim/world/traffic.h \
	src/sim/world/world.c src/sim/world/world.h

bin_PROGRAMS += rumor-sim
rumor_sim_SOURCES = src/sim/main.c
rumor_sim_LDADD = libsim.la libcore.la libbase.la
