# SPDX-License-Identifier: MIT
# Compatibility with every release, which tests/compat/release builds from git history:
# make check-system SYSTEM_TESTS='$(COMPAT_TESTS)'

COMPAT_TESTS = \
	tests/compat/abi.test \
	tests/compat/accept.test \
	tests/compat/bootstrap.test \
	tests/compat/clients.test \
	tests/compat/data.test \
	tests/compat/encryption.test \
	tests/compat/feature-level.test \
	tests/compat/import.test \
	tests/compat/large-values.test \
	tests/compat/lost-state.test \
	tests/compat/noise.test \
	tests/compat/programs.test \
	tests/compat/reload.test \
	tests/compat/upgrade.test \
	tests/compat/voters.test

EXTRA_DIST += $(COMPAT_TESTS) tests/compat/README.md tests/compat/derive.sh \
	tests/compat/facts.jq tests/compat/lib.sh tests/compat/observe \
	tests/compat/noise-peer/eavesdrop.go tests/compat/noise-peer/main.go \
	tests/compat/plan.awk tests/compat/probes tests/compat/release tests/compat/schema.jq
EXTRA_DIST += tests/abi/calls-0.4.c tests/abi/calls-0.5.c
