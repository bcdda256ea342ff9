# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it.
noinst_LTLIBRARIES += libcli.la
libcli_la_SOURCES = \
	src/cli/accept.c \
	src/cli/answer.c \
	src/cli/ask.c \
	src/cli/bootstrap.c \
	src/cli/call.c \
	src/cli/candidates.c src/cli/candidates.h \
	src/cli/child.c src/cli/child.h \
	src/cli/cli.c src/cli/cli.h \
	src/cli/command.c src/cli/command.h \
	src/cli/compat.c src/cli/compat.h \
	src/cli/complete.c \
	src/cli/daemon.c src/cli/daemon.h \
	src/cli/del.c \
	src/cli/diff.c \
	src/cli/dump.c src/cli/dump.h \
	src/cli/escape.c src/cli/escape.h \
	src/cli/folder.c src/cli/folder.h \
	src/cli/event.c \
	src/cli/event_queue.c src/cli/event_queue.h \
	src/cli/events.c src/cli/events.h \
	src/cli/facts.c \
	src/cli/follow.c src/cli/follow.h \
	src/cli/forget.c \
	src/cli/get.c \
	src/cli/help.c \
	src/cli/input.c src/cli/input.h \
	src/cli/invocation.c src/cli/invocation.h \
	src/cli/invite.c \
	src/cli/join.c \
	src/cli/key_sorter.c src/cli/key_sorter.h \
	src/cli/keys.c src/cli/keys.h \
	src/cli/leave.c \
	src/cli/list.c \
	src/cli/load.c src/cli/load.h \
	src/cli/load_batch.c src/cli/load_batch.h \
	src/cli/load_check.c \
	src/cli/load_consul.c \
	src/cli/load_dump.c \
	src/cli/load_env.c \
	src/cli/load_etcd.c \
	src/cli/load_input.c src/cli/load_input.h \
	src/cli/load_json.c src/cli/load_json.h \
	src/cli/load_nested.c \
	src/cli/load_parser.c src/cli/load_parser.h \
	src/cli/load_pass.c \
	src/cli/load_rules.c src/cli/load_rules.h \
	src/cli/load_source.c src/cli/load_source.h \
	src/cli/load_stage.c src/cli/load_stage.h \
	src/cli/load_tally.c src/cli/load_tally.h \
	src/cli/lock.c \
	src/cli/loop.c src/cli/loop.h \
	src/cli/members.c \
	src/cli/metrics.c \
	src/cli/mirror.c \
	src/cli/output.c src/cli/output.h \
	src/cli/reach.c \
	src/cli/reload.c \
	src/cli/report.c src/cli/report.h \
	src/cli/set.c \
	src/cli/spool.c src/cli/spool.h \
	src/cli/status.c \
	src/cli/subscription.c src/cli/subscription.h \
	src/cli/touch.c \
	src/cli/version.c \
	src/cli/wait.c src/cli/wait.h \
	src/cli/watch.c \
	src/cli/words.c src/cli/words.h
libcli_la_LIBADD = libos.la
libcli_la_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)

bin_PROGRAMS += rumor
rumor_SOURCES = src/cli/main.c
rumor_LDADD = libcli.la libclient.la libbase.la $(JANSSON_LIBS)
