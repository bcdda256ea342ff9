/* SPDX-License-Identifier: MIT */
#include "storage/import.h"

#include <byteswap.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <lmdb.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/now.h"
#include "base/pack.h"
#include "format/kept.h"
#include "os/pid1.h"
#include "storage/journal.h"
#include "wire/limits.h"
#include "wire/member_info.h"
#include "wire/record.h"

#define SEAL_KEY "rumord"
#define SEAL_SEED UINT64_C(0x72756d6f72640001)
#define ROW_SEED UINT64_C(0x72756d6f72640100)

/* The version that rumord 0.1 wrote into its seals, which have more fields. */
#define OLD_VERSION 1
#define OLD_FIELDS_SIZE (8 + 1)

/* The first byte of its records. */
#define KIND_MASK 0x0f
#define FLAG_DELETED 0x10
#define FLAG_EXPIRES 0x20

/* The bits of a stamp below its milliseconds. */
#define COUNTER_BITS 16

/* For how long members are kept that had left or were dead: some may be back. */
#define GONE_LIFE_MS (3600 * SECOND_MS)

/* The stamp and the end of a tombstone. */
#define TOMBSTONE_VALUE_SIZE (8 + 10)

/* The clocks that the daemon saves, the largest of its own rows. */
#define OWN_VALUE_SIZE (6 * 8)

/* The rows are appended to the journal when there are so many bytes of them. */
#define BATCH_SIZE ((size_t)1 << 20)

/* --- rows of version 0.1 --- */

static struct writer
value_room(struct renewal *renewal, size_t size)
{
	buffer_clear(&renewal->value);
	return writer_of(buffer_reserve(&renewal->value, size), size);
}

/* The id of the node had no name beside it, and the state no clocks. */
static enum err
renew_own(struct renewal *renewal, struct row *row)
{
	static const uint8_t no_former[8];
	struct reader reader = reader_of(row->value);
	struct writer value = value_room(renewal, OWN_VALUE_SIZE);

	if (bytes_equal(row->key, bytes_of_string("identity"))) {
		write_raw(&value, read_raw(&reader, WIRE_ID_SIZE));
		write_raw(&value, bytes_of(no_former, sizeof(no_former)));
	} else if (bytes_equal(row->key, bytes_of_string("clock"))) {
		uint64_t clocks[6] = {0}; /* struct clock_row of the daemon */

		for (size_t i = 0; i < 3; i++)
			clocks[i] = read_u64(&reader);
		write_raw(&value, bytes_of(clocks, sizeof(clocks)));
		if (renewal->wall_ms > clocks[1])
			renewal->away_ms = renewal->wall_ms - clocks[1];
	} else {
		return ERR_OK;
	}
	row->value = writer_bytes(&value);
	return reader.failed ? ERR_MALFORMED : ERR_OK;
}

/* It is not known what the record has replaced, so it gets the longest tombstone. */
static void
set_ages(const struct renewal *renewal, struct record_view *record, uint64_t expires_ms)
{
	uint64_t stamp_ms = record->stamp >> COUNTER_BITS;

	record->tomb_ms = WIRE_LIFE_MAX_MS;
	if (expires_ms == 0)
		return;
	record->life_ms = expires_ms > stamp_ms ? expires_ms - stamp_ms : 1;
	if (record->life_ms > WIRE_LIFE_MAX_MS)
		record->life_ms = WIRE_LIFE_MAX_MS;
	record->left_ms =
		expires_ms > renewal->wall_ms ? expires_ms - renewal->wall_ms : 0;
	if (record->left_ms > record->life_ms)
		record->left_ms = record->life_ms;
}

/* A shared key keeps its old writer id, which gossip/compat.h translates. */
static enum err
read_record(const struct renewal *renewal, struct bytes row, struct record_view *record)
{
	struct reader reader = reader_of(row);
	unsigned first = read_u8(&reader);
	uint64_t expires_ms = 0;

	record->kind = (enum record_kind)(first & KIND_MASK);
	record->deleted = (first & FLAG_DELETED) != 0;
	record->writer = read_u64(&reader);
	read_varint(&reader);
	record->stamp = read_u64(&reader);
	if ((first & FLAG_EXPIRES) != 0)
		expires_ms = read_varint(&reader);
	if (record->kind == RECORD_FACT)
		record->writer = read_u64(&reader);
	record->key = read_blob(&reader, WIRE_KEY_LEN_MAX);
	if (record->deleted)
		read_varint(&reader); /* until when it was to be remembered */
	else
		record->value = read_blob(&reader, WIRE_VALUE_LEN_MAX);
	if (reader.failed || reader_left(&reader) != 0 || record->stamp == 0)
		return ERR_MALFORMED;
	set_ages(renewal, record, expires_ms);
	return ERR_OK;
}

