# SPDX-License-Identifier: MIT
# Real daemons, driven by scripts.
#
# `make check-system`: minutes long and partly for root, so not in `make check`.

SYSTEM_TESTS = $(SHORT_SYSTEM_TESTS) $(HEAVY_SYSTEM_TESTS) $(LONG_SYSTEM_TESTS)

# For ./run-tests. These need only the TEST_PACKAGES of tools/packages.sh: no root, namespaces or
# downloads. They skip nothing. The three longest start first.
SHORT_SYSTEM_TESTS = \
	tests/system/mirror.test \
	tests/system/release.test \
	tests/system/voters.test \
	tests/system/abandoned-writes.test \
	tests/system/answer_state.test \
	tests/system/audit.test \
	tests/system/commands.test \
	tests/system/failed-calls.test \
	tests/system/help.test \
	tests/system/quickstart.test \
	tests/system/concurrent-writes.test \
	tests/system/config-export.test \
	tests/system/control.test \
	tests/system/copied-state.test \
	tests/system/decommission.test \
	tests/system/diff.test \
	tests/system/dump-load.test \
	tests/system/dump-replace.test \
	tests/system/durable.test \
	tests/system/edit.test \
	tests/system/edited-files.test \
	tests/system/exec.test \
	tests/system/five-nodes.test \
	tests/system/history.test \
	tests/system/idempotent.test \
	tests/system/imported-keys.test \
	tests/system/journal.test \
	tests/system/key_theft.test \
	tests/system/late-seed.test \
	tests/system/library.test \
	tests/system/mistakes.test \
	tests/system/pasted.test \
	tests/system/power-loss.test \
	tests/system/processes.test \
	tests/system/release-backup.test \
	tests/system/release-forgery.test \
	tests/system/release-pipeline.test \
	tests/system/release-rollback.test \
	tests/system/reload.test \
	tests/system/render.test \
	tests/system/restored-events.test \
	tests/system/services.test \
	tests/system/settled.test \
	tests/system/terminal.test \
	tests/system/timestamp.test \
	tests/system/two-daemons.test \
	tests/system/watch.test \
	tests/system/zones.test

# These need no more than that either, but take longer. CI runs them as an unprivileged user.
HEAVY_SYSTEM_TESTS = \
	tests/system/busy-seed.test \
	tests/system/cut-off.test \
	tests/system/load-partition.test \
	tests/system/failover.test \
	tests/system/release-signers.test \
	tests/system/answer_clocks.test \
	tests/system/example-faults.test \
	tests/system/example-locks.test \
	tests/system/full-state.test \
	tests/system/key_grace.test \
	tests/system/kill-restart.test \
	tests/system/lifetimes.test \
	tests/system/load-validation.test \
	tests/system/recreated.test \
	tests/system/release-trees.test \
	tests/system/release-warnings.test \
	tests/system/reload-workers.test \
	tests/system/stuck-log.test \
	tests/system/told.test \
	tests/system/tour.test \
	tests/system/watchers.test

LONG_SYSTEM_TESTS = \
	tests/hosts/accept.test \
	tests/hosts/addresses.test \
	tests/hosts/balancer.test \
	tests/hosts/clocks.test \
	tests/hosts/crowds.test \
	tests/hosts/dead-neighbours.test \
	tests/hosts/discovery.test \
	tests/hosts/disks.test \
	tests/hosts/firewalls.test \
	tests/hosts/half-broken.test \
	tests/hosts/impaired.test \
	tests/hosts/invite.test \
	tests/hosts/lost-state.test \
	tests/hosts/names.test \
	tests/hosts/partial-mesh.test \
	tests/hosts/quorum.test \
	tests/hosts/release-faults.test \
	tests/hosts/release-nginx.test \
	tests/hosts/release-pairs.test \
	tests/hosts/restless.test \
	tests/hosts/rotation.test \
	tests/hosts/seeds.test \
	tests/hosts/services.test \
	tests/hosts/sessions.test \
	tests/hosts/slow-links.test \
	tests/system/accept-killed.test \
	tests/system/apart.test \
	tests/system/bootstrap.test \
	tests/system/broken-disk.test \
	tests/system/clock.test \
	tests/system/completions.test \
	tests/system/crowded.test \
	tests/system/disk-full.test \
	tests/system/edit-vim.test \
	tests/system/env-readers.test \
	tests/system/events.test \
	tests/system/examples.test \
	tests/system/file-access.test \
	tests/system/garbage.test \
	tests/system/host-name.test \
	tests/system/install.test \
	tests/system/json-rpc.test \
	tests/system/key_expiry.test \
	tests/system/key_absentees.test \
	tests/system/key_forget.test \
	tests/system/key_large.test \
	tests/system/key_secret.test \
	tests/system/keys.test \
	tests/system/large-values.test \
	tests/system/live-config.test \
	tests/system/load-formats.test \
	tests/system/lock.test \
	tests/system/loss.test \
	tests/system/lost-writes.test \
	tests/system/many.test \
	tests/system/memory.test \
	tests/system/out-of-memory.test \
	tests/system/overload.test \
	tests/system/partition.test \
	tests/system/pid1.test \
	tests/system/release-owners.test \
	tests/system/replay.test \
	tests/system/revert.test \
	tests/system/rules.test \
	tests/system/salvage.test \
	tests/system/scale.test \
	tests/system/secrets.test \
	tests/system/slow-links.test \
	tests/system/state-folder.test \
	tests/system/stop.test \
	tests/system/stranger.test \
	tests/system/sudo.test \
	tests/system/udp-blocked.test \
	tests/system/verdict.test \
	tests/system/view.test \
	tests/system/wait.test

