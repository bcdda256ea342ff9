# SPDX-License-Identifier: MIT

noinst_LTLIBRARIES += libclient.la
libclient_la_SOURCES = \
	%D%/async.c %D%/async.h %D%/call.c %D%/call.h %D%/connection.c %D%/connection.h \
	%D%/epoch.c %D%/epoch.h %D%/keys.c %D%/lease.c %D%/lease.h \
	%D%/lease_calls.c %D%/lease_calls.h %D%/lock.c %D%/node_state.c %D%/node_state.h \
	%D%/ownership.c %D%/ownership.h %D%/session.c %D%/session.h \
	%D%/standing.c %D%/standing.h %D%/view.c %D%/view_feed.c %D%/view_feed.h \
	%D%/view_map.c %D%/view_map.h %D%/watch.c %D%/watch.h src/os/thread.c
libclient_la_CPPFLAGS = $(AM_CPPFLAGS) \
	-DSOCKET_PATH_DEFAULT='"$(runstatedir)/rumord/control.sock"'

lib_LTLIBRARIES += librumor.la
librumor_la_SOURCES =
librumor_la_LIBADD = libclient.la libbase.la $(JANSSON_LIBS)
librumor_la_LDFLAGS = $(AM_LDFLAGS) -no-undefined -export-symbols-regex '^rumor_' \
	-version-info 3:1:2

include_HEADERS += src/client/rumor.h

pkgconfigdir = $(libdir)/pkgconfig
pkgconfig_DATA = src/client/rumor.pc
CLEANFILES += src/client/rumor.pc
EXTRA_DIST += src/client/rumor.pc.in

src/client/rumor.pc: $(srcdir)/src/client/rumor.pc.in Makefile
	$(AM_V_GEN)$(MKDIR_P) src/client && $(EXPAND) \
		-e 's|@prefix[@]|$(prefix)|g' \
		-e 's|@includedir[@]|$(includedir)|g' \
		-e 's|@libdir[@]|$(libdir)|g' \
		$(srcdir)/src/client/rumor.pc.in >$@.tmp && mv $@.tmp $@