/* The end of a life is saved as a time on a clock that began with the last commit. */
static void
write_record(struct renewal *renewal, struct record_view record, struct row *row)
{
	struct writer value =
		value_room(renewal, record_len(&record) + RECORD_AGES_LEN_MAX);

	record.left_ms += renewal->away_ms;
	record_write(&value, &record);
	record_ages_write(&value, &record);
	row->value = writer_bytes(&value);
}

static void
write_tombstone(
	struct renewal *renewal, const struct record_view *record, struct row *row)
{
	struct writer value = value_room(renewal, TOMBSTONE_VALUE_SIZE);

	renewal->key = digest_of(record->key);
	write_u64(&value, record->stamp);
	write_varint(&value, record->tomb_ms);
	*row = (struct row){
		.table = KEPT_TOMBSTONE,
		.key = bytes_of(renewal->key.bytes, DIGEST_SIZE),
		.value = writer_bytes(&value),
	};
}

/* Old members have no start. The id under which the member wrote takes its place. */
static enum err
renew_info(struct bytes value, struct member_info *ret_info)
{
	struct reader reader = reader_of(value);
	struct member_info info = {0};

	read_varint(&reader);
	read_varint(&reader);
	info.claim = (enum member_claim)read_u8(&reader);
	info.address = address_read(&reader);
	info.start = read_u64(&reader);
	info.features = read_u8(&reader);
	info.name = read_blob(&reader, WIRE_NAME_LEN_MAX);
	info.zone = read_blob(&reader, WIRE_NAME_LEN_MAX);
	info.software = read_blob(&reader, WIRE_SOFTWARE_LEN_MAX);
	if (reader.failed || reader_left(&reader) != 0 ||
		address_is_none(&info.address))
		return ERR_MALFORMED;
	*ret_info = info;
	return ERR_OK;
}

static void
note_writer(struct renewal *renewal, uint64_t writer, uint64_t short_id)
{
	struct writer entry = writer_of(
		buffer_reserve(&renewal->writers, OLD_WRITER_SIZE), OLD_WRITER_SIZE);

	write_u64(&entry, writer);
	write_u64(&entry, short_id);
	buffer_commit(&renewal->writers, OLD_WRITER_SIZE);
}

static enum err
renew_member(struct renewal *renewal, struct record_view *record, struct row *row)
{
	uint8_t value[MEMBER_INFO_LEN_MAX];
	struct writer writer = writer_of(value, sizeof(value));
	struct member_info info;
	enum err err = renew_info(record->value, &info);

	if (err != ERR_OK || record->key.len != WIRE_ID_SIZE)
		return ERR_MALFORMED;
	note_writer(renewal, info.start, short_id_of(record->key.data));
	member_info_write(&writer, &info);
	if (info.claim != CLAIM_ALIVE)
		record->life_ms = record->left_ms = GONE_LIFE_MS;
	record->writer = 0;
	record->value = writer_bytes(&writer);
	write_record(renewal, *record, row);
	return ERR_OK;
}

enum err
import_renew(struct renewal *renewal, struct row *row)
{
	struct record_view record = {0};
	enum err err;

	if (row->table == KEPT_OWN)
		return renew_own(renewal, row);
	err = read_record(renewal, row->value, &record);
	if (err != ERR_OK)
		return err;
	if (record.kind == RECORD_MEMBER)
		return renew_member(renewal, &record, row);
	if (record.deleted)
		write_tombstone(renewal, &record, row);
	else
		write_record(renewal, record, row);
	return ERR_OK;
}

/* --- the child --- */

/* Each transaction wrote one: how many rows each table has, and the sum of their
 * checksums.
 */
struct seal {
	uint32_t version;
	struct {
		uint64_t count;
		uint64_t sum;
	} tables[KEPT_COUNT];
};

