# SPDX-License-Identifier: MIT
# Rules that the sources keep.

# These need further packages, and only the flags of a build.
LINT_TESTS = tests/tidy/clang-tidy.test tests/tidy/eslint.test tests/tidy/flake8.test \
	tests/tidy/format.test tests/tidy/go.test tests/tidy/manuals.test tests/tidy/mypy.test \
	tests/tidy/public-header.test tests/tidy/scripts.test

# These need further packages or namespaces, and a build.
TOOL_TESTS = tests/tidy/bench.test tests/tidy/history.test tests/tidy/units.test

TIDY_TESTS = \
	$(LINT_TESTS) \
	tests/tidy/banned.test \
	tests/tidy/conf-documented.test \
	tests/tidy/docs.test \
	tests/tidy/files.test \
	tests/tidy/golden.test \
	tests/tidy/harness.test \
	tests/tidy/headers.test \
	tests/tidy/history.test \
	tests/tidy/includes.test \
	tests/tidy/layers.test \
	tests/tidy/library.test \
	tests/tidy/limits.test \
	tests/tidy/linking.test \
	tests/tidy/lists.test \
	tests/tidy/options.test \
	tests/tidy/security.test \
	tests/tidy/sim-options.test \
	tests/tidy/state.test \
	tests/tidy/units.test
TESTS += $(TIDY_TESTS)
TIDY_HELPERS = tests/tidy/command_table tests/tidy/conf_keys tests/tidy/method_table
check_PROGRAMS += $(TIDY_HELPERS)
tests_tidy_command_table_SOURCES = tests/tidy/command_table.c
tests_tidy_command_table_LDADD = $(rumor_LDADD)
tests_tidy_conf_keys_SOURCES = tests/tidy/conf_keys.c
tests_tidy_conf_keys_LDADD = libconf.la libcore.la
tests_tidy_method_table_SOURCES = tests/tidy/method_table.c
tests_tidy_method_table_LDADD = $(DAEMON_LIBS)
EXTRA_DIST += $(TIDY_TESTS) .clang-tidy .flake8 \
	tests/tidy/code.awk \
	tests/tidy/eslint/.npmrc \
	tests/tidy/eslint/eslint.config.mjs \
	tests/tidy/eslint/package-lock.json \
	tests/tidy/eslint/package.json \
	tests/tidy/flags.mk \
	tests/tidy/history.awk \
	tests/tidy/history.sh \
	tests/tidy/includes.awk \
	tests/tidy/lib.sh \
	tests/tidy/lists
