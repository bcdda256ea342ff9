/* SPDX-License-Identifier: MIT */
#include "rotation/key_outputs.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"

#define MESSAGE_SIZE 1024

struct key_output *
key_outputs_add(
	struct key_outputs *outputs, enum key_output_kind kind, struct bytes bytes)
{
	struct key_output *output = mem_new(sizeof(*output) + bytes.len + 1);

	output->kind = kind;
	output->len = bytes.len;
	if (bytes.len > 0)
		memcpy(output->bytes, bytes.data, bytes.len);
	if (outputs->first == NULL)
		outputs->first = output;
	else
		outputs->last->next = output;
	outputs->last = output;
	return output;
}

void
key_outputs_log(struct key_outputs *outputs, enum key_output_kind level,
	const char *format, ...)
{
	char text[MESSAGE_SIZE];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	key_outputs_add(outputs, level, bytes_of_string(text));
}

struct key_output *
key_outputs_take(struct key_outputs *outputs)
{
	struct key_output *output = outputs->first;

	if (output != NULL)
		outputs->first = output->next;
	return output;
}