static bool
read_seal(MDB_txn *txn, MDB_dbi main, struct seal *seal)
{
	MDB_val key = {strlen(SEAL_KEY), (void *)(uintptr_t)SEAL_KEY};
	struct reader reader;
	MDB_val value;
	uint64_t sum;

	if (mdb_get(txn, main, &key, &value) != MDB_SUCCESS)
		return false;
	reader = reader_of(bytes_of(value.mv_data, value.mv_size));
	seal->version = read_u32(&reader);
	read_u64(&reader); /* a checksum of the version alone */
	read_u64(&reader); /* the number of the transaction */
	if (seal->version == OLD_VERSION)
		read_raw(&reader, OLD_FIELDS_SIZE);
	for (size_t i = 0; i < KEPT_COUNT; i++) {
		seal->tables[i].count = read_u64(&reader);
		seal->tables[i].sum = read_u64(&reader);
	}
	sum = hash_bytes(bytes_of(value.mv_data, reader.pos), SEAL_SEED);
	return read_u64(&reader) == sum && !reader.failed;
}

static enum err
copy_table(MDB_cursor *cursor, enum kept table, const struct seal *seal,
	struct renewal *renewal, struct journal *journal)
{
	uint64_t count = seal->tables[table].count;
	uint64_t sum = seal->tables[table].sum;
	bool is_old = seal->version == OLD_VERSION;
	enum err err = ERR_OK;
	struct batches batch;
	MDB_val key;
	MDB_val value;

	batches_init(&batch);
	while (err == ERR_OK && count > 0 &&
		mdb_cursor_get(cursor, &key, &value, MDB_NEXT) == MDB_SUCCESS) {
		struct reader reader =
			reader_of(bytes_of(value.mv_data, value.mv_size));
		uint64_t row_sum = read_u64(&reader);
		struct row row = {
			.table = table,
			.key = bytes_of(key.mv_data, key.mv_size),
			.value = read_raw(&reader, reader_left(&reader)),
		};

		if (reader.failed || row.key.len == 0 ||
			row_sum != hash_bytes(row.value,
					   hash_bytes(row.key, ROW_SEED + table)))
			return ERR_MALFORMED;
		count--;
		sum -= row_sum;
		/* That table of version 0.1 is not needed any more. */
		if (is_old && table == KEPT_TOMBSTONE)
			continue;
		if (is_old)
			err = import_renew(renewal, &row);
		batches_put(&batch, &row);
		if (err == ERR_OK && buffer_len(&batch.bytes) >= BATCH_SIZE) {
			err = journal_append(journal, &batch, false);
			batches_fini(&batch);
		}
	}
	if (err == ERR_OK && (count != 0 || sum != 0))
		err = ERR_MALFORMED;
	return err == ERR_OK ? journal_append(journal, &batch, false) : err;
}

static int
compare_writers(const void *a, const void *b)
{
	struct reader first = reader_of(bytes_of(a, OLD_WRITER_SIZE));
	struct reader second = reader_of(bytes_of(b, OLD_WRITER_SIZE));
	uint64_t left = read_u64(&first);
	uint64_t right = read_u64(&second);

	return (left > right) - (left < right);
}

static enum err
append_writers(struct renewal *renewal, struct journal *journal)
{
	const struct row row = {
		.table = KEPT_OWN,
		.key = bytes_of_string(OLD_WRITERS_KEY),
		.value = buffer_bytes(&renewal->writers),
	};
	struct batches batch;

	if (row.value.len == 0)
		return ERR_OK;
	qsort(renewal->writers.data, row.value.len / OLD_WRITER_SIZE, OLD_WRITER_SIZE,
		compare_writers);
	batches_init(&batch);
	batches_put(&batch, &row);
	return journal_append(journal, &batch, false);
}

