/* SPDX-License-Identifier: MIT */
#include "os/nss.h"

#include <stdlib.h>
#ifdef __GLIBC__
#include <nss.h>
#endif

void
nss_restrict_if_static(void)
{
#if defined(STATIC_PROGRAMS) && defined(__GLIBC__)
	/* These fail only for lack of memory. */
	if (__nss_configure_lookup("passwd", "files") != 0 ||
		__nss_configure_lookup("group", "files") != 0 ||
		__nss_configure_lookup("initgroups", "files") != 0 ||
		__nss_configure_lookup("hosts", "files dns") != 0)
		abort();
#endif
}
