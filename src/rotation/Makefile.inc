# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += librotation.la
librotation_la_SOURCES = \
	%D%/key_forgotten.c %D%/key_forgotten.h %D%/key_grace.c %D%/key_grace.h \
	%D%/key_history.c %D%/key_history.h %D%/key_outputs.c %D%/key_outputs.h \
	%D%/key_request.c %D%/key_request.h %D%/key_retirement.c %D%/key_retirement.h \
	%D%/rotation.c %D%/rotation.h
