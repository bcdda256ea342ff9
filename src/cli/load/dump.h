/* SPDX-License-Identifier: MIT */
#pragma once

/*
 * The format of a dump, which `dump` writes and `load` reads. Each line is a JSON
 * object. The first line says where the dump comes from. The last line has the number
 * of items; without it a dump that was cut short would look complete:
 *
 *   {"dump":"begin","format":1,"cluster":"c","node":"n","time":"2026-...","count":2}
 *   {"key":"a","value":"x","version":"...","origin":"n","modified":"2026-..."}
 *   {"key":"b","value_b64":"/w==",...,"expires":"2026-..."}
 *   {"dump":"end","count":2}
 *
 * `count` in the first line is approximate and only used to show progress. If only keys
 * with a prefix are dumped, the line has `prefix` instead. Items are those of kv.list,
 * without `ttl_ms`, which would be wrong by the time they are loaded.
 *
 * The first line has `state_id`, for backup.h. Up to 0.7, it has "incomplete":true if
 * the node was not initialized.
 */
#define DUMP_FORMAT 1
