# SPDX-License-Identifier: MIT
# Every test speaks TAP. A program needs no suffix, a script is called *.test, is
# executable and names its interpreter.

TEST_EXTENSIONS = .test
LOG_DRIVER = env AM_TAP_AWK='$(AWK)' $(SHELL) $(top_srcdir)/build-aux/tap-driver.sh
TEST_LOG_DRIVER = $(LOG_DRIVER)

# Absolute, so that a test may change its folder. The limit of a unit test is there to
# end one that hangs, so it leaves room for slow machines and sanitizers. Tests check
# the modes of files, and create sockets in TMPDIR, whose paths are limited to 107 bytes.
AM_TESTS_ENVIRONMENT = \
	umask 022; \
	expr "$${TMPDIR-}" : '.\{33\}' >/dev/null && unset TMPDIR; \
	srcdir='$(abs_top_srcdir)'; export srcdir; \
	builddir='$(abs_top_builddir)'; export builddir; \
	HTTP_PROGRAMS='$(http_programs)'; export HTTP_PROGRAMS; \
	CK_DEFAULT_TIMEOUT="$${CK_DEFAULT_TIMEOUT-60}"; export CK_DEFAULT_TIMEOUT;

TESTS += tests/dependencies.test tests/stages.test tests/waits.test
if HAVE_CHECK
TESTS += tests/selection.test
endif
EXTRA_DIST += tests/README.md tests/waits.sh tests/waits.test
EXTRA_DIST += tests/allowed-skips tests/dependencies.test tests/stage tests/stages.mk \
	tests/stages.test tests/selection.test tests/broken-links tools/fast-libtool

PROGRAM_TESTS = $(UNIT_TESTS) $(SMALL_SIM_TESTS) $(FUZZ_TARGETS)

# Those of them that take seconds of processor time, which the default run leaves to CI. The
# longest starts first, so that it does not finish alone.
HEAVY_TESTS = \
	tests/sim/test_sweep \
	tests/unit/storage/test_storage_power \
	tests/unit/gossip/test_data_mix \
	tests/portability/test_journal_file \
	tests/sim/test_bad_host \
	tests/sim/test_contention \
	tests/sim/test_doubling \
	tests/sim/test_handshake \
	tests/sim/test_lossy_host \
	tests/sim/test_mass_join \
	tests/sim/test_half_broken \
	tests/sim/test_leave \
	tests/sim/test_partial_mesh \
	tests/sim/test_restart \
	tests/sim/test_rival_writers \
	tests/sim/test_settled \
	tests/sim/test_shock \
	tests/sim/traffic.test \
	tests/unit/cli/test_applier \
	tests/unit/cli/test_load_parser \
	tests/unit/gossip/test_data_model \
	tests/unit/gossip/test_taken_over \
	tests/unit/storage/test_salvage \
	tests/unit/storage/test_storage_damage \
	tests/unit/storage/test_storage_kill

# The part of `make check` that has stages of its own in tests/stages.mk, for its time or its tools.
FULL_TESTS = $(LARGE_SIM_TESTS) $(LINT_TESTS) $(MODEL_TESTS) $(TOOL_TESTS)

# These use no build, so CI runs them only in the tarball. files.test is not among them,
# because it finds the files that the tarball lacks.
SOURCE_TESTS = tests/chaos/unit.test tests/dependencies.test tests/stages.test \
	tests/tidy/banned.test tests/tidy/docs.test tests/tidy/golden.test tests/tidy/harness.test \
	tests/tidy/headers.test tests/tidy/includes.test tests/tidy/layers.test \
	tests/tidy/security.test tests/mutants/table.test tests/soak/unit.test \
	tests/tidy/limits.test tests/waits.test

# `make check` without the tests in EXCEPT.
check-except:
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) check TESTS="$$(printf '%s\n' $(TESTS) | \
		grep -vxF "$$(printf '%s\n' $(EXCEPT))" | xargs)"
.PHONY: check-except

include tests/unit/Makefile.inc
include tests/sim/Makefile.inc
include tests/fuzz/Makefile.inc
include tests/system/Makefile.inc
include tests/tidy/Makefile.inc
include tests/compat/Makefile.inc
include tests/portability/Makefile.inc
include tests/chaos/Makefile.inc
include tests/soak/Makefile.inc
include tests/model/Makefile.inc
include tests/mutants/Makefile.inc
