# SPDX-License-Identifier: MIT
# All but main(), so that tests can link it.
noinst_LTLIBRARIES += libdaemon.la
libdaemon_la_SOURCES = \
	src/daemon/daemon.c src/daemon/daemon.h \
	src/daemon/host.c src/daemon/host.h \
	src/daemon/state_check.c src/daemon/state_check.h \
	src/daemon/state_salvage.c src/daemon/state_salvage.h \
	src/daemon/accept/accept.c src/daemon/accept/accept.h \
	src/daemon/accept/accept_case.c src/daemon/accept/accept_case.h \
	src/daemon/accept/accept_pending.c src/daemon/accept/accept_pending.h \
	src/daemon/accept/accept_rule.c src/daemon/accept/accept_rule.h \
	src/daemon/accept/cluster_switch.c src/daemon/accept/cluster_switch.h \
	src/daemon/accept/contact.c src/daemon/accept/contact.h \
	src/daemon/accept/inquiry.c src/daemon/accept/inquiry.h \
	src/daemon/accept/invitation.c src/daemon/accept/invitation.h \
	src/daemon/accept/invite.c src/daemon/accept/invite.h \
	src/daemon/accept/joining.c src/daemon/accept/joining.h \
	src/daemon/disk/clock_row.c src/daemon/disk/clock_row.h \
	src/daemon/disk/dump_file.c src/daemon/disk/dump_file.h \
	src/daemon/disk/dump_import.c src/daemon/disk/dump_import.h \
	src/daemon/disk/file_writer.c src/daemon/disk/file_writer.h \
	src/daemon/disk/own_rows.c src/daemon/disk/own_rows.h \
	src/daemon/disk/peers_file.c src/daemon/disk/peers_file.h \
	src/daemon/disk/persistence.c src/daemon/disk/persistence.h \
	src/daemon/keyring/drops.c src/daemon/keyring/drops.h \
	src/daemon/keyring/key_changes.c src/daemon/keyring/key_changes.h \
	src/daemon/keyring/key_comments.c src/daemon/keyring/key_comments.h \
	src/daemon/keyring/key_file.c src/daemon/keyring/key_file.h \
	src/daemon/keyring/key_forgotten.c src/daemon/keyring/key_forgotten.h \
	src/daemon/keyring/key_grace.c src/daemon/keyring/key_grace.h \
	src/daemon/keyring/key_history.c src/daemon/keyring/key_history.h \
	src/daemon/keyring/key_retirement.c src/daemon/keyring/key_retirement.h \
	src/daemon/keyring/keys.c src/daemon/keyring/keys.h \
	src/daemon/loop/driver.c src/daemon/loop/driver.h \
	src/daemon/loop/notices.c src/daemon/loop/notices.h \
	src/daemon/loop/turns.c src/daemon/loop/turns.h \
	src/daemon/process/daemon_user.c src/daemon/process/daemon_user.h \
	src/daemon/process/descriptors.c src/daemon/process/descriptors.h \
	src/daemon/process/handover.c src/daemon/process/handover.h \
	src/daemon/process/memory.c src/daemon/process/memory.h \
	src/daemon/process/options.c src/daemon/process/options.h \
	src/daemon/process/reload.c src/daemon/process/reload.h

sbin_PROGRAMS += rumord
rumord_SOURCES = src/daemon/main.c
rumord_LDADD = libdaemon.la libcontrol.la libconf.la libnet.la libseal.la libstorage.la libcore.la libbase.la \
	$(LIBEVENT_LIBS) $(JANSSON_LIBS) $(LMDB_LIBS)
