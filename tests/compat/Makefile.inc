# SPDX-License-Identifier: MIT
# Compatibility with the releases, which tests/compat/release builds from git history:
# make check-system SYSTEM_TESTS='$(COMPAT_TESTS)'

# What every release has stored.
COMPAT_DATA_TESTS = \
	tests/compat/accept.test \
	tests/compat/client-state.test \
	tests/compat/data.test \
	tests/compat/import.test \
	tests/compat/stop-all.test \
	tests/compat/too-old.test \
	tests/compat/voters.test

# The programs of the last release, and the encryption of flynn/noise.
COMPAT_PROGRAM_TESTS = \
	tests/compat/abi.test \
	tests/compat/clients.test \
	tests/compat/first-voter.test \
	tests/compat/mixed.test \
	tests/compat/noise.test \
	tests/compat/programs.test \
	tests/compat/reload.test \
	tests/compat/upgrade.test

COMPAT_TESTS = $(COMPAT_DATA_TESTS) $(COMPAT_PROGRAM_TESTS)

EXTRA_DIST += $(COMPAT_TESTS) tests/compat/README.md tests/compat/derive.sh \
	tests/compat/facts.jq tests/compat/lib.sh tests/compat/observe \
	tests/compat/noise-peer/eavesdrop.go tests/compat/noise-peer/main.go \
	tests/compat/plan.awk tests/compat/probes tests/compat/release tests/compat/removed \
	tests/compat/schema.jq
EXTRA_DIST += tests/abi/calls-async.c tests/abi/calls-full-state.c tests/abi/calls-keys.c \
	tests/abi/calls-locks.c tests/abi/calls-view.c tests/abi/calls-watches.c tests/abi/probe.h
