# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libformat.la
libformat_la_SOURCES = \
	%D%/control_value.c %D%/control_value.h %D%/field.c %D%/field.h \
	%D%/follower_report.c %D%/follower_report.h %D%/history_query.h \
	%D%/instance.c %D%/instance.h %D%/internal_key.c %D%/internal_key.h \
	%D%/invitation_text.c %D%/invitation_text.h %D%/isolation.c %D%/isolation.h %D%/kept.h \
	%D%/key_change.h \
	%D%/key_text.c %D%/key_text.h %D%/layout.c %D%/layout.h %D%/lease_terms.h \
	%D%/member_states.c %D%/member_states.h %D%/registry.c %D%/registry.h \
	%D%/revision.c %D%/revision.h %D%/service_metrics.c %D%/service_metrics.h \
	%D%/sha256.c %D%/sha256.h
