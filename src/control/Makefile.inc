# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libcontrol.la
libcontrol_la_SOURCES = \
	src/control/access.c src/control/access.h \
	src/control/audit.c src/control/audit.h \
	src/control/call.c src/control/call.h \
	src/control/caller.c src/control/caller.h \
	src/control/compat.c src/control/compat.h \
	src/control/connection.c src/control/connection.h \
	src/control/control.h \
	src/control/diff.c \
	src/control/ephemeral.c src/control/ephemeral.h \
	src/control/failure.c src/control/failure.h \
	src/control/feed.c src/control/feed.h \
	src/control/figures.c src/control/figures.h \
	src/control/invitation.c src/control/invitation.h \
	src/control/item.c src/control/item.h \
	src/control/keys.c src/control/keys.h \
	src/control/kv.c src/control/kv.h \
	src/control/line.c src/control/line.h \
	src/control/member.c \
	src/control/methods.c src/control/methods.h \
	src/control/params.c src/control/params.h \
	src/control/queue.c src/control/queue.h \
	src/control/reach.c \
	src/control/readiness.c src/control/readiness.h \
	src/control/reload.c src/control/reload.h \
	src/control/reply.c src/control/reply.h \
	src/control/seats.c src/control/seats.h \
	src/control/selection.c src/control/selection.h \
	src/control/server.c src/control/server.h \
	src/control/settings.h \
	src/control/settle.c \
	src/control/status.c \
	src/control/verdict.c src/control/verdict.h \
	src/control/verdict_keys.c src/control/verdict_keys.h \
	src/control/wait.c \
	src/control/watch.c src/control/watch.h
libcontrol_la_CFLAGS = $(AM_CFLAGS) $(LIBEVENT_CFLAGS) $(JANSSON_CFLAGS)
