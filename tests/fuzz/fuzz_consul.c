/* SPDX-License-Identifier: MIT */
#include <string.h>
#include <sys/queue.h>

#include <event2/http.h>
#include <event2/keyvalq_struct.h>

#include "consul/catalog_json.h"
#include "consul/kv_json.h"
#include "consul/query.h"
#include "consul/token.h"
#include "fuzz.h"
#include "http/persistence.h"
#include "http/target.h"
#include "lines.h"

/*
 * What rumor-consul parses, one item a line:
 *
 *   GET TARGET, PUT TARGET, DELETE TARGET   a request
 *   HEADER NAME:VALUE                       a header
 *   TOKEN TEXT                              a token file
 *   MEMBER NAME                             a member, alive or dead in turn
 *   KEY VALUE, or KEY alone                 a key is written, or deleted
 */

struct state {
	struct mirror mirror;
	struct catalog catalog;
	uint64_t now_ms;
};

static void
check_response(struct state *state, const struct query *query)
{
	char *text;
	size_t len;
	FILE *stream = mem_open_stream(&text, &len);
	bool is_json = true;

	if (query->endpoint == QUERY_KV) {
		is_json = kv_json_write(&state->mirror, query, stream) &&
			  (!query->is_raw || query_has_prefix(query));
		MUST(mirror_summarize(
			     &state->mirror, query->name, query_has_prefix(query))
				.index <= state->mirror.index);
	} else if (query_is_about_self(query)) {
		catalog_json_write_self(NULL, true, query, "dc1", stream);
	} else {
		catalog_publish(&state->catalog);
		catalog_json_write(&state->catalog, query, "dc1", stream);
		MUST(catalog_summarize(&state->catalog, query).index != 0);
	}
	MUST(fclose(stream) == 0);

	json_t *value =
		json_loadb(text, len, JSON_DECODE_ANY | JSON_REJECT_DUPLICATES, NULL);

	MUST(!is_json || value != NULL);
	json_decref(value);
	free(text);
}

static void
check_request(struct state *state, enum query_method method, const char *target)
{
	const char *parameters = strchr(target, '?');
	struct query query;

	if (!target_is_valid(target))
		return;
	if (query_parse(&query, method, target)) {
		MUST(bytes_is_utf8(bytes_of_string(query.name)));
		MUST(query.name[0] != '/' && strstr(query.name, "//") == NULL);
		MUST(query.wait_us <= QUERY_WAIT_US_MAX);
		MUST(parameters == NULL || strstr(parameters, "&acquire=") == NULL);
		if (method == QUERY_GET)
			check_response(state, &query);
		else
			MUST(query.endpoint == QUERY_KV &&
				(query.name[0] != '\0' || query.is_recursive));
	} else {
		MUST(query.error != NULL);
		MUST(query.error_status >= 400 ||
			(query.error_status == 301 &&
				strncmp(query.error, "/v1/", 4) == 0));
	}
	query_fini(&query);
}

static void
check_header(const char *line)
{
	struct evkeyvalq headers = TAILQ_HEAD_INITIALIZER(headers);
	char *name = mem_copy_string(line);
	char *value = name;

	MUST(!token_is_in_line("secret", bytes_of_string(line)) ||
		strstr(line, "secret") != NULL || strchr(line, '%') != NULL);
	strsep(&value, ":");
	if (value != NULL && evhttp_add_header(&headers, name, value) == 0) {
		MUST(!token_is_presented("secret", &headers, NULL) ||
			strstr(value, "secret") != NULL);
		MUST(!persistence_is_framed(&headers) || strchr(name, ' ') == NULL);
	}
	evhttp_clear_headers(&headers);
	free(name);
}

static void
check_token(const char *line)
{
	char *text = mem_copy_string(line);
	char *token = token_parse(text);

	MUST(token == NULL || (token[0] != '\0' && strstr(line, token) != NULL));
	free(token);
	free(text);
}

static void
set_member(struct state *state, const char *name)
{
	json_t *member = json_pack("{ss ss ss ss}", "name", name, "id", name, "address",
		name, "state", state->now_ms / 1000 % 2 == 0 ? "alive" : "dead");

	if (member != NULL)
		catalog_set_member(&state->catalog, member);
	json_decref(member);
}

/* The daemon admits only such keys. */
static void
change_key(struct state *state, const char *key, const char *value)
{
	struct bytes name = bytes_of_string(key);

	if (name.len == 0 || !bytes_is_utf8(name) || bytes_has_control(name))
		return;
	if (value == NULL) {
		mirror_delete(&state->mirror, key);
		catalog_delete_key(&state->catalog, key);
	} else {
		mirror_set(&state->mirror, key, bytes_of_string(value), "1");
		catalog_set_key(&state->catalog, key, bytes_of_string(value));
	}
}

static void
check_line(void *context, const char *name, const char *value)
{
	struct state *state = context;

	state->now_ms += 1000;
	if (value != NULL && strcmp(name, "GET") == 0)
		check_request(state, QUERY_GET, value);
	else if (value != NULL && strcmp(name, "PUT") == 0)
		check_request(state, QUERY_PUT, value);
	else if (value != NULL && strcmp(name, "DELETE") == 0)
		check_request(state, QUERY_DELETE, value);
	else if (value != NULL && strcmp(name, "HEADER") == 0)
		check_header(value);
	else if (value != NULL && strcmp(name, "TOKEN") == 0)
		check_token(value);
	else if (value != NULL && strcmp(name, "MEMBER") == 0)
		set_member(state, value);
	else
		change_key(state, name, value);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct state state = {0};

	mirror_init(&state.mirror, 1);
	catalog_init(&state.catalog, 5000, 1);
	for_each_line(bytes_of(data, size), check_line, &state);
	catalog_fini(&state.catalog);
	mirror_fini(&state.mirror);
	return 0;
}
