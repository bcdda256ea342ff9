/* SPDX-License-Identifier: MIT */
#pragma once

/* What an administrator can do with the cluster keys. */
enum key_change {
	KEY_CHANGE_ROTATE,   /* makes a new key, which members bring to each other */
	KEY_CHANGE_ADD,      /* adds the key in the text, a line as in a key file */
	KEY_CHANGE_USE,      /* seals with the spare key that the text names */
	KEY_CHANGE_USE_ONLY, /* the same for any key, and removes all others */
	KEY_CHANGE_REMOVE,   /* removes the key that the text names */
};
