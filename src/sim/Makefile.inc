# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it.
noinst_LTLIBRARIES += libsim.la
libsim_la_LIBADD = libconf.la libcore.la -lm
libsim_la_SOURCES = \
	src/sim/admin.c src/sim/admin.h \
	src/sim/chaos.c src/sim/chaos.h \
	src/sim/cluster.c src/sim/cluster.h \
	src/sim/compat.c src/sim/compat.h \
	src/sim/compat_panel.c src/sim/compat_panel.h \
	src/sim/compat_plot.c src/sim/compat_plot.h \
	src/sim/compat_rivals.c src/sim/compat_rivals.h \
	src/sim/death_check.c src/sim/death_check.h \
	src/sim/disk.c src/sim/disk.h \
	src/sim/history.c src/sim/history.h \
	src/sim/history_check.c \
	src/sim/history_parts.h \
	src/sim/init_check.c src/sim/init_check.h \
	src/sim/ledger.c src/sim/ledger.h \
	src/sim/link.c src/sim/link.h \
	src/sim/memory.c src/sim/memory.h \
	src/sim/network.c src/sim/network.h \
	src/sim/options.c src/sim/options.h \
	src/sim/recording.c src/sim/recording.h \
	src/sim/rescue.c src/sim/rescue.h \
	src/sim/run_broadcast.c \
	src/sim/run_cluster.c \
	src/sim/run_failure.c \
	src/sim/run_load.c \
	src/sim/run_reconcile.c \
	src/sim/run_shock.c \
	src/sim/sample.c src/sim/sample.h \
	src/sim/scenario.c src/sim/scenario.h \
	src/sim/spread.c src/sim/spread.h \
	src/sim/streams.c src/sim/streams.h \
	src/sim/sweep.c src/sim/sweep.h \
	src/sim/traffic.c src/sim/traffic.h \
	src/sim/workload.c src/sim/workload.h \
	src/sim/world.c src/sim/world.h

bin_PROGRAMS += rumor-sim
rumor_sim_SOURCES = src/sim/main.c
rumor_sim_LDADD = libsim.la libcore.la libbase.la
