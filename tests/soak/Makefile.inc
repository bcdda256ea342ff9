# SPDX-License-Identifier: MIT
# Operations on a worn cluster; see README.md.

TESTS += tests/soak/unit.test
EXTRA_DIST += \
	tests/soak/README.md \
	tests/soak/checks.py \
	tests/soak/connection.py \
	tests/soak/everyday.py \
	tests/soak/fleet.py \
	tests/soak/host.py \
	tests/soak/idle_clients.py \
	tests/soak/inspection.py \
	tests/soak/loopback.py \
	tests/soak/main.py \
	tests/soak/processes.py \
	tests/soak/programs.py \
	tests/soak/recipes.py \
	tests/soak/report.py \
	tests/soak/resources.py \
	tests/soak/run \
	tests/soak/test_checks.py \
	tests/soak/test_report.py \
	tests/soak/unit.test \
	tests/soak/wear.py \
	tests/soak/witnesses.py \
	tests/soak/writers.py

# TIME is in the environment only if it was given, so the fuzzers' default does not apply.
soak: all
	$(AM_V_at)$(top_srcdir)/tests/soak/run --build . $${TIME:+--time "$$TIME"} \
		$${SCALE:+--scale "$$SCALE"} $${ONLY:+--only "$$ONLY"} \
		$${BASELINE:+--baseline "$$BASELINE"}
.PHONY: soak
