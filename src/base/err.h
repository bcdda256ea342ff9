/* SPDX-License-Identifier: MIT */
#pragma once

/*
 * The error codes of all modules. A function that can fail in more than one way returns
 * an `enum err`, and its results through `ret_*` parameters, which it only sets when it
 * returns ERR_OK.
 */

enum [[nodiscard]] err {
	ERR_OK = 0,
	ERR_NOT_FOUND,   /* no such key, member or method */
	ERR_INVALID,     /* an argument is not valid */
	ERR_UNREACHABLE, /* there is no answer from that address */
	ERR_TIMEOUT,     /* there was no answer in time */
	ERR_CONFLICT,  /* the key does not have the version that the writer requires */
	ERR_DENIED,    /* the caller does not have the permission */
	ERR_NOT_OWNER, /* the key is a fact of another node */
	ERR_TOO_LARGE, /* a value or key exceeds its maximum length */
	ERR_QUOTA,     /* a maximum number or total size is reached */
	ERR_RATE,      /* there are too many writes a second */
	ERR_LEFT,      /* this node has left the cluster */
	ERR_BUSY,      /* not possible now, but perhaps later */
	ERR_MALFORMED, /* the bytes are not valid in the wire format */
	ERR_VERSION,   /* the wire format has a version that is not supported */
	ERR_FOREIGN,   /* it comes from another cluster */
	ERR_DUPLICATE, /* it already exists */
	ERR_IO,        /* a system call failed; errno has the reason */
	ERR_COUNT,     /* not a code */
};

/* Returns the name of the code in `data.reason` of the control protocol. It never
 * changes. */
const char *err_name(enum err err);

/* Returns a sentence that describes the code, without a full stop. */
const char *err_text(enum err err);