# The tests of the parts that configure can omit. The tarball has them in any case.
SHORT_CONSUL_TESTS = tests/system/consul.test tests/system/consul-limits.test \
	tests/system/last-instances.test
LONG_WEB_TESTS = tests/system/monitoring.test tests/system/page.test tests/system/web.test
EXTRA_DIST += $(SHORT_CONSUL_TESTS) $(LONG_WEB_TESTS) tests/hosts/consul.test \
	tests/system/minimal.test tests/system/old-state.test
if CONSUL
SHORT_SYSTEM_TESTS += $(SHORT_CONSUL_TESTS)
LONG_SYSTEM_TESTS += tests/hosts/consul.test
endif
if WEB
LONG_SYSTEM_TESTS += $(LONG_WEB_TESTS)
endif
if LMDB
SHORT_SYSTEM_TESTS += tests/system/old-state.test
endif

# Those that take a build with sanitizers through most of its code.
SANITIZED_SYSTEM_TESTS = \
	tests/system/config-export.test \
	tests/system/mistakes.test \
	tests/hosts/discovery.test \
	tests/hosts/rotation.test \
	tests/system/consul.test \
	tests/system/consul-limits.test \
	tests/system/control.test \
	tests/system/edit.test \
	tests/system/exec.test \
	tests/system/five-nodes.test \
	tests/system/garbage.test \
	tests/system/history.test \
	tests/system/library.test \
	tests/system/lock.test \
	tests/system/mirror.test \
	tests/system/release-signers.test \
	tests/system/release.test \
	tests/system/release-pipeline.test \
	tests/system/release-rollback.test \
	tests/system/release-trees.test \
	tests/system/release-warnings.test \
	tests/system/reload.test \
	tests/system/render.test \
	tests/system/replay.test \
	tests/system/salvage.test \
	tests/system/services.test \
	tests/system/two-daemons.test \
	tests/system/watch.test \
	tests/system/web.test

# For ThreadSanitizer: these use the daemon's threads for the journal, the history, the log,
# files and name lookups.
THREAD_SYSTEM_TESTS = tests/system/commands.test tests/system/history.test

# Real Consul clients, and Consul itself: make check-system SYSTEM_TESTS='$(CONSUL_TESTS)'.
# They are downloaded into the directory $CONSUL_CLIENTS, by default consul-clients/.
CONSUL_TESTS = tests/system/consul-clients.test tests/system/consul-compare.test
EXTRA_DIST += $(CONSUL_TESTS) \
	tests/system/consul-clients/.npmrc \
	tests/system/consul-clients/client.mjs \
	tests/system/consul-clients/client.py \
	tests/system/consul-clients/compare.py \
	tests/system/consul-clients/fetch \
	tests/system/consul-clients/lib.sh \
	tests/system/consul-clients/package-lock.json \
	tests/system/consul-clients/package.json \
	tests/system/consul-clients/playbook.yml \
	tests/system/consul-clients/requests

# The packages on hosts that boot systemd, the static archive and its image:
# make check-system SYSTEM_TESTS='$(BOOTED_TESTS)'.
# tests/system/packages.test makes them, in the directory $PACKAGES.
BOOTED_TESTS = \
	tests/systemd/ansible.test \
	tests/systemd/ansible-invited.test \
	tests/systemd/ansible-unprepared.test \
	tests/systemd/ansible-upgrade.test \
	tests/systemd/recipes-provisioned.test \
	tests/systemd/recipes-invited.test \
	tests/systemd/round-trip-0.7.test \
	tests/systemd/balancers.test \
	tests/systemd/releases.test \
	tests/systemd/render.test \
	tests/systemd/render-services.test \
	tests/systemd/ssh-reader.test \
	tests/systemd/readme.test \
	tests/hosts/image.test \
	tests/systemd/cloud-init.test \
	tests/systemd/firewalls.test \
	tests/systemd/package.test \
	tests/systemd/archive.test \
	tests/systemd/archive-faults.test \
	tests/systemd/archive-upgrade.test \
	tests/systemd/archive-alone.test \
	tests/systemd/boot.test \
	tests/systemd/preinstalled.test \
	tests/systemd/one-host.test \
	tests/systemd/sandbox.test \
	tests/systemd/service.test

