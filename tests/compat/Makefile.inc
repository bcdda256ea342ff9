# SPDX-License-Identifier: MIT
# Compatibility with every release, which tests/compat/release builds from git history:
# make check-system SYSTEM_TESTS='$(COMPAT_TESTS)'

COMPAT_TESTS =

EXTRA_DIST += $(COMPAT_TESTS) tests/compat/release
