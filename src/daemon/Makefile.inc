# SPDX-License-Identifier: MIT
# All but main(), so that tests can link it.
check_LTLIBRARIES += libdaemon.la
libdaemon_la_SOURCES = \
	%D%/daemon.c %D%/daemon.h %D%/host.c %D%/host.h %D%/state_check.c %D%/state_check.h \
	%D%/state_salvage.c %D%/state_salvage.h \
	%D%/accept/accept.c %D%/accept/accept.h %D%/accept/accept_case.c %D%/accept/accept_case.h \
	%D%/accept/accept_pending.c %D%/accept/accept_pending.h \
	%D%/accept/accept_rule.c %D%/accept/accept_rule.h \
	%D%/accept/cluster_switch.c %D%/accept/cluster_switch.h \
	%D%/accept/contact.c %D%/accept/contact.h %D%/accept/inquiry.c %D%/accept/inquiry.h \
	%D%/accept/invitation.c %D%/accept/invitation.h %D%/accept/invite.c %D%/accept/invite.h \
	%D%/accept/joining.c %D%/accept/joining.h \
	%D%/disk/clock_row.c %D%/disk/clock_row.h %D%/disk/dump_file.c %D%/disk/dump_file.h \
	%D%/disk/dump_import.c %D%/disk/dump_import.h %D%/disk/file_writer.c %D%/disk/file_writer.h \
	%D%/disk/own_rows.c %D%/disk/own_rows.h %D%/disk/peers_file.c %D%/disk/peers_file.h \
	%D%/disk/persistence.c %D%/disk/persistence.h %D%/disk/recorder.c %D%/disk/recorder.h \
	%D%/keyring/drops.c %D%/keyring/drops.h %D%/keyring/key_changes.c %D%/keyring/key_changes.h \
	%D%/keyring/key_comments.c %D%/keyring/key_comments.h \
	%D%/keyring/key_file.c %D%/keyring/key_file.h \
	%D%/keyring/key_history_file.c %D%/keyring/key_history_file.h \
	%D%/keyring/keys.c %D%/keyring/keys.h \
	%D%/keyring/rejoin_files.c %D%/keyring/rejoin_files.h \
	%D%/loop/driver.c %D%/loop/driver.h %D%/loop/notices.c %D%/loop/notices.h \
	%D%/loop/quorum_log.c %D%/loop/quorum_log.h %D%/loop/turns.c %D%/loop/turns.h \
	%D%/loop/renaming.c %D%/loop/renaming.h \
	%D%/process/daemon_user.c %D%/process/daemon_user.h \
	%D%/process/descriptors.c %D%/process/descriptors.h \
	%D%/process/handover.c %D%/process/handover.h %D%/process/memory.c %D%/process/memory.h \
	%D%/process/options.c %D%/process/options.h %D%/process/reload.c %D%/process/reload.h

DAEMON_LIBS = libdaemon.la libcontrol.la libconf.la libnet.la librotation.la libseal.la \
	libstorage.la libcore.la libbase.la $(LIBEVENT_LIBS) $(JANSSON_LIBS) $(LMDB_LIBS)

sbin_PROGRAMS += rumord
rumord_SOURCES = src/daemon/main.c
rumord_CPPFLAGS = $(libconf_la_CPPFLAGS)
rumord_CFLAGS = $(AM_CFLAGS)
rumord_LDFLAGS = $(AM_LDFLAGS)
if LTO
# A daemon wakes up with cold caches, so a write costs less if it runs through less code. The
# sources are compiled apart from the libraries above, because the tests need those for ld --wrap.
rumord_SOURCES += $(libdaemon_la_SOURCES) $(libcontrol_la_SOURCES) $(libconf_la_SOURCES) \
	$(libnet_la_SOURCES) $(librotation_la_SOURCES) $(libseal_la_SOURCES) \
	$(libstorage_la_SOURCES) $(libcore_la_SOURCES) $(libos_la_SOURCES) \
	$(libformat_la_SOURCES) $(libbase_la_SOURCES)
rumord_CFLAGS += -flto=auto -fno-strict-aliasing
# Across files, gcc warns of paths that cannot be taken. The libraries get all warnings.
rumord_LDFLAGS += -w
rumord_LDADD = $(LIBEVENT_LIBS) $(JANSSON_LIBS) $(LMDB_LIBS) $(SODIUM_LIBS) -lm
else
rumord_LDADD = $(DAEMON_LIBS)
endif
