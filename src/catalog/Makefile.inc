# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libcatalog.la
libcatalog_la_SOURCES = %D%/instance.c %D%/instance.h
