# SPDX-License-Identifier: MIT
# Mutation tests of the safety rules.

TESTS += tests/mutants/run.test
TOOL_TESTS += tests/mutants/run.test
TIDY_TESTS += tests/mutants/table.test
EXTRA_DIST += tests/mutants/README.md tests/mutants/run tests/mutants/run.test \
	tests/mutants/table

# The script runs its own make, in another tree.
mutants:
	$(AM_V_at)set -f; MAKEFLAGS= $(top_srcdir)/tests/mutants/run $(RULES)
.PHONY: mutants
