# SPDX-License-Identifier: MIT
# Measurements for docs/performance.md: `make bench`. See bench/README.md.

# The simulations come last, since they alone do not need an idle machine.
BENCHMARKS = \
	bench/accuracy.test \
	bench/age.test \
	bench/consul.test \
	bench/fleet.test \
	bench/history.test \
	bench/hub.test \
	bench/idle-clients.test \
	bench/keys.test \
	bench/mirror.test \
	bench/quorum.test \
	bench/redis.test \
	bench/release.test \
	bench/replicas.test \
	bench/seal-cost.test \
	bench/serf.test \
	bench/render.test \
	bench/services.test \
	bench/dns.test \
	bench/slow-link.test \
	bench/spread.test \
	bench/storage.test \
	bench/strategies.test \
	bench/tail.test \
	bench/view.test \
	bench/write-cost.test \
	bench/sim-broadcast.test \
	bench/sim-members.test \
	bench/sim-reconcile.test

TESTS += tests/tidy/bench.test
EXTRA_DIST += $(BENCHMARKS) bench/previous.test bench/steps.test tests/tidy/bench.test \
	bench/sim-keys.test bench/request-cost.test bench/README.md bench/fleet bench/idle-clients \
	bench/delay-line bench/lib.sh bench/observe bench/publish bench/report.sh bench/run \
	bench/churn bench/simulate.sh bench/reconciliation.gp bench/style.gp bench/variants.gp

BENCH_TOOLS = bench/rate bench/view-rate
EXTRA_PROGRAMS += $(BENCH_TOOLS)
CLEANFILES += $(BENCH_TOOLS)
bench_rate_SOURCES = bench/rate.c $(MEASURE)
bench_rate_LDADD =
bench_rate_CPPFLAGS = $(AM_CPPFLAGS) -I$(top_srcdir)/tests/system
bench_view_rate_SOURCES = bench/view-rate.c $(MEASURE)
bench_view_rate_LDADD = librumor.la
bench_view_rate_CPPFLAGS = $(bench_rate_CPPFLAGS)

RUN_BENCHMARKS = srcdir='$(abs_top_srcdir)' builddir='$(abs_top_builddir)' CC='$(CC)' \
	CFLAGS='$(CFLAGS)' $(top_srcdir)/bench/run

bench: all
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) $(BENCH_TOOLS) $(SYSTEM_TOOLS)
	$(AM_V_at)$(RUN_BENCHMARKS) $(BENCHMARKS)

# Apart from the others, because it repeats many system tests and publishes no figure.
bench-steps: all
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) $(SYSTEM_TOOLS) $(C_EXAMPLES) $(PRELOADED)
	$(AM_V_at)$(RUN_BENCHMARKS) bench/steps.test
.PHONY: bench bench-steps
