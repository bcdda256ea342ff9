# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libos.la
libos_la_SOURCES = \
	%D%/cgroup.c %D%/cgroup.h %D%/clock.h %D%/file.c %D%/file.h %D%/log.c %D%/log.h \
	%D%/nss.c %D%/nss.h \
	%D%/option.c %D%/option.h %D%/pid1.c %D%/pid1.h %D%/service.c %D%/service.h \
	%D%/socket_file.c %D%/socket_file.h %D%/text_file.c %D%/text_file.h \
	%D%/thread.c %D%/thread.h
