# SPDX-License-Identifier: MIT
# Fault injection on real daemons; see README.md.

# make check-system SYSTEM_TESTS='$(CHAOS_TESTS)'
CHAOS_TESTS = tests/chaos/half-broken.test tests/chaos/seeded.test tests/chaos/truth.test \
	tests/chaos/views.test

TESTS += tests/chaos/unit.test
EXTRA_DIST += $(CHAOS_TESTS) \
	tests/chaos/README.md \
	tests/chaos/canary_client.py \
	tests/chaos/check.py \
	tests/chaos/check_half_broken.py \
	tests/chaos/check_listings.py \
	tests/chaos/check_locks.py \
	tests/chaos/check_registers.py \
	tests/chaos/check_verdicts.py \
	tests/chaos/check_views.py \
	tests/chaos/cluster.py \
	tests/chaos/control.py \
	tests/chaos/deaf-backend.schedule \
	tests/chaos/deaf-first-voter.schedule \
	tests/chaos/experiment.py \
	tests/chaos/full-disk.schedule \
	tests/chaos/generator.py \
	tests/chaos/half_broken.py \
	tests/chaos/history.py \
	tests/chaos/lib.sh \
	tests/chaos/lock_client.py \
	tests/chaos/lossy-pair.schedule \
	tests/chaos/missed-death.schedule \
	tests/chaos/network.py \
	tests/chaos/one-holder.schedule \
	tests/chaos/register_client.py \
	tests/chaos/returning-hosts.schedule \
	tests/chaos/run \
	tests/chaos/schedule.py \
	tests/chaos/service_client.py \
	tests/chaos/slow-pair.schedule \
	tests/chaos/test_half_broken.py \
	tests/chaos/test_listings.py \
	tests/chaos/test_locks.py \
	tests/chaos/test_registers.py \
	tests/chaos/test_runs.py \
	tests/chaos/test_verdicts.py \
	tests/chaos/test_views.py \
	tests/chaos/timeline.py \
	tests/chaos/unit.test \
	tests/chaos/voter-without-tcp.schedule \
	tests/chaos/watch_client.py

# TIME has its default in tests/fuzz/Makefile.inc.
chaos: all
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) tests/system/broken.so tests/system/skew.so
	$(AM_V_at)$(top_srcdir)/tests/chaos/run --build . --time '$(TIME)' \
		$${SEED:+--seed "$$SEED"} $${JOBS:+--jobs "$$JOBS"} \
		$${RELEASE:+--release "$$RELEASE"} $${SCHEDULE:+--schedule "$$SCHEDULE"} \
		$${EPISODE:+--episode "$$EPISODE"}
.PHONY: chaos
