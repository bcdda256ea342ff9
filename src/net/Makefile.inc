# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libnet.la
libnet_la_SOURCES = \
	src/net/greeting.c src/net/greeting.h \
	src/net/host_addresses.c src/net/host_addresses.h \
	src/net/interface.c src/net/interface.h \
	src/net/packet_info.c src/net/packet_info.h \
	src/net/resolver.c src/net/resolver.h \
	src/net/sockaddr.c src/net/sockaddr.h \
	src/net/socket.c src/net/socket.h \
	src/net/strangers.c src/net/strangers.h \
	src/net/tcp.c src/net/tcp.h \
	src/net/tcp_stream.c src/net/tcp_stream.h \
	src/net/udp.c src/net/udp.h
