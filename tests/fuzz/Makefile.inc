# SPDX-License-Identifier: MIT
# One target for each decoder, and one for nodes that talk.
#
# A target is tests/fuzz/fuzz_<name>.c with its inputs in tests/fuzz/corpus/<name>/, which
# `make check` replays. With --enable-fuzzers --enable-sanitizers and CC=clang-22 it is built
# with libFuzzer instead: `make check-fuzz` runs each briefly from a fixed seed, and `make fuzz`
# for TIME seconds. An input that breaks one is left in the directory fuzz/; once the cause is
# fixed it joins the corpus.
#
# To add one, name it in FUZZ_TARGETS and say below what it is made of and links.

FUZZ_TARGETS = \
	tests/fuzz/fuzz_conf \
	tests/fuzz/fuzz_contact \
	tests/fuzz/fuzz_control \
	tests/fuzz/fuzz_conversation \
	tests/fuzz/fuzz_datagram \
	tests/fuzz/fuzz_invitation \
	tests/fuzz/fuzz_key_file \
	tests/fuzz/fuzz_key_notice \
	tests/fuzz/fuzz_keyring \
	tests/fuzz/fuzz_load \
	tests/fuzz/fuzz_message \
	tests/fuzz/fuzz_plain_json \
	tests/fuzz/fuzz_release \
	tests/fuzz/fuzz_release_tree \
	tests/fuzz/fuzz_sealed_stream \
	tests/fuzz/fuzz_sealer \
	tests/fuzz/fuzz_state_directory \
	tests/fuzz/fuzz_state_file \
	tests/fuzz/fuzz_stream
if CONSUL
FUZZ_TARGETS += tests/fuzz/fuzz_consul
endif
if WEB
FUZZ_TARGETS += tests/fuzz/fuzz_service tests/fuzz/fuzz_web_releases tests/fuzz/fuzz_web_request
endif

TIME = 300
FUZZ_CAST = tests/fuzz/cast.c tests/fuzz/cast.h tests/fuzz/disk.c tests/fuzz/disk.h
FUZZ_NODE = $(FUZZ_CAST) tests/fuzz/steps.h tests/fuzz/subject.c tests/fuzz/subject.h
FUZZ_SCRATCH = tests/fuzz/scratch.c tests/fuzz/scratch.h
FUZZ_SEAL = tests/fuzz/steady.c tests/fuzz/steady.h
FUZZ_SEAL_LIBS = libseal.la libcore.la libbase.la

if FUZZERS
FUZZ_MAIN = tests/fuzz/fuzz.h
FUZZ_LINK = $(AM_LDFLAGS) -fsanitize=fuzzer

