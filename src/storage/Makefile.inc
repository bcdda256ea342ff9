# SPDX-License-Identifier: MIT
check_LTLIBRARIES += libstorage.la
libstorage_la_SOURCES = \
	%D%/file_window.c %D%/file_window.h %D%/folder.c %D%/folder.h %D%/history.c %D%/history.h \
	%D%/history_compaction.c %D%/history_compaction.h %D%/history_file.c %D%/history_file.h \
	%D%/history_gaps.c %D%/history_gaps.h %D%/history_index.c %D%/history_index.h \
	%D%/history_search.c %D%/history_search.h %D%/import.h \
	%D%/import_receipt.c %D%/import_receipt.h %D%/journal.c %D%/journal.h %D%/journal_format.h \
	%D%/journal_reader.c %D%/journal_reader.h %D%/journals.c %D%/journals.h \
	%D%/provenance.c %D%/provenance.h %D%/salvage.c %D%/salvage.h \
	%D%/sorted_rows.c %D%/sorted_rows.h %D%/storage.c %D%/storage.h
if LMDB
libstorage_la_SOURCES += %D%/import.c
else
libstorage_la_SOURCES += %D%/import_omitted.c
endif
libstorage_la_LIBADD = libos.la
