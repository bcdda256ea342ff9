# SPDX-License-Identifier: MIT
# All but main(), so that the tests can link it.
if CONSUL
noinst_LTLIBRARIES += libconsul.la
http_programs += rumor-consul
endif
libconsul_la_SOURCES = \
	%D%/api.c %D%/api.h %D%/catalog.c %D%/catalog.h %D%/catalog_json.c %D%/catalog_json.h \
	%D%/consul.c %D%/consul.h %D%/duration.c %D%/duration.h %D%/feed.c %D%/feed.h \
	%D%/index.c %D%/index.h %D%/kv_json.c %D%/kv_json.h %D%/mirror.c %D%/mirror.h \
	%D%/operations.c %D%/operations.h %D%/options.c %D%/options.h %D%/query.c %D%/query.h \
	%D%/reads.c %D%/reads.h %D%/settings.h %D%/subscription.c %D%/subscription.h \
	%D%/token.c %D%/token.h %D%/writes.c %D%/writes.h
libconsul_la_CPPFLAGS = $(AM_CPPFLAGS) -DSOCKET_DIRECTORY='"$(runstatedir)/rumord"'
libconsul_la_LIBADD = libhttp.la libserviceformat.la libformat.la libos.la

rumor_consul_SOURCES = src/consul/main.c
rumor_consul_LDADD = libconsul.la libclient.la libbase.la \
	$(LIBEVENT_LIBS) $(EVHTTP_LIBS) $(JANSSON_LIBS)
