/* SPDX-License-Identifier: MIT */
#include "wire/member_info.h"

#include "wire/limits.h"

uint64_t
short_id_of(const uint8_t id[WIRE_ID_SIZE])
{
	struct reader reader = reader_of(bytes_of(id, WIRE_ID_SIZE));
	uint64_t short_id = read_u64(&reader);

	return short_id == 0 ? 1 : short_id;
}

void
address_write(struct writer *writer, const struct address *address)
{
	write_u8(writer, address->family);
	if (address_is_none(address))
		return;
	write_raw(writer, bytes_of(address->ip, address->family == 4 ? 4 : 16));
	write_u16(writer, address->port);
}

struct address
address_read(struct reader *reader)
{
	struct address address = {.family = read_u8(reader)};

	if (address_is_none(&address))
		return address;

	struct bytes ip = read_raw(reader, address.family == 4 ? 4 : 16);

	address.port = read_u16(reader);
	if ((address.family != 4 && address.family != 6) || address.port == 0)
		reader->failed = true;
	if (reader->failed)
		return (struct address){0};
	memcpy(address.ip, ip.data, ip.len);
	return address;
}

void
member_info_write(struct writer *writer, const struct member_info *info)
{
	write_u64(writer, info->start);
	write_u8(writer, (uint8_t)info->claim);
	address_write(writer, &info->address);
	address_write(writer, &info->other);
	write_u8(writer, info->features);
	write_blob(writer, info->name);
	write_blob(writer, info->zone);
	write_blob(writer, info->software);
	write_raw(writer, info->extension);
}

static bool
text_is_valid(struct bytes text)
{
	return bytes_is_utf8(text) && !bytes_has_control(text);
}

enum err
member_info_read(struct bytes value, struct member_info *ret_info)
{
	struct reader reader = reader_of(value);
	struct member_info info = {0};

	info.start = read_u64(&reader);

	uint8_t claim = read_u8(&reader);

	info.address = address_read(&reader);
	info.other = address_read(&reader);
	info.features = read_u8(&reader);
	info.name = read_blob(&reader, WIRE_NAME_LEN_MAX);
	info.zone = read_blob(&reader, WIRE_NAME_LEN_MAX);
	info.software = read_blob(&reader, WIRE_SOFTWARE_LEN_MAX);
	info.extension = read_raw(&reader, reader_left(&reader));
	if (reader.failed || value.len > MEMBER_INFO_LEN_MAX || claim > CLAIM_LEFT)
		return ERR_MALFORMED;
	if (info.name.len == 0 || info.start == 0 || address_is_none(&info.address))
		return ERR_MALFORMED;
	if (!text_is_valid(info.name) || !text_is_valid(info.zone) ||
		!text_is_valid(info.software))
		return ERR_MALFORMED;
	info.claim = (enum member_claim)claim;
	*ret_info = info;
	return ERR_OK;
}

bool
member_info_has_fault(const struct member_info *info, enum member_fault fault)
{
	return info->extension.len > 0 && (info->extension.data[0] & fault) != 0;
}
