# SPDX-License-Identifier: MIT
if HTTP
noinst_LTLIBRARIES += libhttp.la
endif
libhttp_la_SOURCES = \
	%D%/channel.c %D%/channel.h %D%/hosts.c %D%/hosts.h %D%/input.c %D%/input.h \
	%D%/internal_key.c %D%/internal_key.h \
	%D%/persistence.c %D%/persistence.h %D%/program.c %D%/program.h \
	%D%/requester.c %D%/requester.h \
	%D%/response.c %D%/response.h %D%/server.c %D%/server.h %D%/target.c %D%/target.h