fuzz: $(FUZZ_TARGETS)
	$(AM_V_at)for target in $(FUZZ_TARGETS); do \
		name=$${target#tests/fuzz/fuzz_}; \
		$(MKDIR_P) fuzz/$$name; \
		$$target -max_total_time=$(TIME) -len_control=0 -timeout=20 \
			-artifact_prefix=fuzz/$$name- fuzz/$$name \
			$(top_srcdir)/tests/fuzz/corpus/$$name || exit 1; \
	done

check-fuzz: $(FUZZ_TARGETS)
	$(AM_V_at)$(MAKE) $(AM_MAKEFLAGS) check-TESTS TESTS='$(FUZZ_TARGETS)' check_PROGRAMS= \
		LOG_COMPILER='$(top_srcdir)/tests/fuzz/short-run'
else
FUZZ_MAIN = tests/fuzz/fuzz.h tests/fuzz/replay.c
FUZZ_LINK = $(AM_LDFLAGS)
TESTS += $(FUZZ_TARGETS)

fuzz check-fuzz:
	@echo 'no libFuzzer: see --enable-fuzzers of configure' >&2; exit 1
endif

fuzz-targets: $(FUZZ_TARGETS)
.PHONY: check-fuzz fuzz fuzz-seeds fuzz-targets

check_PROGRAMS += $(FUZZ_TARGETS) tests/fuzz/seeds
tests_fuzz_fuzz_conf_SOURCES = tests/fuzz/fuzz_conf.c $(FUZZ_MAIN)
tests_fuzz_fuzz_conf_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_conf_LDADD = libconf.la libcore.la
tests_fuzz_fuzz_contact_SOURCES = tests/fuzz/fuzz_contact.c \
	$(FUZZ_SEAL) $(FUZZ_MAIN)
tests_fuzz_fuzz_contact_LDFLAGS = $(FUZZ_LINK) -Wl,--wrap=socket_connect
tests_fuzz_fuzz_contact_LDADD = $(DAEMON_LIBS)
tests_fuzz_fuzz_control_SOURCES = tests/fuzz/fuzz_control.c $(FUZZ_MAIN)
tests_fuzz_fuzz_control_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_control_LDADD = libcontrol.la libconf.la libcore.la $(LIBEVENT_LIBS) $(JANSSON_LIBS)
tests_fuzz_fuzz_conversation_SOURCES = tests/fuzz/fuzz_conversation.c tests/fuzz/alter.c \
	tests/fuzz/alter.h $(FUZZ_CAST) $(FUZZ_MAIN)
tests_fuzz_fuzz_conversation_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_conversation_LDADD = libconf.la libcore.la
tests_fuzz_fuzz_datagram_SOURCES = tests/fuzz/fuzz_datagram.c $(FUZZ_NODE) $(FUZZ_MAIN)
tests_fuzz_fuzz_datagram_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_datagram_LDADD = libconf.la libcore.la
tests_fuzz_fuzz_invitation_SOURCES = tests/fuzz/fuzz_invitation.c $(FUZZ_MAIN)
tests_fuzz_fuzz_invitation_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_invitation_LDADD = libdaemon.la libconf.la libseal.la libcore.la libbase.la
tests_fuzz_fuzz_key_file_SOURCES = tests/fuzz/fuzz_key_file.c $(FUZZ_MAIN)
tests_fuzz_fuzz_key_file_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_key_file_LDADD = libdaemon.la libstorage.la $(FUZZ_SEAL_LIBS)
tests_fuzz_fuzz_key_notice_SOURCES = tests/fuzz/fuzz_key_notice.c \
	$(FUZZ_NODE) $(FUZZ_SEAL) $(FUZZ_MAIN)
tests_fuzz_fuzz_key_notice_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_key_notice_LDADD = $(DAEMON_LIBS)
tests_fuzz_fuzz_keyring_SOURCES = tests/fuzz/fuzz_keyring.c $(FUZZ_MAIN)
tests_fuzz_fuzz_keyring_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_keyring_LDADD = $(FUZZ_SEAL_LIBS)
tests_fuzz_fuzz_load_SOURCES = tests/fuzz/fuzz_load.c $(FUZZ_MAIN)
tests_fuzz_fuzz_load_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_load_LDADD = libcli.la libclient.la libbase.la $(JANSSON_LIBS)
tests_fuzz_fuzz_message_SOURCES = tests/fuzz/fuzz_message.c $(FUZZ_MAIN)
tests_fuzz_fuzz_message_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_message_LDADD = libconf.la libcore.la
tests_fuzz_fuzz_plain_json_SOURCES = tests/fuzz/fuzz_plain_json.c $(FUZZ_MAIN)
tests_fuzz_fuzz_plain_json_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_plain_json_LDADD = $(tests_fuzz_fuzz_control_LDADD)
tests_fuzz_fuzz_release_SOURCES = tests/fuzz/fuzz_release.c $(FUZZ_MAIN)
tests_fuzz_fuzz_release_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_release_LDADD = libcli.la libclient.la libbase.la $(JANSSON_LIBS)
tests_fuzz_fuzz_release_tree_SOURCES = tests/fuzz/fuzz_release_tree.c \
	$(FUZZ_SCRATCH) $(FUZZ_MAIN)
tests_fuzz_fuzz_release_tree_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_release_tree_LDADD = $(rumor_LDADD)
tests_fuzz_fuzz_sealed_stream_SOURCES = tests/fuzz/fuzz_sealed_stream.c $(FUZZ_SEAL) \
	$(FUZZ_MAIN)
tests_fuzz_fuzz_sealed_stream_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_sealed_stream_LDADD = $(FUZZ_SEAL_LIBS)
tests_fuzz_fuzz_sealer_SOURCES = tests/fuzz/fuzz_sealer.c $(FUZZ_SEAL) $(FUZZ_MAIN)
tests_fuzz_fuzz_sealer_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_sealer_LDADD = $(FUZZ_SEAL_LIBS)
tests_fuzz_fuzz_service_SOURCES = tests/fuzz/fuzz_service.c \
	tests/fuzz/lines.h $(FUZZ_MAIN)
tests_fuzz_fuzz_service_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_service_LDADD = $(rumor_web_LDADD)
tests_fuzz_fuzz_state_directory_SOURCES = tests/fuzz/fuzz_state_directory.c \
	$(FUZZ_SCRATCH) $(FUZZ_MAIN)
tests_fuzz_fuzz_state_directory_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_state_directory_LDADD = $(DAEMON_LIBS)
tests_fuzz_fuzz_state_file_SOURCES = tests/fuzz/fuzz_state_file.c \
	$(FUZZ_SCRATCH) $(FUZZ_MAIN)
tests_fuzz_fuzz_state_file_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_state_file_LDADD = $(rumor_LDADD)
tests_fuzz_fuzz_stream_SOURCES = tests/fuzz/fuzz_stream.c $(FUZZ_NODE) $(FUZZ_MAIN)
tests_fuzz_fuzz_stream_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_stream_LDADD = libconf.la libcore.la
tests_fuzz_fuzz_web_releases_SOURCES = tests/fuzz/fuzz_web_releases.c \
	tests/fuzz/lines.h $(FUZZ_MAIN)
tests_fuzz_fuzz_web_releases_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_web_releases_LDADD = $(rumor_web_LDADD)
tests_fuzz_fuzz_consul_SOURCES = tests/fuzz/fuzz_consul.c tests/fuzz/lines.h $(FUZZ_MAIN)
tests_fuzz_fuzz_consul_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_consul_LDADD = $(rumor_consul_LDADD)
tests_fuzz_fuzz_web_request_SOURCES = tests/fuzz/fuzz_web_request.c \
	tests/fuzz/lines.h $(FUZZ_MAIN)
tests_fuzz_fuzz_web_request_LDFLAGS = $(FUZZ_LINK)
tests_fuzz_fuzz_web_request_LDADD = $(rumor_web_LDADD)

# The seeds in the corpora of datagram, message and stream, from the golden packets and
# from nodes that talk. Run it after a change of the format.
tests_fuzz_seeds_SOURCES = tests/fuzz/seeds.c tests/fuzz/cast.c tests/fuzz/cast.h \
	tests/fuzz/steps.h tests/unit/support/golden.c
tests_fuzz_seeds_CPPFLAGS = $(AM_CPPFLAGS) -I$(top_srcdir)/tests/unit/support
tests_fuzz_seeds_LDADD = libconf.la libcore.la

fuzz-seeds: tests/fuzz/seeds
	$(AM_V_at)srcdir='$(top_srcdir)' tests/fuzz/seeds '$(top_srcdir)/tests/fuzz/corpus'

EXTRA_DIST += tests/fuzz/corpus tests/fuzz/short-run tests/golden
