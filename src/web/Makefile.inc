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
	src/web/page/releases.js \
	src/web/page/services.js \
	src/web/page/stream.js \
	src/web/page/writes.js \
	src/web/page/icon.svg \
	src/web/page/icon-problem.svg \
	src/web/page/icon-down.svg

if WEB
noinst_LTLIBRARIES += libweb.la
http_programs += rumor-web
endif
libweb_la_SOURCES = \
	%D%/cluster.c %D%/cluster.h %D%/etag.c %D%/etag.h %D%/files.c %D%/files.h \
	%D%/options.c %D%/options.h %D%/pages.c %D%/pages.h %D%/reach.c %D%/reach.h \
	%D%/release_scrape.c %D%/release_scrape.h %D%/release_table.c %D%/release_table.h \
	%D%/releases.c %D%/releases.h %D%/service_scrape.c %D%/service_scrape.h \
	%D%/service_table.c %D%/service_table.h \
	%D%/services.c %D%/services.h %D%/site.c %D%/site.h \
	%D%/web.c %D%/web.h
libweb_la_CPPFLAGS = $(AM_CPPFLAGS) -DSOCKET_PATH='"$(runstatedir)/rumord/ro.sock"' \
	--embed-dir=$(srcdir)/%D%/page
libweb_la_LIBADD = libhttp.la libreleaseformat.la libserviceformat.la libformat.la libos.la

rumor_web_SOURCES = src/web/main.c
rumor_web_LDADD = libweb.la libclient.la libbase.la \
	$(LIBEVENT_LIBS) $(EVHTTP_LIBS) $(JANSSON_LIBS)

EXTRA_DIST += $(WEB_PAGE)
