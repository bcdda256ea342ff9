# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it.
noinst_LTLIBRARIES += libcli.la
libcli_la_SOURCES = \
	%D%/cli.c %D%/cli.h \
	%D%/apply/access_options.c %D%/apply/access_options.h \
	%D%/apply/applier.c %D%/apply/applier.h \
	%D%/apply/directory.c %D%/apply/directory.h \
	%D%/apply/failure.c %D%/apply/failure.h \
	%D%/apply/file_name.c %D%/apply/file_name.h \
	%D%/apply/file_set.c %D%/apply/file_set.h \
	%D%/apply/ledger.c %D%/apply/ledger.h \
	%D%/apply/mirrored_keys.c %D%/apply/mirrored_keys.h \
	%D%/apply/plan.c %D%/apply/plan.h \
	%D%/apply/programs.c %D%/apply/programs.h \
	%D%/apply/saved_object.c %D%/apply/saved_object.h \
	%D%/apply/state_directory.c %D%/apply/state_directory.h \
	%D%/apply/transaction.c %D%/apply/transaction.h \
	%D%/apply/updater.c %D%/apply/updater.h \
	%D%/apply/warnings.c %D%/apply/warnings.h \
	%D%/args/advice.c %D%/args/advice.h \
	%D%/args/command.c %D%/args/command.h \
	%D%/args/escape.c %D%/args/escape.h \
	%D%/args/invocation.c %D%/args/invocation.h \
	%D%/args/literal.c %D%/args/literal.h \
	%D%/args/moment.c %D%/args/moment.h \
	%D%/args/report.c %D%/args/report.h \
	%D%/args/words.c %D%/args/words.h \
	%D%/commands/accept.c \
	%D%/commands/addons.c %D%/commands/addons.h \
	%D%/commands/answer.c \
	%D%/commands/ask.c \
	%D%/commands/bootstrap.c \
	%D%/commands/call.c \
	%D%/commands/candidates.c %D%/commands/candidates.h \
	%D%/commands/complete.c \
	%D%/commands/credential.c %D%/commands/credential.h \
	%D%/commands/del.c \
	%D%/commands/diff.c \
	%D%/commands/dump.c \
	%D%/commands/edit.c \
	%D%/commands/event.c \
	%D%/commands/exec.c \
	%D%/commands/facts.c \
	%D%/commands/forget.c \
	%D%/commands/get.c \
	%D%/commands/help.c \
	%D%/commands/history.c %D%/commands/history.h \
	%D%/commands/invite.c \
	%D%/commands/join.c \
	%D%/commands/keys.c %D%/commands/keys.h \
	%D%/commands/leave.c \
	%D%/commands/list.c \
	%D%/commands/load.c \
	%D%/commands/lock.c \
	%D%/commands/members.c \
	%D%/commands/metrics.c \
	%D%/commands/mirror.c \
	%D%/commands/quorum.c %D%/commands/quorum.h \
	%D%/commands/reach.c \
	%D%/commands/reload.c \
	%D%/commands/render.c \
	%D%/commands/revert.c \
	%D%/commands/set.c \
	%D%/commands/status.c \
	%D%/commands/table.c %D%/commands/table.h \
	%D%/commands/touch.c \
	%D%/commands/version.c \
	%D%/commands/wait.c %D%/commands/wait.h \
	%D%/commands/watch.c \
	%D%/exec/environment.c %D%/exec/environment.h \
	%D%/exec/layers.c %D%/exec/layers.h \
	%D%/exec/protected.c %D%/exec/protected.h \
	%D%/exec/services.c %D%/exec/services.h \
	%D%/exec/template_input.c %D%/exec/template_input.h \
	%D%/io/file_access.c %D%/io/file_access.h \
	%D%/io/input.c %D%/io/input.h \
	%D%/io/output.c %D%/io/output.h \
	%D%/io/state_file.c %D%/io/state_file.h \
	%D%/load/backup.c %D%/load/backup.h \
	%D%/load/document.c %D%/load/document.h \
	%D%/load/dump.h \
	%D%/load/draft.c %D%/load/draft.h \
	%D%/load/env_dialects.c %D%/load/env_dialects.h \
	%D%/load/load_batch.c %D%/load/load_batch.h \
	%D%/load/load_consul.c \
	%D%/load/load_dump.c \
	%D%/load/load_entries.c %D%/load/load_entries.h \
	%D%/load/load_env.c \
	%D%/load/load_etcd.c \
	%D%/load/load_input.c %D%/load/load_input.h \
	%D%/load/load_json.c %D%/load/load_json.h \
	%D%/load/load_nested.c \
	%D%/load/load_parser.c %D%/load/load_parser.h \
	%D%/load/load_rules.c %D%/load/load_rules.h \
	%D%/load/load_source.c %D%/load/load_source.h \
	%D%/load/load_tally.c %D%/load/load_tally.h \
	%D%/run/batch.c %D%/run/batch.h \
	%D%/run/capture.c %D%/run/capture.h \
	%D%/run/child.c %D%/run/child.h \
	%D%/run/daemon.c %D%/run/daemon.h \
	%D%/run/descendants.c %D%/run/descendants.h \
	%D%/run/editor.c %D%/run/editor.h \
	%D%/run/event_log.c %D%/run/event_log.h \
	%D%/run/event_queue.c %D%/run/event_queue.h \
	%D%/run/events.c %D%/run/events.h \
	%D%/run/guard.c %D%/run/guard.h \
	%D%/run/health.c %D%/run/health.h \
	%D%/run/hint.c %D%/run/hint.h \
	%D%/run/loop.c %D%/run/loop.h \
	%D%/run/prefix.c %D%/run/prefix.h \
	%D%/run/signals.c %D%/run/signals.h \
	%D%/run/supervisor.c %D%/run/supervisor.h \
	%D%/run/watch_operand.c %D%/run/watch_operand.h \
	%D%/run/writer.c %D%/run/writer.h
libcli_la_LIBADD = librelease.la libservice.la libformat.la libos.la

bin_PROGRAMS += rumor
rumor_SOURCES = src/cli/main.c
rumor_LDADD = libcli.la libclient.la libbase.la $(JANSSON_LIBS)
