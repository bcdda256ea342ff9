# SPDX-License-Identifier: MIT
check_LTLIBRARIES += libcontrol.la
libcontrol_la_SOURCES = \
	%D%/connection.c %D%/connection.h %D%/server.c \
	%D%/api/control.h %D%/api/invitation.h %D%/api/keys.h %D%/api/reload.h %D%/api/settings.h \
	%D%/api/history.h \
	%D%/call/access.c %D%/call/access.h %D%/call/audit.c %D%/call/audit.h \
	%D%/call/call.c %D%/call/call.h %D%/call/item.c %D%/call/item.h \
	%D%/call/gate.c %D%/call/gate.h %D%/call/selection.c %D%/call/selection.h \
	%D%/clients/caller.c %D%/clients/caller.h %D%/clients/ephemeral.c %D%/clients/ephemeral.h \
	%D%/clients/feed.c %D%/clients/feed.h %D%/clients/queue.c %D%/clients/queue.h \
	%D%/clients/holds.c %D%/clients/holds.h \
	%D%/clients/seats.c %D%/clients/seats.h %D%/clients/server.h \
	%D%/clients/topics.c %D%/clients/topics.h \
	%D%/health/figure_table.c %D%/health/figure_table.h \
	%D%/health/figures.c %D%/health/figures.h %D%/health/readiness.c %D%/health/readiness.h \
	%D%/health/quorum.c %D%/health/quorum.h \
	%D%/health/reason.c %D%/health/reason.h %D%/health/verdict.c %D%/health/verdict.h \
	%D%/methods/bootstrap.c %D%/methods/diff.c \
	%D%/methods/forget.c %D%/methods/history.c %D%/methods/history.h %D%/methods/revert.c \
	%D%/methods/invitation.c %D%/methods/keys.c %D%/methods/kv.c %D%/methods/kv.h \
	%D%/methods/member.c %D%/methods/methods.c %D%/methods/methods.h %D%/methods/reach.c \
	%D%/methods/reload.c %D%/methods/settle.c \
	%D%/methods/lock.c %D%/methods/lock.h \
	%D%/methods/settle.h %D%/methods/status.c %D%/methods/wait.c \
	%D%/methods/watch.c %D%/methods/watch.h \
	%D%/rpc/arena.c %D%/rpc/arena.h \
	%D%/rpc/failure.c %D%/rpc/failure.h \
	%D%/rpc/line.c %D%/rpc/line.h \
	%D%/rpc/params.c %D%/rpc/params.h \
	%D%/rpc/plain_json.c %D%/rpc/plain_json.h \
	%D%/rpc/reply.c %D%/rpc/reply.h
