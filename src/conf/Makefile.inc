# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libconf.la
libconf_la_SOURCES = \
	src/conf/compat.c src/conf/compat.h \
	src/conf/conf.c src/conf/conf.h \
	src/conf/keys.c src/conf/keys.h \
	src/conf/load.c src/conf/load.h \
	src/conf/read.c \
	src/conf/rule.c src/conf/rule.h \
	src/conf/value.c src/conf/value.h
libconf_la_CPPFLAGS = $(AM_CPPFLAGS) \
	-DRUMORD_CONF_FILE='"$(sysconfdir)/rumord/rumord.conf"' \
	-DRUMORD_STATE_DIR='"$(localstatedir)/lib/rumord"' \
	-DRUMORD_RUN_DIR='"$(runstatedir)/rumord"'
libconf_la_LIBADD = libos.la
