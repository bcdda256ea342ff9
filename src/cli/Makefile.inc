# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it.
noinst_LTLIBRARIES += libcli.la
libcli_la_SOURCES = \
	src/cli/cli.c src/cli/cli.h \
	src/cli/args/command.c src/cli/args/command.h \
	src/cli/args/compat.c src/cli/args/compat.h \
	src/cli/args/escape.c src/cli/args/escape.h \
	src/cli/args/invocation.c src/cli/args/invocation.h \
	src/cli/args/report.c src/cli/args/report.h \
	src/cli/args/words.c src/cli/args/words.h \
	src/cli/commands/accept.c \
	src/cli/commands/answer.c \
	src/cli/commands/ask.c \
	src/cli/commands/bootstrap.c \
	src/cli/commands/call.c \
	src/cli/commands/candidates.c src/cli/commands/candidates.h \
	src/cli/commands/complete.c \
	src/cli/commands/del.c \
	src/cli/commands/diff.c \
	src/cli/commands/dump.c \
	src/cli/commands/event.c \
	src/cli/commands/facts.c \
	src/cli/commands/forget.c \
	src/cli/commands/get.c \
	src/cli/commands/help.c \
	src/cli/commands/invite.c \
	src/cli/commands/join.c \
	src/cli/commands/keys.c src/cli/commands/keys.h \
	src/cli/commands/leave.c \
	src/cli/commands/list.c \
	src/cli/commands/load.c \
	src/cli/commands/lock.c \
	src/cli/commands/members.c \
	src/cli/commands/metrics.c \
	src/cli/commands/mirror.c \
	src/cli/commands/reach.c \
	src/cli/commands/reload.c \
	src/cli/commands/set.c \
	src/cli/commands/status.c \
	src/cli/commands/table.c src/cli/commands/table.h \
	src/cli/commands/touch.c \
	src/cli/commands/version.c \
	src/cli/commands/wait.c src/cli/commands/wait.h \
	src/cli/commands/watch.c \
	src/cli/io/folder.c src/cli/io/folder.h \
	src/cli/io/input.c src/cli/io/input.h \
	src/cli/io/key_sorter.c src/cli/io/key_sorter.h \
	src/cli/io/output.c src/cli/io/output.h \
	src/cli/io/spool.c src/cli/io/spool.h \
	src/cli/load/dump.h \
	src/cli/load/load_batch.c src/cli/load/load_batch.h \
	src/cli/load/load_consul.c \
	src/cli/load/load_dump.c \
	src/cli/load/load_env.c \
	src/cli/load/load_etcd.c \
	src/cli/load/load_input.c src/cli/load/load_input.h \
	src/cli/load/load_json.c src/cli/load/load_json.h \
	src/cli/load/load_nested.c \
	src/cli/load/load_parser.c src/cli/load/load_parser.h \
	src/cli/load/load_rules.c src/cli/load/load_rules.h \
	src/cli/load/load_source.c src/cli/load/load_source.h \
	src/cli/load/load_stage.c src/cli/load/load_stage.h \
	src/cli/load/load_tally.c src/cli/load/load_tally.h \
	src/cli/run/child.c src/cli/run/child.h \
	src/cli/run/daemon.c src/cli/run/daemon.h \
	src/cli/run/event_queue.c src/cli/run/event_queue.h \
	src/cli/run/events.c src/cli/run/events.h \
	src/cli/run/follow.c src/cli/run/follow.h \
	src/cli/run/loop.c src/cli/run/loop.h \
	src/cli/run/subscription.c src/cli/run/subscription.h
libcli_la_LIBADD = libos.la

bin_PROGRAMS += rumor
rumor_SOURCES = src/cli/main.c
rumor_LDADD = libcli.la libclient.la libbase.la $(JANSSON_LIBS)
