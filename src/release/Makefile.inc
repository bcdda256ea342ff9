# SPDX-License-Identifier: MIT
# The formats are also part of the HTTP programs; the rest is part of rumor.
noinst_LTLIBRARIES += librelease.la libreleaseformat.la
libreleaseformat_la_SOURCES = \
	%D%/format/control_value.c %D%/format/control_value.h \
	%D%/format/follower_report.c %D%/format/follower_report.h \
	%D%/format/layout.c %D%/format/layout.h \
	%D%/format/sha256.c %D%/format/sha256.h
libreleaseformat_la_LIBADD = $(SODIUM_LIBS)
librelease_la_SOURCES = \
	%D%/bundle/allowed_signers.c %D%/bundle/allowed_signers.h \
	%D%/bundle/bundle.c %D%/bundle/bundle.h \
	%D%/bundle/bundle_scan.c %D%/bundle/bundle_scan.h \
	%D%/bundle/exclusion.c %D%/bundle/exclusion.h \
	%D%/bundle/inspection.c %D%/bundle/inspection.h \
	%D%/bundle/repository.c %D%/bundle/repository.h \
	%D%/bundle/signature.c %D%/bundle/signature.h \
	%D%/bundle/sshsig.c %D%/bundle/sshsig.h \
	%D%/bundle/tool.c %D%/bundle/tool.h \
	%D%/bundle/withdrawals.c %D%/bundle/withdrawals.h \
	%D%/commands/release.c %D%/commands/release.h \
	%D%/commands/release_delete.c \
	%D%/commands/release_diff.c \
	%D%/commands/release_follow.c \
	%D%/commands/release_push.c \
	%D%/commands/release_status.c \
	%D%/follow/deviations.c %D%/follow/deviations.h \
	%D%/follow/displaced.c %D%/follow/displaced.h \
	%D%/follow/follower_state.c %D%/follow/follower_state.h \
	%D%/follow/installer.c %D%/follow/installer.h \
	%D%/follow/presence.c %D%/follow/presence.h \
	%D%/follow/unpack.c %D%/follow/unpack.h \
	%D%/push/baseline.c %D%/push/baseline.h \
	%D%/push/followers.c %D%/push/followers.h \
	%D%/push/progress.c %D%/push/progress.h \
	%D%/push/pusher.c %D%/push/pusher.h \
	%D%/push/rollout.c %D%/push/rollout.h \
	%D%/release_guard.c %D%/release_guard.h
librelease_la_LIBADD = libreleaseformat.la $(SODIUM_LIBS)

pkglibexec_PROGRAMS = follow-release
follow_release_SOURCES = %D%/launcher/follow_release.c
follow_release_LDADD = libos.la libbase.la
