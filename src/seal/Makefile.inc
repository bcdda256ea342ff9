# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libseal.la
libseal_la_SOURCES = \
	%D%/cipher.c %D%/cipher.h %D%/drop.c %D%/drop.h %D%/handshake.c %D%/handshake.h \
	%D%/held.c %D%/held.h %D%/initiator.c %D%/initiator.h %D%/keyring.c %D%/keyring.h \
	%D%/negotiation.c %D%/negotiation.h %D%/noise.c %D%/noise.h %D%/peer_control.c \
	%D%/peer_control.h %D%/peers.c %D%/peers.h %D%/responder.c %D%/responder.h \
	%D%/sealed_stream.c %D%/sealed_stream.h %D%/sealer.c %D%/sealer.h %D%/sealer_parts.h \
	%D%/sealer_reload.c %D%/session.c %D%/session.h %D%/window.c %D%/window.h
libseal_la_LIBADD = $(SODIUM_LIBS)
