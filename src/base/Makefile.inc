# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libbase.la
libbase_la_SOURCES = \
	%D%/address.c %D%/address.h %D%/backoff.h %D%/base64.h \
	%D%/budget.c %D%/budget.h %D%/buffer.c %D%/buffer.h %D%/bytes.c %D%/bytes.h \
	%D%/edit_distance.c %D%/edit_distance.h %D%/endpoint.c %D%/endpoint.h %D%/err.c %D%/err.h \
	%D%/hash.c %D%/hash.h %D%/heap.c %D%/heap.h \
	%D%/host_port.c %D%/host_port.h %D%/mem.c %D%/mem.h %D%/now.h %D%/pack.c %D%/pack.h \
	%D%/line_separator.c %D%/line_separator.h %D%/min_max.h \
	%D%/printable.c %D%/printable.h %D%/prng.c %D%/prng.h %D%/shares.c %D%/shares.h %D%/size.h \
	%D%/table.c %D%/table.h %D%/text.c %D%/text.h %D%/timestamp.c %D%/timestamp.h \
	%D%/tree.c %D%/tree.h %D%/units.c %D%/units.h
libbase_la_LIBADD = $(SODIUM_LIBS)