static enum err
copy_rows(MDB_txn *txn, const char *path)
{
	static const char *const names[][KEPT_COUNT] = {
		{"meta", "tombstones", "members", "keys"},
		{"meta", "context", "members", "keys"},
	};
	enum err err = ERR_OK;
	struct renewal renewal = {.wall_ms = (uint64_t)time(NULL) * SECOND_MS};
	struct journal journal = {0};
	MDB_cursor *cursor;
	struct seal seal;
	MDB_dbi tree;

	if (mdb_dbi_open(txn, NULL, 0, &tree) != MDB_SUCCESS ||
		!read_seal(txn, tree, &seal))
		return ERR_MALFORMED;
	buffer_init(&renewal.value, SIZE_MAX / 2);
	buffer_init(&renewal.writers, SIZE_MAX / 2);
	err = journal_create(&journal, path);
	for (int table = 0; table < KEPT_COUNT && err == ERR_OK; table++) {
		const char *name = names[seal.version == OLD_VERSION][table];

		if (mdb_dbi_open(txn, name, 0, &tree) != MDB_SUCCESS ||
			mdb_cursor_open(txn, tree, &cursor) != MDB_SUCCESS)
			return ERR_MALFORMED;
		err = copy_table(cursor, (enum kept)table, &seal, &renewal, &journal);
	}
	return err == ERR_OK ? append_writers(&renewal, &journal) : err;
}

static enum err
copy_database(const char *from, const char *to)
{
	const unsigned flags = MDB_NOSUBDIR | MDB_NOLOCK | MDB_RDONLY;
	MDB_env *env;
	MDB_txn *txn;

	if (mdb_env_create(&env) != MDB_SUCCESS ||
		mdb_env_set_maxdbs(env, KEPT_COUNT) != MDB_SUCCESS ||
		mdb_env_open(env, from, flags, 0) != MDB_SUCCESS ||
		mdb_txn_begin(env, NULL, MDB_RDONLY, &txn) != MDB_SUCCESS)
		return ERR_MALFORMED;
	return copy_rows(txn, to);
}

/* LMDB does not check its file, and can crash if that is damaged. */
static enum err
copy_in_child(const struct folder *folder, const char *from, const char *to)
{
	pid_t child = fork();
	int status;

	if (child == 0) {
		/* A copy of this descriptor would keep the folder locked. */
		close(folder->fd);
		close(STDERR_FILENO);
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		prctl(PR_SET_DUMPABLE, 0);
		signal(SIGSEGV, SIG_DFL);
		signal(SIGBUS, SIG_DFL);
		signal(SIGABRT, SIG_DFL);
		_exit((int)copy_database(from, to));
	}
	while (child > 0 && waitpid(child, &status, 0) < 0)
		if (errno != EINTR)
			return ERR_IO;
	if (child < 0)
		return ERR_IO;
	return WIFEXITED(status) ? (enum err)WEXITSTATUS(status) : ERR_MALFORMED;
}

/* An LMDB file begins with a page number of one word, 8 bytes of the page header, and a
 * magic number. LMDB reads only files with the word size and byte order of the host. */
static bool
is_foreign_database(const char *path)
{
	const uint32_t magic = 0xbeefc0de;
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY);
	uint32_t start[5];
	bool is_read;

	if (fd < 0)
		return false;
	is_read = read(fd, start, sizeof(start)) == (ssize_t)sizeof(start);
	close(fd);
	for (size_t word_size = 4; is_read && word_size <= 8; word_size *= 2) {
		uint32_t found = start[(word_size + 8) / sizeof(start[0])];

		if (found == bswap_32(magic) ||
			(found == magic && word_size != sizeof(size_t)))
			return true;
	}
	return false;
}

enum err
import_load(struct journal_reader *reader, const struct folder *folder,
	char reason[STORAGE_REASON_SIZE])
{
	char *from = folder_file(folder, IMPORT_FILE);
	int fd = memfd_create(IMPORT_FILE, MFD_CLOEXEC);
	enum err err = fd < 0 ? ERR_IO : ERR_OK;
	char to[32];

	snprintf(to, sizeof(to), "/proc/self/fd/%d", fd);
	if (err == ERR_OK && access(from, F_OK) != 0)
		err = errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	if (err == ERR_OK) {
		pid1_pause_reaping();
		err = copy_in_child(folder, from, to);
		pid1_resume_reaping();
	}
	if (err == ERR_OK)
		err = journal_load(reader, to);
	reader->journal.path = NULL;
	err = explain_load(reason, err, from);
	if (err == ERR_MALFORMED && is_foreign_database(from)) {
		explain(reason,
			"%s was written on a host with a different word size or byte "
			"order; run `rumor dump` on such a host, and `rumor load` here "
			"with an empty state directory",
			from);
		err = ERR_FOREIGN;
	}
	if (fd >= 0)
		close(fd);
	free(from);
	return err;
}
