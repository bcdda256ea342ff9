# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libbase.la
libbase_la_SOURCES = \
	src/base/address.c src/base/address.h \
	src/base/backoff.h \
	src/base/base64.c src/base/base64.h \
	src/base/budget.c src/base/budget.h \
	src/base/buffer.c src/base/buffer.h \
	src/base/bytes.c src/base/bytes.h \
	src/base/edit_distance.c src/base/edit_distance.h \
	src/base/endpoint.c src/base/endpoint.h \
	src/base/err.c src/base/err.h \
	src/base/hash.c src/base/hash.h \
	src/base/heap.c src/base/heap.h \
	src/base/host_port.c src/base/host_port.h \
	src/base/invitation_text.c src/base/invitation_text.h \
	src/base/kept.h \
	src/base/key_text.c src/base/key_text.h \
	src/base/mem.c src/base/mem.h \
	src/base/now.h \
	src/base/pack.c src/base/pack.h \
	src/base/patience.c src/base/patience.h \
	src/base/printable.c src/base/printable.h \
	src/base/prng.c src/base/prng.h \
	src/base/shares.c src/base/shares.h \
	src/base/size.h \
	src/base/table.c src/base/table.h \
	src/base/text.c src/base/text.h \
	src/base/timestamp.c src/base/timestamp.h \
	src/base/tree.c src/base/tree.h \
	src/base/units.c src/base/units.h
