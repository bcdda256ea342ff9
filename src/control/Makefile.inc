# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libcontrol.la
libcontrol_la_SOURCES = \
	src/control/connection.c src/control/connection.h \
	src/control/server.c \
	src/control/api/control.h \
	src/control/api/invitation.h \
	src/control/api/keys.h \
	src/control/api/reload.h \
	src/control/api/settings.h \
	src/control/call/access.c src/control/call/access.h \
	src/control/call/audit.c src/control/call/audit.h \
	src/control/call/call.c src/control/call/call.h \
	src/control/call/item.c src/control/call/item.h \
	src/control/call/selection.c src/control/call/selection.h \
	src/control/clients/caller.c src/control/clients/caller.h \
	src/control/clients/ephemeral.c src/control/clients/ephemeral.h \
	src/control/clients/feed.c src/control/clients/feed.h \
	src/control/clients/queue.c src/control/clients/queue.h \
	src/control/clients/seats.c src/control/clients/seats.h \
	src/control/clients/server.h \
	src/control/health/compat.c src/control/health/compat.h \
	src/control/health/figure_table.c src/control/health/figure_table.h \
	src/control/health/figures.c src/control/health/figures.h \
	src/control/health/readiness.c src/control/health/readiness.h \
	src/control/health/reason.c src/control/health/reason.h \
	src/control/health/verdict.c src/control/health/verdict.h \
	src/control/methods/bootstrap.c \
	src/control/methods/compat.c src/control/methods/compat.h \
	src/control/methods/diff.c \
	src/control/methods/invitation.c \
	src/control/methods/keys.c \
	src/control/methods/kv.c src/control/methods/kv.h \
	src/control/methods/member.c \
	src/control/methods/methods.c src/control/methods/methods.h \
	src/control/methods/reach.c \
	src/control/methods/reload.c \
	src/control/methods/settle.c \
	src/control/methods/status.c \
	src/control/methods/wait.c \
	src/control/methods/watch.c src/control/methods/watch.h \
	src/control/rpc/compat.c src/control/rpc/compat.h \
	src/control/rpc/failure.c src/control/rpc/failure.h \
	src/control/rpc/line.c src/control/rpc/line.h \
	src/control/rpc/params.c src/control/rpc/params.h \
	src/control/rpc/reply.c src/control/rpc/reply.h
