# SPDX-License-Identifier: MIT
# Compatibility with every release, which tests/compat/release builds from git history:
# make check-system SYSTEM_TESTS='$(COMPAT_TESTS)'

# What releases have stored. A short run checks it for every release.
COMPAT_DATA_TESTS = \
	tests/compat/bootstrap.test \
	tests/compat/clients.test \
	tests/compat/data.test \
	tests/compat/import.test \
	tests/compat/lost-state.test \
	tests/compat/reload.test \
	tests/compat/voters.test

# Their programs. A short run checks them with COMPAT_RELEASES=last.
COMPAT_PROGRAM_TESTS = \
	tests/compat/abi.test \
	tests/compat/encryption.test \
	tests/compat/faults.test \
	tests/compat/large-values.test \
	tests/compat/programs.test \
	tests/compat/upgrade.test

# The others here concern only the programs of 0.2 and 0.3.
COMPAT_TESTS = $(COMPAT_DATA_TESTS) $(COMPAT_PROGRAM_TESTS) \
	tests/compat/accept.test \
	tests/compat/feature-level.test \
	tests/compat/noise.test

EXTRA_DIST += $(COMPAT_TESTS) tests/compat/README.md tests/compat/derive.sh \
	tests/compat/facts.jq tests/compat/lib.sh tests/compat/observe \
	tests/compat/noise-peer/eavesdrop.go tests/compat/noise-peer/main.go \
	tests/compat/plan.awk tests/compat/probes tests/compat/release tests/compat/schema.jq
EXTRA_DIST += tests/abi/calls-0.4.c tests/abi/calls-0.5.c tests/abi/calls-0.6.c
