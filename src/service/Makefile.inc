# SPDX-License-Identifier: MIT
# The formats are also part of the HTTP programs; the rest is part of rumor.
noinst_LTLIBRARIES += libservice.la libserviceformat.la
libserviceformat_la_SOURCES = \
	%D%/format/instance.c %D%/format/instance.h \
	%D%/format/isolation.c %D%/format/isolation.h \
	%D%/format/registry.c %D%/format/registry.h \
	%D%/format/service_metrics.c %D%/format/service_metrics.h
libservice_la_SOURCES = \
	%D%/commands/service.c %D%/commands/service.h \
	%D%/commands/service_list.c \
	%D%/commands/service_maintenance.c \
	%D%/commands/service_register.c \
	%D%/listing/listing.c %D%/listing/listing.h \
	%D%/listing/listing_file.c %D%/listing/listing_file.h \
	%D%/listing/listing_watch.c %D%/listing/listing_watch.h \
	%D%/listing/zone.c %D%/listing/zone.h \
	%D%/register/maintenance.c %D%/register/maintenance.h \
	%D%/register/registrar.c %D%/register/registrar.h \
	%D%/register/registration.c %D%/register/registration.h \
	%D%/register/status_key.c %D%/register/status_key.h
libservice_la_LIBADD = libserviceformat.la
