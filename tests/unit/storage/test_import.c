/* SPDX-License-Identifier: MIT */
#include "storage/import.h"

#include "base/pack.h"
#include "run.h"
#include "wire/member_info.h"
#include "wire/record.h"

#define NOW_MS UINT64_C(1800000000000)
#define STAMP ((NOW_MS - 5000) << 16 | 3)

static struct renewal renewal;
static uint8_t data[1024];
static struct writer writer;

static void
set_up(void)
{
	renewal = (struct renewal){.wall_ms = NOW_MS};
	buffer_init(&renewal.value, SIZE_MAX / 2);
	buffer_init(&renewal.writers, SIZE_MAX / 2);
	writer = writer_of(data, sizeof(data));
}

static void
tear_down(void)
{
	buffer_fini(&renewal.value);
	buffer_fini(&renewal.writers);
}

/* As version 0.1 wrote a record, up to its value; `expires_ms` 0 for never. */
static void
write_old(unsigned first, uint64_t expires_ms, struct bytes key)
{
	write_u8(&writer, (uint8_t)(first | (expires_ms != 0 ? 0x20 : 0)));
	write_u64(&writer, 0x1234);
	write_varint(&writer, 42);
	write_u64(&writer, STAMP);
	if (expires_ms != 0)
		write_varint(&writer, expires_ms);
	if ((first & 0x0f) == RECORD_FACT)
		write_u64(&writer, 0x5678);
	write_blob(&writer, key);
}

/* The record that the row has now, with its ages. */
static struct record_view
renew(struct row *row, enum kept table)
{
	struct record_view view = {0};
	struct reader reader;

	*row = (struct row){.table = table, .value = writer_bytes(&writer)};
	ck_assert_int_eq(import_renew(&renewal, row), ERR_OK);
	ck_assert_int_eq(row->table, table);
	reader = reader_of(row->value);
	ck_assert_int_eq(record_read(&reader, &view), ERR_OK);
	record_ages_read(&reader, &view);
	ck_assert(!reader.failed && reader_left(&reader) == 0);
	return view;
}

/* What becomes of an old record with a value. */
static struct record_view
renew_value(enum record_kind kind, uint64_t expires_ms, const char *key,
	const char *value, struct row *row)
{
	write_old(kind, expires_ms, bytes_of_string(key));
	write_blob(&writer, bytes_of_string(value));
	return renew(row, KEPT_KEY);
}

START_TEST(a_key_keeps_its_value_and_stamp)
{
	struct row row;
	struct record_view view = renew_value(RECORD_SHARED, 0, "k", "value", &row);

	ck_assert_int_eq(view.kind, RECORD_SHARED);
	ck_assert_uint_eq(view.stamp, STAMP);
	ck_assert(bytes_equal(view.key, bytes_of_string("k")));
	ck_assert(bytes_equal(view.value, bytes_of_string("value")));
	ck_assert_uint_eq(view.life_ms, 0);
}
END_TEST

START_TEST(a_key_keeps_what_is_left_of_its_life)
{
	struct row row;
	struct record_view view =
		renew_value(RECORD_SHARED, NOW_MS + 1000, "k", "value", &row);

	ck_assert_uint_eq(view.life_ms, 6000);
	ck_assert_uint_eq(view.left_ms, 1000);
}
END_TEST

START_TEST(a_key_that_has_ended_has_nothing_left)
{
	struct row row;
	struct record_view view =
		renew_value(RECORD_SHARED, NOW_MS - 1000, "k", "value", &row);

	ck_assert_uint_eq(view.life_ms, 4000);
	ck_assert_uint_eq(view.left_ms, 0);
}
END_TEST

START_TEST(a_fact_is_of_its_owner)
{
	struct row row;
	struct record_view view = renew_value(RECORD_FACT, 0, "@n1/role", "web", &row);

	ck_assert_int_eq(view.kind, RECORD_FACT);
	ck_assert_uint_eq(view.writer, 0x5678);
}
END_TEST

START_TEST(a_deleted_key_becomes_a_tombstone)
{
	struct digest key = digest_of(bytes_of_string("k"));
	struct row row = {.table = KEPT_KEY};
	struct reader reader;

	write_old(RECORD_SHARED | 0x10, 0, bytes_of_string("k"));
	write_varint(&writer, NOW_MS + 7);
	row.value = writer_bytes(&writer);
	ck_assert_int_eq(import_renew(&renewal, &row), ERR_OK);
	ck_assert_int_eq(row.table, KEPT_TOMBSTONE);
	ck_assert(bytes_equal(row.key, bytes_of(key.bytes, DIGEST_SIZE)));
	reader = reader_of(row.value);
	ck_assert_uint_eq(read_u64(&reader), STAMP);
	ck_assert_uint_gt(read_varint(&reader), 0);
}
END_TEST

