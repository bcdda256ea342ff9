/* SPDX-License-Identifier: MIT */
#include "cli/apply/file_set.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

static struct file *
allocate(const char *name, struct bytes content, int mode, const char *access)
{
	size_t name_size = strlen(name) + 1;
	size_t access_size = strlen(access) + 1;
	struct file *file =
		mem_new(sizeof(*file) + name_size + access_size + content.len + 1);
	char *data = file->name + name_size + access_size;

	memcpy(file->name, name, name_size);
	file->access = memcpy(file->name + name_size, access, access_size);
	if (content.len > 0)
		memcpy(data, content.data, content.len);
	file->content = bytes_of(data, content.len);
	file->mode = mode;
	return file;
}

struct file *
file_new(const char *name, struct bytes content, int mode)
{
	return allocate(name, content, mode, "");
}

struct file *
file_new_foreign(const char *name, struct bytes content, int mode, const char *access)
{
	struct file *file = allocate(name, content, mode, access);

	file->is_foreign = true;
	return file;
}

struct file *
file_new_removal(const char *name)
{
	struct file *file = file_new(name, bytes_of(NULL, 0), -1);

	file->is_removal = true;
	return file;
}

static struct file *
file_of(const struct tree_node *node)
{
	return tree_element(node, struct file, node);
}

static struct bytes
key_of(const struct tree_node *node)
{
	assert(node != NULL);
	return bytes_of_string(file_of(node)->name);
}

void
file_set_init(struct file_set *set)
{
	tree_init(&set->tree, key_of);
}

void
file_set_clear(struct file_set *set)
{
	while (set->tree.root != NULL)
		free(file_set_take(set, file_set_first(set)));
}

void
file_set_put(struct file_set *set, struct file *file)
{
	struct file *old = file_set_find(set, file->name);

	if (old != NULL)
		tree_replace(&set->tree, &old->node, &file->node);
	else
		tree_insert(&set->tree, &file->node);
	free(old);
}

struct file *
file_set_take(struct file_set *set, struct file *file)
{
	tree_remove(&set->tree, &file->node);
	return file;
}

struct file *
file_set_find(const struct file_set *set, const char *name)
{
	return file_of(tree_find(&set->tree, bytes_of_string(name)));
}

struct file *
file_set_first(const struct file_set *set)
{
	return file_of(tree_first(&set->tree));
}

struct file *
file_set_next(const struct file *file)
{
	return file_of(tree_next(&file->node));
}

struct file *
file_set_next_below(
	const struct file_set *set, const char *prefix, const struct file *after)
{
	struct file *file =
		after != NULL
			? file_set_next(after)
			: file_of(tree_find_from(&set->tree, bytes_of_string(prefix)));

	return file != NULL && strncmp(file->name, prefix, strlen(prefix)) == 0 ? file
										: NULL;
}
