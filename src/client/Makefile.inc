# SPDX-License-Identifier: MIT

# What librumor.so.1 and librumor.so.0 share.
noinst_LTLIBRARIES += libclientcore.la
libclientcore_la_SOURCES = \
	%D%/async.c %D%/async.h %D%/ownership.c %D%/ownership.h \
	%D%/call.c %D%/call.h %D%/connection.c %D%/connection.h %D%/keys.c %D%/keys.h \
	%D%/lease.c %D%/lease.h %D%/lease_calls.c %D%/lease_calls.h %D%/lock.c \
	%D%/node_state.c %D%/node_state.h %D%/session.c %D%/session.h \
	%D%/standing.c %D%/standing.h %D%/watch.c %D%/watch.h
libclientcore_la_CPPFLAGS = $(AM_CPPFLAGS) \
	-DSOCKET_PATH_DEFAULT='"$(runstatedir)/rumord/control.sock"'

noinst_LTLIBRARIES += libclient.la
libclient_la_SOURCES = %D%/current.c %D%/epoch.c %D%/epoch.h %D%/view.c \
	%D%/view_feed.c %D%/view_feed.h %D%/view_map.c %D%/view_map.h src/os/thread.c
libclient_la_LIBADD = libclientcore.la

# Both libraries export the same names. With -Bsymbolic-functions each calls its own
# functions when a process has loaded both.
LIBRUMOR_LINK_FLAGS = $(AM_LDFLAGS) -no-undefined -Wl,-Bsymbolic-functions

lib_LTLIBRARIES += librumor.la
librumor_la_SOURCES =
librumor_la_LIBADD = libclient.la libbase.la $(JANSSON_LIBS)
librumor_la_LDFLAGS = $(LIBRUMOR_LINK_FLAGS) -export-symbols-regex '^rumor_' \
	-version-info 3:1:2

# librumor.so.0, for programs that were linked with release 0.1. libtool does not install
# it, because that would replace librumor.so and librumor.la.
COMPAT_REVISION = 1
COMPAT_LIBRARY = librumor.so.0.0.$(COMPAT_REVISION)
noinst_LTLIBRARIES += compat/librumor.la
compat_librumor_la_SOURCES = src/client/compat.c
compat_librumor_la_LIBADD = libclientcore.la libbase.la $(JANSSON_LIBS)
compat_librumor_la_LDFLAGS = $(LIBRUMOR_LINK_FLAGS) -rpath '$(libdir)' \
	-export-symbols $(srcdir)/src/client/compat.sym -version-info 0:$(COMPAT_REVISION):0
EXTRA_compat_librumor_la_DEPENDENCIES = src/client/compat.sym
EXTRA_DIST += src/client/compat.sym

install-exec-hook: install-compat-library
install-compat-library: compat/librumor.la
	if $(LIBTOOL) --features | grep '^enable shared' >/dev/null; then \
		$(INSTALL_PROGRAM) compat/.libs/$(COMPAT_LIBRARY) '$(DESTDIR)$(libdir)' && \
		ln -sf $(COMPAT_LIBRARY) '$(DESTDIR)$(libdir)/librumor.so.0'; \
	fi
uninstall-local: uninstall-compat-library
uninstall-compat-library:
	rm -f '$(DESTDIR)$(libdir)/$(COMPAT_LIBRARY)' '$(DESTDIR)$(libdir)/librumor.so.0'
.PHONY: install-compat-library uninstall-compat-library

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

# tests/compat/abi.test compiles these with the header of each release.
EXTRA_DIST += tests/abi/both.c tests/abi/forked.c tests/abi/calls-0.1.c \
	tests/abi/calls-0.2.c tests/abi/calls-0.3.c tests/abi/probe.h tests/abi/soname-0.c
