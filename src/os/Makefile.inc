# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libos.la
libos_la_SOURCES = \
	src/os/cgroup.c src/os/cgroup.h \
	src/os/clock.h \
	src/os/file.c src/os/file.h \
	src/os/log.c src/os/log.h \
	src/os/option.c src/os/option.h \
	src/os/pid1.c src/os/pid1.h \
	src/os/service.c src/os/service.h \
	src/os/socket_file.c src/os/socket_file.h \
	src/os/text_file.c src/os/text_file.h \
	src/os/thread.c src/os/thread.h
