# SPDX-License-Identifier: MIT
check_LTLIBRARIES += libnet.la
libnet_la_SOURCES = \
	%D%/greeting.c %D%/greeting.h %D%/host_addresses.c %D%/host_addresses.h \
	%D%/interface.c %D%/interface.h %D%/packet_info.c %D%/packet_info.h \
	%D%/refusals.c %D%/refusals.h \
	%D%/resolver.c %D%/resolver.h %D%/sockaddr.c %D%/sockaddr.h %D%/socket.c %D%/socket.h \
	%D%/strangers.c %D%/strangers.h %D%/tcp.c %D%/tcp.h %D%/tcp_stream.c %D%/tcp_stream.h \
	%D%/udp.c %D%/udp.h
