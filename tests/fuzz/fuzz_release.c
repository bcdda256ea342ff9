/* SPDX-License-Identifier: MIT */
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "base/mem.h"
#include "release/bundle/bundle.h"
#include "release/format/control_value.h"
#include "release/format/follower_report.h"
#include "release/format/layout.h"
#include "release/format/sha256.h"
#include "release/push/progress.h"
#include "fuzz.h"

/*
 * A value that any member can write, read as a bundle, a control value and a report.
 * What is accepted is safe to act on, and is the same after it has been written again.
 */

#define NAME "app"

static void
check_path(const char *path)
{
	char *enclosed = mem_format("/%s/", path);

	MUST(strstr(enclosed, "//") == NULL);
	MUST(strstr(enclosed, "/./") == NULL);
	MUST(strstr(enclosed, "/../") == NULL);
	MUST(strstr(enclosed, "/.rumor-mirror") == NULL);
	MUST(strchr(path, '\n') == NULL);
	free(enclosed);
}

/* A contained target climbs no higher than the top, and then only descends. */
static void
check_link(const struct bundle *bundle, const struct bundle_file *link)
{
	const char *target = link->content;
	const char *slash = link->path;

	MUST(link->len > 0 && strlen(target) == link->len);
	if (!bundle_contains_target(bundle, link))
		return;
	target += strncmp(target, "./", 2) == 0 ? 2 : 0;
	for (; strncmp(target, "../", 3) == 0; target += 3) {
		slash = strchr(slash + 1, '/');
		MUST(slash != NULL);
	}
	check_path(target);
}

static void
check_bundle(struct bytes text)
{
	struct sha256 digest = sha256_compute(text);
	struct bundle bundle;
	struct bundle again;

	if (bundle_parse(text, NAME, &digest, &bundle) != NULL)
		return;
	for (size_t i = 0; i < bundle.file_count; i++) {
		const char *path = bundle.files[i].path;
		size_t len = strlen(path);

		check_path(path);
		MUST(bundle.files[i].mode <= 0777);
		if (bundle.files[i].is_link)
			check_link(&bundle, &bundle.files[i]);
		for (size_t j = 0; j < bundle.file_count; j++) {
			const char *other = bundle.files[j].path;

			MUST(i == j || strncmp(path, other, len) != 0 ||
				(other[len] != '\0' && other[len] != '/'));
		}
	}

	char *encoded = bundle_encode(&bundle, NAME);

	MUST(bundle_parse(bytes_of_string(encoded), NAME, &bundle.digest, &again) ==
		NULL);
	MUST(bundle_has_same_files(&bundle, &again, 0));
	free(encoded);
	bundle_fini(&again);
	bundle_fini(&bundle);
}

/* Whatever a pusher makes of an accepted value, followers accept too. */
static void
check_encoding(struct control_value *value)
{
	struct control_value again;

	control_value_encode(value, NAME);
	MUST(control_value_parse(value->document, NAME, &again) == NULL);
	control_value_encode(&again, NAME);
	MUST(control_value_equal(value, &again));
	control_value_fini(&again);
}

static void
check_control(json_t *document)
{
	struct control_value value;

	if (control_value_parse(document, NAME, &value) != NULL)
		return;
	MUST(value.serial > 0 && value.serial <= SERIAL_MAX);
	MUST(control_value_equal(&value, &value));
	check_encoding(&value);
	control_value_promote(&value, value.candidate);
	check_encoding(&value);
	for (size_t count = 0; control_value_predecessor(&value) != NULL; count++) {
		MUST(count < PREVIOUS_COUNT_MAX);
		control_value_promote(&value, *control_value_predecessor(&value));
		check_encoding(&value);
	}
	control_value_fini(&value);
}

static void
check_report(const json_t *document)
{
	struct follower_report report;
	struct follower_report again;

	if (!follower_report_parse(document, &report))
		return;

	json_t *encoded = follower_report_encode(&report);
	char *quoted = progress_quote("node", report.output);

	MUST(follower_report_parse(encoded, &again));
	MUST(again.outcome == report.outcome && again.serial == report.serial);
	MUST(sha256_equal(&again.digest, &report.digest));
	MUST(strpbrk(quoted, "\033\r\a\b") == NULL);
	check_control(report.accepted);
	free(quoted);
	json_decref(encoded);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct bytes text = bytes_of(data, size);
	json_t *document = layout_parse(text);

	check_bundle(text);
	check_control(document);
	check_report(document);
	json_decref(document);
	return 0;
}
