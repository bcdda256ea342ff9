# SPDX-License-Identifier: MIT
# The core, base + wire + gossip: everything that runs without I/O. It links with nothing
# but libc, libm and libsodium, so a stray call is a link error in the unit tests.
noinst_LTLIBRARIES += libcore.la
libcore_la_LIBADD = libformat.la libbase.la
libcore_la_SOURCES = \
	%D%/header.c %D%/header.h %D%/limits.h %D%/member_info.c %D%/member_info.h \
	%D%/message.c %D%/message.h %D%/record.c %D%/record.h %D%/voters.c %D%/voters.h
