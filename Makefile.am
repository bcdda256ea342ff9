# SPDX-License-Identifier: MIT
# One make for the whole tree. Each directory lists its files in its Makefile.inc.

ACLOCAL_AMFLAGS = -I m4 --install

AM_CPPFLAGS = -include $(top_builddir)/config.h -I$(top_srcdir)/src $(OUR_CPPFLAGS) \
	$(LIBEVENT_CFLAGS) $(EVHTTP_CFLAGS) $(JANSSON_CFLAGS) $(LMDB_CFLAGS) $(SODIUM_CFLAGS) \
	$(XXHASH_CFLAGS)
AM_CFLAGS = $(OUR_CFLAGS)
AM_LDFLAGS = $(OUR_LDFLAGS)

EXTRA_DIST = bootstrap quickstart run-tests package LICENSE .clang-format .editorconfig \
	debian packaging tools/find-compiler
BUILT_SOURCES =
CLEANFILES =
bin_PROGRAMS =
sbin_PROGRAMS = $(http_programs)
http_programs =
lib_LTLIBRARIES =
noinst_LTLIBRARIES =
check_LTLIBRARIES =
include_HEADERS =
check_PROGRAMS =
EXTRA_PROGRAMS =
dist_check_SCRIPTS =
TESTS =

include src/base/Makefile.inc
include src/format/Makefile.inc
include src/os/Makefile.inc
include src/wire/Makefile.inc
include src/seal/Makefile.inc
include src/gossip/Makefile.inc
include src/rotation/Makefile.inc
include src/sim/Makefile.inc
include src/net/Makefile.inc
include src/storage/Makefile.inc
include src/conf/Makefile.inc
include src/control/Makefile.inc
include src/daemon/Makefile.inc
include src/client/Makefile.inc
include src/cli/Makefile.inc
include src/release/Makefile.inc
include src/service/Makefile.inc
include src/http/Makefile.inc
include src/web/Makefile.inc
include src/consul/Makefile.inc
include etc/Makefile.inc
include completions/Makefile.inc
include man/Makefile.inc
include systemd/Makefile.inc
include docs/Makefile.inc
include examples/Makefile.inc
include tests/Makefile.inc
include bench/Makefile.inc

install-data-hook: install-call-pages install-documents install-example-links
uninstall-hook: uninstall-call-pages uninstall-documents uninstall-example-links

# Files with install paths in them are made at make time, so that every path
# variable is fully expanded.
EXPAND = $(SED) \
	-e 's|@sbindir[@]|$(sbindir)|g' \
	-e 's|@bindir[@]|$(bindir)|g' \
	-e 's|@sysconfdir[@]|$(sysconfdir)|g' \
	-e 's|@localstatedir[@]|$(localstatedir)|g' \
	-e 's|@runstatedir[@]|$(runstatedir)|g' \
	-e 's|@VERSION[@]|$(PACKAGE_VERSION)|g'
