/* SPDX-License-Identifier: MIT */
#include "consul/catalog.h"

#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "consul/catalog_json.h"
#include "format/field.h"
#include "run.h"

#define INSTANCE "{\"address\": \"10.0.0.2\", \"port\": 80}"
#define KEEP_MS 60000

static struct catalog catalog;
static json_t *response;

static void
set_member(const char *name, const char *id, const char *state)
{
	json_t *member = json_pack("{ss ss ss ss}", "name", name, "id", id, "state",
		state, "address", "[fd00::1]:7117");

	catalog_set_member(&catalog, member);
	json_decref(member);
}

static void
set_key(const char *key, const char *value)
{
	ck_assert_ptr_null(catalog_set_key(&catalog, key, bytes_of_string(value)));
}

static void
publish(void)
{
	catalog_publish(&catalog);
}

static void
set_up(void)
{
	catalog_init(&catalog, KEEP_MS, 1);
	set_member("n1", "1", "alive");
	set_member("n2", "2", "alive");
	set_key("service/web/n2/80", INSTANCE);
	set_key("service/web/n2:80", INSTANCE);
	publish();
}

static void
tear_down(void)
{
	json_decref(response);
	response = NULL;
	catalog_fini(&catalog);
}

/* Sets `response`, and returns the index. */
static uint64_t
get(const char *target)
{
	struct query query;
	char *text;
	size_t len;
	FILE *stream = mem_open_stream(&text, &len);

	ck_assert(query_parse(&query, QUERY_GET, target));
	catalog_json_write(&catalog, &query, "dc1", stream);
	ck_assert_int_eq(fclose(stream), 0);
	json_decref(response);
	response = json_loads(text, JSON_DECODE_ANY, NULL);
	ck_assert_ptr_nonnull(response);

	uint64_t index = catalog_summarize(&catalog, &query).index;

	free(text);
	query_fini(&query);
	return index;
}

static size_t
count(const char *target)
{
	get(target);
	return json_array_size(response);
}

/* A field of a check of the first instance of web. */
static const char *
check_field(size_t number, const char *name)
{
	get("/v1/health/service/web");
	return field_text(
		json_array_get(
			json_object_get(json_array_get(response, 0), "Checks"), number),
		name);
}

START_TEST(a_failing_instance_stays_with_a_critical_check)
{
	uint64_t before = get("/v1/health/service/web");

	ck_assert_str_eq(check_field(1, "Status"), "passing");
	catalog_delete_key(&catalog, "service/web/n2/80");
	set_key("service/web/n2:80",
		"{\"address\": \"10.0.0.2\", \"port\": 80, \"reason\": \"no disk\"}");
	ck_assert_uint_eq(get("/v1/health/service/web"), before);
	publish();
	ck_assert_uint_gt(get("/v1/health/service/web"), before);
	ck_assert_str_eq(check_field(0, "Status"), "passing");
	ck_assert_str_eq(check_field(1, "Status"), "critical");
	ck_assert_str_eq(check_field(1, "Output"), "no disk");
	ck_assert_uint_eq(count("/v1/health/service/web?passing"), 0);
	ck_assert_uint_eq(count("/v1/catalog/service/web"), 1);
	ck_assert_uint_eq(count("/v1/health/state/critical"), 1);
}
END_TEST

START_TEST(a_disabled_instance_is_in_maintenance)
{
	catalog_delete_key(&catalog, "service/web/n2/80");
	set_key("service/+disabled/n2", "new kernel");
	publish();
	ck_assert_str_eq(
		check_field(1, "CheckID"), "_service_maintenance:web:10.0.0.2:80");
	ck_assert_str_eq(check_field(1, "Notes"), "new kernel");
	ck_assert_str_eq(check_field(1, "Status"), "critical");
}
END_TEST

START_TEST(only_what_has_changed_gets_a_new_index)
{
	uint64_t web = get("/v1/health/service/web");
	uint64_t nodes = get("/v1/catalog/nodes");
	uint64_t all = get("/v1/catalog/services");
	uint64_t db = get("/v1/health/service/db");

	set_member("n2", "2", "suspect");
	publish();
	ck_assert_uint_eq(get("/v1/catalog/services"), all);
	set_key("service/db/n1/80", INSTANCE);
	publish();
	ck_assert_uint_eq(get("/v1/health/service/web"), web);
	ck_assert_uint_eq(get("/v1/catalog/nodes"), nodes);
	ck_assert_uint_gt(get("/v1/catalog/services"), all);
	ck_assert_uint_gt(get("/v1/health/service/db"), db);
}
END_TEST

START_TEST(the_last_instance_leaves_a_new_index)
{
	uint64_t before = get("/v1/health/service/web");
	uint64_t all = get("/v1/catalog/services");

	catalog_delete_key(&catalog, "service/web/n2/80");
	catalog_delete_key(&catalog, "service/web/n2:80");
	publish();
	ck_assert_uint_gt(get("/v1/health/service/web"), before);
	ck_assert_uint_gt(get("/v1/catalog/services"), all);
	ck_assert_uint_eq(json_object_size(response), 0);
}
END_TEST

