/* SPDX-License-Identifier: MIT */
#pragma once

/* Restricts the lookups of a static program to the files in /etc and to DNS. Otherwise
 * glibc loads the host's NSS modules, which crash it. Call it first in main(). */
void nss_restrict_if_static(void);
