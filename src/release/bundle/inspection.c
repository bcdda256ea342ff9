/* SPDX-License-Identifier: MIT */
#include "release/bundle/inspection.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/args/report.h"
#include "cli/run/daemon.h"
#include "format/field.h"
#include "release/bundle/signature.h"
#include "release/format/layout.h"

static enum rumor_result
read_control(struct inspection *inspection, const struct signer *signer)
{
	struct repository *repository = &inspection->repository;
	json_auto_t *document = NULL;
	enum rumor_result result = repository_get_control(repository, &document);

	if (result == RUMOR_NEGATIVE)
		return RUMOR_OK;
	if (result != RUMOR_OK)
		return report_failure(repository->invocation, result, NULL);

	const char *malformed =
		control_value_parse(document, repository->name, &inspection->control);

	inspection->problem = malformed != NULL
				      ? mem_copy_string(malformed)
				      : signer_verify(signer, &inspection->control);
	if (inspection->problem != NULL)
		control_value_fini(&inspection->control);
	return RUMOR_OK;
}

enum rumor_result
inspection_init(
	struct inspection *inspection, struct invocation *invocation, const char *name)
{
	struct signer signer = {0};
	enum rumor_result result = repository_check_name(invocation, name);

	*inspection = (struct inspection){
		.repository = {.invocation = invocation, .name = name}};
	if (result == RUMOR_OK)
		result = signer_init(&signer, NULL,
			invocation_option(invocation, "allowed-signers"));
	if (result == RUMOR_OK)
		result = daemon_connect(invocation);
	if (result == RUMOR_OK)
		result = read_control(inspection, &signer);
	signer_fini(&signer);
	return result;
}

void
inspection_fini(struct inspection *inspection)
{
	repository_fini(&inspection->repository);
	control_value_fini(&inspection->control);
	free(inspection->problem);
}

enum rumor_result
inspection_require(const struct inspection *inspection)
{
	const char *name = inspection->repository.name;

	if (inspection->problem != NULL)
		return report(RUMOR_DENIED,
			"the control value of %s is not trusted: %s", name,
			inspection->problem);
	if (inspection->control.serial == 0)
		return report(RUMOR_NEGATIVE,
			"no release named %s; list them with rumor release status",
			name);
	return RUMOR_OK;
}

static bool
add_name(void *context, const json_t *item)
{
	const char *key = field_text(item, "key");
	const char *start = key + strcspn(key, "/") + 1;
	size_t len = strcspn(start, "/");
	char *name = mem_format("%.*s", (int)len, start);
	json_t *names = context;
	size_t i = json_array_size(names);

	while (i > 0 &&
		strcmp(json_string_value(json_array_get(names, i - 1)), name) > 0)
		i--;
	if (layout_name_is_valid(name) && start[len] == '/' &&
		(key[0] == FOLLOWING_ROOT[0] ||
			strcmp(start + len + 1, RELEASE_CONTROL) == 0) &&
		(i == 0 || strcmp(json_string_value(json_array_get(names, i - 1)),
				   name) != 0))
		json_array_insert_new(names, i, json_string(name));
	free(name);
	return true;
}

enum rumor_result
inspection_list_names(struct rumor *rumor, json_t *names)
{
	return daemon_list(rumor,
		json_pack("{s[ss] sb}", "prefix", FOLLOWING_ROOT, RELEASE_ROOT,
			"keys_only", 1),
		add_name, names);
}
