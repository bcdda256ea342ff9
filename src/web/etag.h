/* SPDX-License-Identifier: MIT */
#pragma once

struct evkeyvalq;

/* Evaluates the If-Match and If-None-Match headers of a GET or HEAD request (RFC 9110
 * 13.2.2) against a strong entity tag, which includes its quotes. Returns the status of
 * the response: 200, 304 or 412. */
int etag_status(const struct evkeyvalq *headers, const char *tag);
