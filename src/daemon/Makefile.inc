# SPDX-License-Identifier: MIT
# All but main(), so that tests can link it.
noinst_LTLIBRARIES += libdaemon.la
libdaemon_la_SOURCES = \
	src/daemon/accept.c src/daemon/accept.h \
	src/daemon/accept_attempt.c src/daemon/accept_attempt.h \
	src/daemon/accept_case.c src/daemon/accept_case.h \
	src/daemon/accept_commit.c src/daemon/accept_commit.h \
	src/daemon/accept_pending.c src/daemon/accept_pending.h \
	src/daemon/accept_rule.c src/daemon/accept_rule.h \
	src/daemon/clock_row.c src/daemon/clock_row.h \
	src/daemon/cluster_switch.c src/daemon/cluster_switch.h \
	src/daemon/contact.c src/daemon/contact.h \
	src/daemon/daemon.c src/daemon/daemon.h \
	src/daemon/daemon_parts.h \
	src/daemon/daemon_user.c src/daemon/daemon_user.h \
	src/daemon/descriptors.c src/daemon/descriptors.h \
	src/daemon/driver.c src/daemon/driver.h \
	src/daemon/drops.c src/daemon/drops.h \
	src/daemon/dump_file.c src/daemon/dump_file.h \
	src/daemon/dump_import.c src/daemon/dump_import.h \
	src/daemon/file_writer.c src/daemon/file_writer.h \
	src/daemon/handover.c src/daemon/handover.h \
	src/daemon/host.c src/daemon/host.h \
	src/daemon/inquiry.c src/daemon/inquiry.h \
	src/daemon/invitation.c src/daemon/invitation.h \
	src/daemon/invite.c src/daemon/invite.h \
	src/daemon/joining.c src/daemon/joining.h \
	src/daemon/key_changes.c src/daemon/key_changes.h \
	src/daemon/key_comments.c src/daemon/key_comments.h \
	src/daemon/key_file.c src/daemon/key_file.h \
	src/daemon/key_forgotten.c src/daemon/key_forgotten.h \
	src/daemon/key_grace.c src/daemon/key_grace.h \
	src/daemon/key_history.c src/daemon/key_history.h \
	src/daemon/key_retirement.c src/daemon/key_retirement.h \
	src/daemon/keys.c src/daemon/keys.h \
	src/daemon/keys_check.c \
	src/daemon/memory.c src/daemon/memory.h \
	src/daemon/notices.c src/daemon/notices.h \
	src/daemon/options.c src/daemon/options.h \
	src/daemon/own_rows.c src/daemon/own_rows.h \
	src/daemon/peers_file.c src/daemon/peers_file.h \
	src/daemon/persistence.c src/daemon/persistence.h \
	src/daemon/reload.c src/daemon/reload.h \
	src/daemon/state_check.c src/daemon/state_check.h \
	src/daemon/state_salvage.c src/daemon/state_salvage.h \
	src/daemon/turns.c src/daemon/turns.h
libdaemon_la_CFLAGS = $(AM_CFLAGS) $(LIBEVENT_CFLAGS) $(JANSSON_CFLAGS)

sbin_PROGRAMS += rumord
rumord_SOURCES = src/daemon/main.c
rumord_LDADD = libdaemon.la libcontrol.la libconf.la libnet.la libseal.la libstorage.la libcore.la libbase.la \
	$(LIBEVENT_LIBS) $(JANSSON_LIBS) $(LMDB_LIBS)
