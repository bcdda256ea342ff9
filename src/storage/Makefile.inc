# SPDX-License-Identifier: MIT
noinst_LTLIBRARIES += libstorage.la
libstorage_la_SOURCES = \
	src/storage/file_window.c src/storage/file_window.h \
	src/storage/folder.c src/storage/folder.h \
	src/storage/import.c src/storage/import.h \
	src/storage/import_receipt.c src/storage/import_receipt.h \
	src/storage/journal.c src/storage/journal.h \
	src/storage/journal_format.h \
	src/storage/journal_reader.c src/storage/journal_reader.h \
	src/storage/journals.c src/storage/journals.h \
	src/storage/salvage.c src/storage/salvage.h \
	src/storage/sorted_rows.c src/storage/sorted_rows.h \
	src/storage/storage.c src/storage/storage.h
libstorage_la_LIBADD = libos.la