START_TEST(tags_and_labels_select_instances)
{
	set_key("service/web/n1/81", "{\"address\": \"::1\", \"port\": 81, \"tags\": "
				     "[\"v2\"], \"labels\": [\"rule=Host(`a`)\"]}");
	publish();
	ck_assert_uint_eq(count("/v1/catalog/service/WEB"), 2);
	ck_assert_uint_eq(count("/v1/catalog/service/web?tag=V2"), 1);
	ck_assert_uint_eq(count("/v1/health/service/web?tag=v2&tag=rule=Host(`a`)"), 1);
	ck_assert_uint_eq(count("/v1/health/service/web?tag=v2&tag=v3"), 0);
}
END_TEST

START_TEST(a_reinstalled_host_is_one_node)
{
	set_member("n2", "0", "dead");
	set_member("n2", "3", "dead");
	set_member("n3", "4", "left");
	publish();
	ck_assert_uint_eq(count("/v1/catalog/nodes"), 2);
	ck_assert_str_eq(field_text(json_array_get(response, 1), "Address"), "fd00::1");
	ck_assert_str_eq(check_field(0, "Status"), "passing");
}
END_TEST

START_TEST(a_permanent_entry_passes_without_a_member)
{
	set_key("service/web/appliance/80", INSTANCE);
	publish();
	ck_assert_uint_eq(count("/v1/health/service/web?passing"), 2);
	ck_assert_str_eq(check_field(0, "CheckID"), "service:web:10.0.0.2:80");
}
END_TEST

START_TEST(an_isolated_node_keeps_instances_for_a_time)
{
	json_auto_t *list =
		json_pack("{s[{ss ss}]}", "items", "name", "n2", "state", "dead");

	catalog_delete_key(&catalog, "service/web/n2/80");
	set_member("n2", "2", "dead");
	isolation_update(&catalog.isolation, catalog.items, list, 1);
	publish();
	ck_assert_uint_eq(count("/v1/health/service/web?passing"), 1);
	isolation_update(&catalog.isolation, catalog.items, list, 1 + KEEP_MS);
	publish();
	ck_assert_uint_eq(count("/v1/health/service/web?passing"), 0);
	ck_assert_str_eq(check_field(0, "Status"), "critical");
	ck_assert_str_eq(check_field(1, "Output"), "its node is dead");
}
END_TEST

START_TEST(labels_with_a_key_are_metadata)
{
	json_t *wanted = json_pack("{ss ss ss}", "team", "db", "a.b", "c=d", "e", "");

	set_key("service/db/n1/1",
		"{\"address\": \"::1\", \"port\": 1, \"tags\": [\"t=1\"], "
		"\"labels\": [\"team=x\", \"team=db\", \"a.b=c=d\", \"e=\", \"=f\", "
		"\"g\"]}");
	publish();
	get("/v1/catalog/service/db");
	ck_assert(json_equal(
		json_object_get(json_array_get(response, 0), "ServiceMeta"), wanted));
	get("/v1/health/service/db");

	const json_t *service = json_object_get(json_array_get(response, 0), "Service");

	ck_assert(json_equal(json_object_get(service, "Meta"), wanted));
	json_decref(wanted);
}
END_TEST

START_TEST(the_checks_of_a_service_or_node_have_their_own_index)
{
	uint64_t web = get("/v1/health/checks/web");
	uint64_t n1 = get("/v1/health/node/n1");
	uint64_t n2 = get("/v1/health/node/n2");

	set_key("service/db/n1/80", INSTANCE);
	set_member("n3", "3", "alive");
	publish();
	ck_assert_uint_eq(get("/v1/health/checks/web"), web);
	ck_assert_uint_eq(json_array_size(response), 1);
	ck_assert_uint_eq(get("/v1/health/node/n2"), n2);
	ck_assert_uint_eq(json_array_size(response), 2);
	ck_assert_uint_gt(get("/v1/health/node/n1"), n1);

	n1 = get("/v1/health/node/n1");
	catalog_delete_key(&catalog, "service/db/n1/80");
	publish();
	ck_assert_uint_gt(get("/v1/health/node/n1"), n1);

	n1 = get("/v1/health/node/n1");
	set_member("n1", "1", "dead");
	set_member("n2", "2", "dead");
	publish();
	ck_assert_uint_gt(get("/v1/health/node/n1"), n1);
	ck_assert_uint_gt(get("/v1/health/node/n2"), n2);
}
END_TEST

/* What `consul watch` compares. None selects a failing instance with the tag "other",
 * the service db or the node n3. */
static const char *const selections[] = {
	"/v1/health/service/web?tag=v1",
	"/v1/health/service/web?passing",
	"/v1/catalog/service/web?tag=v1",
	"/v1/catalog/node/n2",
	"/v1/health/node/n2",
	"/v1/health/node/appliance",
	"/v1/health/checks/mail",
};