EXTRA_DIST += $(SYSTEM_TESTS) tests/system/packages.test $(BOOTED_TESTS) \
	tests/hosts/README.md tests/hosts/lib.sh tests/hosts/name-server tests/system/lib.sh \
	tests/system/release.sh tests/system/consul.sh tests/system/consul-load \
	tests/system/env-readers.py tests/system/faulty-socket tests/system/live-config-forks \
	tests/hosts/dns.sh tests/hosts/http-load tests/hosts/newcomer.sh tests/hosts/releases.sh \
	tests/systemd/lib.sh tests/systemd/README.md tests/systemd/hosts tests/systemd/tree \
	tests/systemd/ansible.sh tests/systemd/backends.sh tests/systemd/installing.sh \
	tests/systemd/guide.sh tests/systemd/recipes.sh \
	tests/accept.sh tests/blocks.sh tests/figures.sh tests/tap.sh tests/views.sh tests/bare/run \
	tests/systemd/transcript.sh tests/systemd/admin.sh \
	tests/hosts/containers.sh \
	tools/copy-sources tools/daemons.sh tools/packages.sh

SYSTEM_TOOLS = tests/system/acks tests/system/load tests/system/noise-vectors tests/system/raise \
	tests/system/spread tests/system/stranger tests/system/told tests/system/trickle \
	tests/system/watchers tests/system/holder
EXTRA_PROGRAMS += $(SYSTEM_TOOLS)
CLEANFILES += $(SYSTEM_TOOLS)
MEASURE = tests/system/measure.c tests/system/measure.h
tests_system_acks_SOURCES = tests/system/acks.c $(MEASURE)
tests_system_acks_LDADD =
tests_system_holder_SOURCES = tests/system/holder.c
tests_system_holder_LDADD = libclient.la libbase.la $(JANSSON_LIBS)
tests_system_load_SOURCES = tests/system/load.c $(MEASURE)
tests_system_load_LDADD =
tests_system_noise_vectors_SOURCES = tests/system/noise-vectors.c
tests_system_noise_vectors_LDADD = libseal.la libbase.la
tests_system_raise_SOURCES = tests/system/raise.c
tests_system_raise_LDADD = libclient.la libbase.la $(JANSSON_LIBS)
tests_system_spread_SOURCES = tests/system/spread.c $(MEASURE)
tests_system_spread_LDADD =
tests_system_stranger_SOURCES = tests/system/stranger.c $(MEASURE)
tests_system_stranger_LDADD = libbase.la
tests_system_told_SOURCES = tests/system/told.c $(MEASURE)
tests_system_told_LDADD =
tests_system_trickle_SOURCES = tests/system/trickle.c $(MEASURE)
tests_system_trickle_LDADD =
tests_system_watchers_SOURCES = tests/system/watchers.c
tests_system_watchers_LDADD = libclient.la libbase.la $(JANSSON_LIBS)

# Preloaded, so it is neither linked to anything nor hardened.
PRELOADED = tests/system/broken.so tests/system/fatal.so tests/system/skew.so
$(PRELOADED): tests/system/%.so: tests/system/%.c
	$(AM_V_CC)$(MKDIR_P) tests/system && $(CC) -std=c23 -D_GNU_SOURCE -O2 -fPIC \
		-shared -o $@ $<
EXTRA_DIST += tests/system/history.sh tests/system/jobs.sh tests/system/keys.sh tests/system/messages.sh \
	tests/system/viewer.c
EXTRA_DIST += tests/system/broken.c tests/system/skew.c tests/system/state-0.1.tar.gz \
	tests/system/fatal.c tests/system/state-lmdb.tar.gz
CLEANFILES += $(PRELOADED)

# check-TESTS would also build what only `make check` runs.
check-system: all
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) $(SYSTEM_TOOLS) $(C_EXAMPLES) $(PRELOADED)
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) check-TESTS TESTS='$(SYSTEM_TESTS)' \
		check_PROGRAMS= check_LIBRARIES=
.PHONY: check-system
