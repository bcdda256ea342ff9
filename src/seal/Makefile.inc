# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libseal.la
libseal_la_SOURCES = \
	src/seal/drop.c src/seal/drop.h \
	src/seal/held.c src/seal/held.h \
	src/seal/keyring.c src/seal/keyring.h \
	src/seal/packet.c src/seal/packet.h \
	src/seal/peers.c src/seal/peers.h \
	src/seal/questions.c src/seal/questions.h \
	src/seal/sealed_stream.c src/seal/sealed_stream.h \
	src/seal/sealer.c src/seal/sealer.h \
	src/seal/siv.c src/seal/siv.h \
	src/seal/window.c src/seal/window.h
libseal_la_LIBADD = $(SODIUM_LIBS)
