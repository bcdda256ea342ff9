# SPDX-License-Identifier: MIT
# Builds for other word sizes and C libraries.

EXTRA_DIST += tests/portability/README.md tests/portability/build \
	tests/portability/cluster.test tests/portability/glibc_symbols.c \
	tests/portability/static.test tests/portability/sysroot

UNIT_TESTS += tests/portability/test_journal_file tests/portability/test_word_size

# The unit tests alone. Only the libraries are optimised, to save build time.
unit-programs: all
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) $(UNIT_TESTS) CFLAGS='$(CFLAGS) -O0 -U_FORTIFY_SOURCE'

check-unit: unit-programs
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) check-TESTS check_PROGRAMS= TESTS='$(UNIT_TESTS)'

# OTHER_BUILDS names directories that tests/portability/build has made.
check-portability: all
	$(AM_V_at)OTHER_BUILDS='$(OTHER_BUILDS)' $(MAKE) $(AM_MAKEFLAGS) check-TESTS \
		TESTS='tests/portability/cluster.test tests/portability/static.test'
.PHONY: check-unit check-portability unit-programs
