# SPDX-License-Identifier: MIT
# Promela models of the quorum protocol.

MODEL_TESTS = tests/model/model.test
TESTS += $(MODEL_TESTS)
EXTRA_DIST += $(MODEL_TESTS) \
	tests/model/README.md \
	tests/model/change.pml \
	tests/model/common.pml \
	tests/model/handover.pml \
	tests/model/leases.pml \
	tests/model/merge.pml \
	tests/model/paxos.pml \
	tests/model/progress.pml \
	tests/model/voters.pml \
	tests/model/writes.pml