START_TEST(a_member_is_found_where_it_was)
{
	static const uint8_t id[WIRE_ID_SIZE] = {1, 2, 3};
	struct address address = {.family = 4, .ip = {10, 0, 0, 1}, .port = 7117};
	struct writer info = {0};
	uint8_t value[128];
	struct member_info found;
	struct row row;

	info = writer_of(value, sizeof(value));
	write_varint(&info, 3);
	write_varint(&info, 1);
	write_u8(&info, CLAIM_ALIVE);
	address_write(&info, &address);
	write_u64(&info, 0x9abc);
	write_u8(&info, 1);
	write_blob(&info, bytes_of_string("n1"));
	write_blob(&info, bytes_of_string(""));
	write_blob(&info, bytes_of_string("0.1.0"));
	write_old(RECORD_MEMBER, 0, bytes_of(id, sizeof(id)));
	write_blob(&writer, writer_bytes(&info));
	ck_assert_int_eq(
		member_info_read(renew(&row, KEPT_MEMBER).value, &found), ERR_OK);
	ck_assert(address_equal(&found.address, &address));
	ck_assert(bytes_equal(found.name, bytes_of_string("n1")));
	ck_assert_uint_ne(found.start, 0);
}
END_TEST

/* The end is a time on a clock that began with the last commit. */
START_TEST(while_a_node_was_away_lives_went_on)
{
	struct row row = {.table = KEPT_OWN, .key = bytes_of_string("clock")};
	struct reader reader;

	write_u64(&writer, STAMP);
	write_u64(&writer, NOW_MS - 3000);
	write_u64(&writer, 77);
	row.value = writer_bytes(&writer);
	ck_assert_int_eq(import_renew(&renewal, &row), ERR_OK);
	ck_assert_uint_eq(row.value.len, 6 * 8);
	reader = reader_of(row.value);
	ck_assert_uint_eq(read_u64(&reader), STAMP);
	ck_assert_uint_eq(read_u64(&reader), NOW_MS - 3000);
	ck_assert_uint_eq(read_u64(&reader), 77);
	ck_assert_uint_eq(read_u64(&reader), 0);

	writer.len = 0;
	write_old(RECORD_SHARED, NOW_MS + 1000, bytes_of_string("k"));
	write_blob(&writer, bytes_of_string("value"));
	ck_assert_uint_eq(renew(&row, KEPT_KEY).left_ms, 4000);
}
END_TEST

START_TEST(a_node_keeps_its_id)
{
	static const uint8_t id[WIRE_ID_SIZE] = {1, 2, 3};
	struct row row = {.table = KEPT_OWN, .key = bytes_of_string("identity")};

	write_raw(&writer, bytes_of(id, sizeof(id)));
	write_u64(&writer, 42);
	row.value = writer_bytes(&writer);
	ck_assert_int_eq(import_renew(&renewal, &row), ERR_OK);
	ck_assert_uint_eq(row.value.len, sizeof(id) + 8);
	ck_assert_mem_eq(row.value.data, id, sizeof(id));
	ck_assert_uint_eq(row.value.data[sizeof(id)], 0);
}
END_TEST

START_TEST(what_is_cut_short_is_no_row)
{
	write_old(RECORD_SHARED, 0, bytes_of_string("k"));
	write_blob(&writer, bytes_of_string("value"));
	for (size_t len = 0; len < writer.len; len++) {
		struct row row = {.table = KEPT_KEY, .value = bytes_of(data, len)};

		ck_assert_int_eq(import_renew(&renewal, &row), ERR_MALFORMED);
	}
}
END_TEST

int
main(void)
{
	Suite *suite = suite_create("import");
	TCase *tcase = add_case(suite, "all");

	tcase_add_checked_fixture(tcase, set_up, tear_down);
	tcase_add_test(tcase, a_key_keeps_its_value_and_stamp);
	tcase_add_test(tcase, a_key_keeps_what_is_left_of_its_life);
	tcase_add_test(tcase, a_key_that_has_ended_has_nothing_left);
	tcase_add_test(tcase, a_fact_is_of_its_owner);
	tcase_add_test(tcase, a_deleted_key_becomes_a_tombstone);
	tcase_add_test(tcase, a_member_is_found_where_it_was);
	tcase_add_test(tcase, while_a_node_was_away_lives_went_on);
	tcase_add_test(tcase, a_node_keeps_its_id);
	tcase_add_test(tcase, what_is_cut_short_is_no_row);
	return run_suite(suite);
}
