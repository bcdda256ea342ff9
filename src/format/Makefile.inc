# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libformat.la
libformat_la_SOURCES = \
	%D%/event_key.c %D%/event_key.h \
	%D%/field.c %D%/field.h %D%/history_query.h %D%/invitation_text.c %D%/invitation_text.h \
	%D%/kept.h %D%/key_change.h %D%/key_text.c %D%/key_text.h %D%/lease_terms.h \
	%D%/member_states.c %D%/member_states.h %D%/revision.c %D%/revision.h
