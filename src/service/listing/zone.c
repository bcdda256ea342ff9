/* SPDX-License-Identifier: MIT */
#include "service/listing/zone.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/address.h"
#include "base/err.h"
#include "base/mem.h"
#include "base/now.h"
#include "cli/args/report.h"
#include "format/field.h"
#include "os/clock.h"
#include "service/format/instance.h"

#define DNS_LABEL_LEN_MAX 63
#define SOA "@ IN SOA localhost. hostmaster "

/* Of a name that is relative to the domain: two labels. */
#define NAME_SIZE ((size_t)2 * (DNS_LABEL_LEN_MAX + 2))
#define TARGET_SIZE sizeof("0123456789abcdef0123456789abcdef.v6.addr")
#define DATA_SIZE (sizeof("AAAA ") + ADDRESS_TEXT_SIZE)

struct record {
	char name[NAME_SIZE];
	char data[DATA_SIZE]; /* with the type */
};

struct records {
	struct record *all;
	size_t count;
	size_t size;
};

/* --- collecting records --- */

static void
add_record(struct records *records, const char *name, const char *data)
{
	records->all = mem_grow(
		records->all, records->count, &records->size, sizeof(*records->all));

	struct record *record = &records->all[records->count++];

	snprintf(record->name, sizeof(record->name), "%s", name);
	snprintf(record->data, sizeof(record->data), "%s", data);
}

/* Node names need not be valid in DNS, and one node can register several addresses. The
 * three labels keep these names apart from those of services and tags. */
static void
format_target(const char *host, char target[TARGET_SIZE])
{
	struct address address = {0};
	const uint8_t *ip = address.ip;

	if (address_parse(host, 1, &address) == ERR_OK && address.family == 4) {
		snprintf(target, TARGET_SIZE, "%u-%u-%u-%u.v4.addr", ip[0], ip[1],
			ip[2], ip[3]);
		return;
	}
	for (size_t i = 0; i < sizeof(address.ip); i++)
		snprintf(target + 2 * i, TARGET_SIZE - 2 * i, "%02x.v6.addr", ip[i]);
}

/* A label that is too long would invalidate the zone. */
static void
add_srv(struct records *records, const char *service, const char *selector,
	const char *data)
{
	char name[NAME_SIZE];

	if (strlen(service) >= DNS_LABEL_LEN_MAX ||
		strlen(selector) >= DNS_LABEL_LEN_MAX)
		return;
	snprintf(name, sizeof(name), "_%s._%s", service, selector);
	add_record(records, name, data);
}

static void
add_instance(struct records *records, struct records *targets, const json_t *instance)
{
	const json_t *tags = json_object_get(instance, "tags");
	const char *service = field_text(instance, "name");
	const char *host = field_text(instance, "address");
	char target[TARGET_SIZE];
	char address[DATA_SIZE];
	char srv[DATA_SIZE];
	char name[NAME_SIZE];

	format_target(host, target);
	snprintf(address, sizeof(address), "%s %s",
		strchr(host, ':') != NULL ? "AAAA" : "A", host);
	snprintf(srv, sizeof(srv), "SRV 1 1 %" PRIu16 " %s",
		(uint16_t)field_count(instance, "port"), target);
	add_record(targets, target, address);
	add_record(records, service, address);
	add_srv(records, service, "tcp", srv);
	for (size_t i = 0; i < json_array_size(tags); i++) {
		const char *tag = json_string_value(json_array_get(tags, i));

		if (!instance_is_label(tag))
			continue;
		snprintf(name, sizeof(name), "%s.%s", tag, service);
		add_record(records, name, address);
		add_srv(records, service, tag, srv);
	}
}

/* --- writing --- */

static int
compare_records(const void *first, const void *second)
{
	const struct record *a = first;
	const struct record *b = second;
	int order = strcmp(a->name, b->name);

	return order != 0 ? order : strcmp(a->data, b->data);
}

static bool
is_same_set(const struct record *a, const struct record *b)
{
	return strcmp(a->name, b->name) == 0 && strncmp(a->data, b->data, 2) == 0;
}

/* With a compressed name; the target of an SRV record is never compressed. */
static size_t
encoded_size(const struct record *record, const char *domain)
{
	const size_t header_size = 12;

	if (record->data[0] == 'S')
		return header_size + 6 + strlen(strrchr(record->data, ' ')) +
		       strlen(domain) + 2;
	return header_size + (record->data[1] == 'A' ? 16 : 4);
}

/* Writes each record once, and empties the list. */
static void
write_records(struct records *records, const char *domain, FILE *stream)
{
	size_t set_size = 0;

	if (records->count > 0)
		qsort(records->all, records->count, sizeof(*records->all),
			compare_records);
	for (size_t i = 0; i < records->count; i++) {
		const struct record *record = &records->all[i];

		if (i == 0 || !is_same_set(record, record - 1))
			set_size = 0;
		else if (set_size > ZONE_SET_SIZE_MAX ||
			 compare_records(record, record - 1) == 0)
			continue;
		set_size += encoded_size(record, domain);
		if (set_size <= ZONE_SET_SIZE_MAX)
			fprintf(stream, "%s %s\n", record->name, record->data);
		else
			report_note(
				"warning: omitting the records of %s that do not fit "
				"into a DNS message",
				record->name);
	}
	records->count = 0;
}

void
zone_write_records(const json_t *instances, const char *domain, FILE *stream)
{
	struct records records = {0};
	struct records targets = {0};

	for (size_t i = 0; i < json_array_size(instances); i++) {
		const json_t *instance = json_array_get(instances, i);

		add_instance(&records, &targets, instance);
		if (strcmp(field_text(instance, "name"),
			    field_text(json_array_get(instances, i + 1), "name")) != 0)
			write_records(&records, domain, stream);
	}
	write_records(&targets, domain, stream);
	free(targets.all);
	free(records.all);
}

/* The last field of the SOA record is the TTL of negative responses. */
static char *
format_zone(const char *records, const char *domain, uint32_t serial)
{
	return mem_format("$ORIGIN %s.\n$TTL 0\n" SOA "%" PRIu32 " 60 10 86400 0\n"
			  "@ NS localhost.\n%s",
		domain, serial, records);
}

char *
zone_complete(const char *records, const char *domain, const char *former)
{
	const char *soa = former != NULL ? strstr(former, SOA) : NULL;
	uint32_t serial =
		soa != NULL ? (uint32_t)strtoul(soa + strlen(SOA), NULL, 10) : 0;
	uint32_t now_s = (uint32_t)(clock_us(CLOCK_REALTIME) / SECOND_US);
	char *text = format_zone(records, domain, serial);

	if (soa != NULL && strcmp(text, former) == 0)
		return text;
	free(text);
	return format_zone(records, domain, serial + 1 > now_s ? serial + 1 : now_s);
}
