# SPDX-License-Identifier: MIT
check_LTLIBRARIES += libconf.la
libconf_la_SOURCES = \
	%D%/conf.c %D%/conf.h %D%/keys.c %D%/keys.h \
	%D%/load.c %D%/load.h %D%/read.c %D%/rule.c %D%/rule.h %D%/value.c %D%/value.h
libconf_la_CPPFLAGS = $(AM_CPPFLAGS) \
	-DRUMORD_CONF_FILE='"$(sysconfdir)/rumord/rumord.conf"' \
	-DRUMORD_STATE_DIR='"$(localstatedir)/lib/rumord"' \
	-DRUMORD_RUN_DIR='"$(runstatedir)/rumord"'
libconf_la_LIBADD = libos.la
