# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it. The page is part of the program.
WEB_PAGE = \
	src/web/page/index.html \
	src/web/page/page.css \
	src/web/page/page.js \
	src/web/page/dom.js \
	src/web/page/figures.js \
	src/web/page/format.js \
	src/web/page/keys.js \
	src/web/page/members.js \
	src/web/page/writes.js \
	src/web/page/icon.svg \
	src/web/page/icon-problem.svg \
	src/web/page/icon-down.svg

noinst_LTLIBRARIES += libweb.la
libweb_la_SOURCES = \
	src/web/ask.c src/web/ask.h \
	src/web/cluster.c src/web/cluster.h \
	src/web/etag.c src/web/etag.h \
	src/web/files.h \
	src/web/hosts.c src/web/hosts.h \
	src/web/http.c src/web/http.h \
	src/web/link.c src/web/link.h \
	src/web/options.c src/web/options.h \
	src/web/pages.c src/web/pages.h \
	src/web/reach.c src/web/reach.h \
	src/web/recent.c src/web/recent.h \
	src/web/site.c src/web/site.h \
	src/web/target.c src/web/target.h \
	src/web/web.c src/web/web.h
nodist_libweb_la_SOURCES = web_files.c
libweb_la_CPPFLAGS = $(AM_CPPFLAGS) -DSOCKET_PATH='"$(runstatedir)/rumord/ro.sock"'
libweb_la_LIBADD = libos.la

sbin_PROGRAMS += rumor-web
rumor_web_SOURCES = src/web/main.c
rumor_web_LDADD = libweb.la libbase.la $(LIBEVENT_LIBS) $(EVHTTP_LIBS) $(JANSSON_LIBS)

EXTRA_DIST += src/web/embed $(WEB_PAGE)
CLEANFILES += web_files.c

web_files.c: src/web/embed $(WEB_PAGE)
	$(AM_V_GEN)(cd $(srcdir) && sh src/web/embed $(WEB_PAGE)) >$@.tmp && mv $@.tmp $@
