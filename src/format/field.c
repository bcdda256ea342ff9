/* SPDX-License-Identifier: MIT */
#include "format/field.h"

#include <stdio.h>

#include "base/mem.h"

const char *
field_string(const json_t *object, const char *name)
{
	return json_string_value(json_object_get(object, name));
}

const char *
field_text(const json_t *object, const char *name)
{
	const char *text = field_string(object, name);

	return text != NULL ? text : "";
}

uint64_t
field_count(const json_t *object, const char *name)
{
	double number = json_number_value(json_object_get(object, name));

	return number > 0 && number < 0x1p63 ? (uint64_t)number : 0;
}

bool
field_is_true(const json_t *object, const char *name)
{
	return json_is_true(json_object_get(object, name));
}

char *
field_join(const json_t *strings, const char *separator)
{
	char *text;
	size_t len;
	FILE *stream = mem_open_stream(&text, &len);

	for (size_t i = 0; i < json_array_size(strings); i++) {
		const char *string = json_string_value(json_array_get(strings, i));

		fprintf(stream, "%s%s", i > 0 ? separator : "",
			string != NULL ? string : "");
	}
	(void)fclose(stream);
	return text;
}
