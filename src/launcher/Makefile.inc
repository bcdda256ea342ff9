# SPDX-License-Identifier: MIT
pkglibexec_PROGRAMS = follow-release
follow_release_SOURCES = %D%/follow_release.c
follow_release_LDADD = libos.la libbase.la