#define TAGGED(tag) "{\"address\": \"10.0.0.2\", \"port\": 81, \"tags\": [\"" tag "\"]}"

/* Publishes, and returns whether the response differs from the one before. */
static bool
changes(const char *target)
{
	get(target);

	json_t *before = json_incref(response);

	publish();
	get(target);

	bool has_changed = !json_equal(before, response);

	json_decref(before);
	return has_changed;
}

START_TEST(a_response_ignores_changes_outside_its_selection)
{
	set_key("service/web/n2/81", TAGGED("v1"));
	set_key("service/web/appliance/81", TAGGED("v1"));
	set_key("service/mail/n2/80", INSTANCE);
	publish();
	set_member("n3", "3", "alive");
	ck_assert(!changes(selections[_i]));
	set_key("service/web/n3:81", TAGGED("other"));
	set_key("service/db/n1/80", INSTANCE);
	ck_assert(!changes(selections[_i]));
	set_member("n3", "3", "dead");
	ck_assert(!changes(selections[_i]));
	set_member("n3", "3", "left");
	catalog_delete_key(&catalog, "service/web/n3:81");
	ck_assert(!changes(selections[_i]));
}
END_TEST

START_TEST(the_checks_in_one_state_ignore_the_others)
{
	set_key("service/web/n1:80", INSTANCE);
	set_member("n3", "3", "dead");
	ck_assert(!changes("/v1/health/state/passing"));
	set_key("service/web/n2/81", TAGGED("v1"));
	set_member("n4", "4", "alive");
	ck_assert(!changes("/v1/health/state/critical"));
}
END_TEST

static const char *const catalog_targets[] = {
	"/v1/catalog/service/web",
	"/v1/catalog/node/n2",
	"/v1/catalog/nodes",
};

START_TEST(the_catalog_ignores_health)
{
	catalog_delete_key(&catalog, "service/web/n2/80");
	ck_assert(!changes(catalog_targets[_i]));
	set_key("service/+disabled/n2", "new kernel");
	ck_assert(!changes(catalog_targets[_i]));
	set_member("n2", "2", "dead");
	ck_assert(!changes(catalog_targets[_i]));
}
END_TEST

/* Publishes, and returns which parts of web's first instance have the new index: the
 * Node, the Service, and the checks of both in lowercase. */
static const char *
modified_parts(void)
{
	static char letters[5];
	size_t len = 0;

	publish();

	uint64_t index = get("/v1/health/service/web");
	const json_t *entry = json_array_get(response, 0);
	const json_t *checks = json_object_get(entry, "Checks");
	const json_t *parts[] = {json_object_get(entry, "Node"),
		json_object_get(entry, "Service"), json_array_get(checks, 0),
		json_array_get(checks, 1)};

	for (size_t i = 0; i < 4; i++)
		if (field_count(parts[i], "ModifyIndex") == index)
			letters[len++] = "NSns"[i];
	letters[len] = '\0';
	return letters;
}

START_TEST(each_object_has_the_index_of_its_last_change)
{
	ck_assert_str_eq(modified_parts(), "NSns");
	catalog_delete_key(&catalog, "service/web/n2/80");
	ck_assert_str_eq(modified_parts(), "s");
	set_key("service/web/n2:80",
		"{\"address\": \"10.0.0.2\", \"port\": 80, \"labels\": [\"a\"]}");
	ck_assert_str_eq(modified_parts(), "Ss");
	set_member("n2", "2", "dead");
	ck_assert_str_eq(modified_parts(), "ns");
	set_member("n2", "3", "alive");
	ck_assert_str_eq(modified_parts(), "Nns");
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("consul_catalog");
	TCase *tcase = add_case(suite, "catalog");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_failing_instance_stays_with_a_critical_check);
	tcase_add_test(tcase, a_disabled_instance_is_in_maintenance);
	tcase_add_test(tcase, only_what_has_changed_gets_a_new_index);
	tcase_add_test(tcase, the_last_instance_leaves_a_new_index);
	tcase_add_test(tcase, tags_and_labels_select_instances);
	tcase_add_test(tcase, a_reinstalled_host_is_one_node);
	tcase_add_test(tcase, a_permanent_entry_passes_without_a_member);
	tcase_add_test(tcase, an_isolated_node_keeps_instances_for_a_time);
	tcase_add_test(tcase, labels_with_a_key_are_metadata);
	tcase_add_test(tcase, the_checks_of_a_service_or_node_have_their_own_index);
	tcase_add_loop_test(tcase, a_response_ignores_changes_outside_its_selection, 0,
		countof(selections));
	tcase_add_test(tcase, the_checks_in_one_state_ignore_the_others);
	tcase_add_loop_test(
		tcase, the_catalog_ignores_health, 0, countof(catalog_targets));
	tcase_add_test(tcase, each_object_has_the_index_of_its_last_change);
	return run_suite(suite);
}
