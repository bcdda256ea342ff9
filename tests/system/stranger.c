/* SPDX-License-Identifier: MIT */

/*
 * Somebody without a key, on the network of a cluster: hears every packet, keeps it,
 *and sends whatever it wants, also under the addresses of others. All daemons are on
 * 127.0.0.1 and known by their ports. It needs CAP_NET_RAW.
 *
 * stranger record FILE
 *	Keeps all packets in the file until it is asked to end. Prints a line when it
 *	has begun.
 * stranger print FILE
 *	Prints each datagram and stream: udp or tcp, the two ports, and its bytes.
 * stranger replay FILE PAUSE_MS PORT...
 *	Sends each datagram of the file, and each stream, to each port once, with a
 *	pause after each.
 * stranger attack FILE DATAGRAMS DATAGRAMS_A_SECOND STREAMS PORT...
 *	Sends random bytes, handshakes under unknown keys, and packets of the file: as
 *	they were, changed, and back to where they came from. Prints how many datagrams
 *	it has sent.
 */

#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <netinet/in.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <netinet/udp.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/prng.h"
#include "seal/handshake.h"
#include "seal/session.h"

#include "measure.h"

#define PACKET_SIZE_MAX 65536
#define DATAGRAM_SIZE_MAX 1472
#define STREAM_SIZE_MAX ((size_t)1024 * 1024)
#define RECORDED_COUNT_MAX 100000
#define PORT_COUNT_MAX 64

/* How many streams are open at a time, and how long one may take. */
#define OPEN_COUNT_MAX 64
#define STREAM_MS 200

/* A datagram, or what one side has sent on a stream. In a file its data follow it. */
struct recorded {
	uint16_t from;
	uint16_t to;
	bool is_stream;
	uint32_t next; /* the number of the next byte of a stream */
	uint32_t len;
	uint8_t *data;
};

static struct recorded recorded[RECORDED_COUNT_MAX];
static size_t recorded_count;

/* --- recording --- */

static volatile sig_atomic_t is_over;

static void
on_signal(int number)
{
	(void)number;
	is_over = 1;
}

/* Writes what a packet contains, if anything. */
static void
record(const uint8_t *packet, size_t len, FILE *file)
{
	struct recorded head = {0};
	struct iphdr ip;
	struct udphdr udp;
	struct tcphdr tcp;
	size_t start;

	memcpy(&ip, packet, sizeof(ip));
	start = 4 * (size_t)ip.ihl;
	if (ip.protocol == IPPROTO_UDP) {
		memcpy(&udp, packet + start, sizeof(udp));
		start += sizeof(udp);
		head.from = ntohs(udp.source);
		head.to = ntohs(udp.dest);
	} else if (ip.protocol == IPPROTO_TCP) {
		memcpy(&tcp, packet + start, sizeof(tcp));
		start += 4 * (size_t)tcp.doff;
		head.is_stream = true;
		head.next = ntohl(tcp.seq);
		head.from = ntohs(tcp.source);
		head.to = ntohs(tcp.dest);
	}
	if (head.to == 0 || len <= start)
		return;
	head.len = (uint32_t)(len - start);
	if (fwrite(&head, sizeof(head), 1, file) != 1 ||
		fwrite(packet + start, 1, head.len, file) != head.len)
		die("write");
}

static int
record_all(const char *path)
{
	static uint8_t packet[PACKET_SIZE_MAX];
	int fd = socket(AF_PACKET, SOCK_DGRAM, htons(ETH_P_IP));
	int room = 64 * 1024 * 1024;
	struct sigaction action = {.sa_handler = on_signal};
	FILE *file = fopen(path, "wb");

	if (fd < 0 || file == NULL)
		die(path);
	(void)setsockopt(fd, SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof(room));
	sigaction(SIGTERM, &action, NULL);
	puts("recording");
	fflush(stdout);
	while (!is_over) {
		struct sockaddr_ll from;
		socklen_t from_len = sizeof(from);
		ssize_t len = recvfrom(fd, packet, sizeof(packet), 0,
			(struct sockaddr *)&from, &from_len);

		/* On loopback each packet passes twice. */
		if (len > 0 && from.sll_pkttype != PACKET_OUTGOING)
			record(packet, (size_t)len, file);
	}
	return fclose(file) == 0 ? 0 : 1;
}

/* --- what was recorded --- */

/* Returns the stream that the bytes are the next ones of, or NULL. */
static struct recorded *
find_stream(const struct recorded *head)
{
	for (size_t i = recorded_count; i > 0; i--) {
		struct recorded *stream = &recorded[i - 1];

		if (stream->is_stream && stream->from == head->from &&
			stream->to == head->to && stream->next == head->next &&
			stream->len + head->len <= STREAM_SIZE_MAX)
			return stream;
	}
	return NULL;
}

static void
read_data(struct recorded *place, uint32_t len, FILE *file)
{
	place->data = mem_resize(place->data, place->len + len, 1);
	if (fread(place->data + place->len, 1, len, file) != len)
		die("a part of the recording is missing");
	place->len += len;
	place->next += len;
}

static void
load(const char *path)
{
	FILE *file = fopen(path, "rb");
	struct recorded head;

	if (file == NULL)
		die(path);
	while (recorded_count < RECORDED_COUNT_MAX &&
		fread(&head, sizeof(head), 1, file) == 1) {
		struct recorded *place = head.is_stream ? find_stream(&head) : NULL;
		uint32_t len = head.len;

		if (place == NULL) {
			place = &recorded[recorded_count++];
			*place = head;
			place->len = 0;
			place->data = NULL;
		}
		read_data(place, len, file);
	}
	fclose(file);
	if (recorded_count == 0) {
		fprintf(stderr, "nothing was recorded in %s\n", path);
		exit(1);
	}
}

static int
print_all(const char *path)
{
	load(path);
	for (size_t i = 0; i < recorded_count; i++) {
		const struct recorded *one = &recorded[i];

		printf("%s %u %u ", one->is_stream ? "tcp" : "udp", one->from, one->to);
		for (size_t j = 0; j < one->len; j++)
			printf("%02x", one->data[j]);
		putchar('\n');
	}
	return 0;
}

static struct prng prng;

/* Returns a random number below that. */
static size_t
draw(size_t bound)
{
	return (size_t)prng_below(&prng, bound);
}

/* --- datagrams --- */

static int raw_fd;

/* Sends a datagram that seems to come from that port. */
static void
send_datagram(uint16_t from, uint16_t to, const uint8_t *data, size_t len)
{
	static uint8_t packet[sizeof(struct udphdr) + PACKET_SIZE_MAX];
	const struct udphdr head = {
		.source = htons(from),
		.dest = htons(to),
		.len = htons((uint16_t)(sizeof(head) + len)),
	};
	const struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};

	memcpy(packet, &head, sizeof(head));
	memcpy(packet + sizeof(head), data, len);
	if (sendto(raw_fd, packet, sizeof(head) + len, 0,
		    (const struct sockaddr *)&address, sizeof(address)) < 0 &&
		errno != ENOBUFS)
		die("send");
}

static const struct recorded *
choose(bool is_stream)
{
	for (size_t tries = 0; tries < RECORDED_COUNT_MAX; tries++) {
		const struct recorded *chosen = &recorded[draw(recorded_count)];

		if (chosen->is_stream == is_stream)
			return chosen;
	}
	fprintf(stderr, "no %s was recorded\n", is_stream ? "stream" : "datagram");
	exit(1);
}

static size_t
make_random(uint8_t *data, size_t len_max)
{
	size_t len = draw(len_max + 1);

	for (size_t i = 0; i < len; i++)
		data[i] = (uint8_t)prng_next(&prng);
	return len;
}

static size_t
make_foreign_init(uint8_t *data)
{
	data[0] = PACKET_INIT;
	for (size_t i = 1; i < INIT_SIZE; i++)
		data[i] = (uint8_t)prng_next(&prng);
	return INIT_SIZE;
}

/* Copies what was recorded, with one byte changed and perhaps without its end. */
static size_t
make_changed(const struct recorded *chosen, uint8_t *data)
{
	size_t len = chosen->len;

	memcpy(data, chosen->data, len);
	data[draw(len)] ^= (uint8_t)(1 << draw(8));
	return draw(4) == 0 ? draw(len) : len;
}

static void
send_any_datagram(uint16_t port)
{
	uint8_t data[PACKET_SIZE_MAX];
	const struct recorded *chosen = choose(false);

	switch (draw(6)) {
	case 0:
		send_datagram((uint16_t)(1024 + draw(60000)), port, data,
			make_random(data, DATAGRAM_SIZE_MAX));
		break;
	case 1: /* again */
		send_datagram(chosen->from, chosen->to, chosen->data, chosen->len);
		break;
	case 2: /* back */
		send_datagram(chosen->to, chosen->from, chosen->data, chosen->len);
		break;
	case 3: /* to somebody else */
		send_datagram(chosen->from, port, chosen->data, chosen->len);
		break;
	case 4:
		send_datagram(chosen->from, port, data, make_foreign_init(data));
		break;
	default:
		send_datagram(chosen->from, port, data, make_changed(chosen, data));
	}
}

/* --- streams --- */

static struct pollfd streams[OPEN_COUNT_MAX];
static double opened_ms[OPEN_COUNT_MAX];

/* Connects if somebody listens there, and says those bytes if they are taken at once.
 */
static void
open_stream(size_t place, uint16_t port, const uint8_t *data, size_t len)
{
	const struct sockaddr_in address = {.sin_family = AF_INET,
		.sin_port = htons(port),
		.sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (fd < 0)
		die("socket");
	if (connect(fd, (const struct sockaddr *)&address, sizeof(address)) != 0) {
		close(fd);
		return;
	}
	(void)send(fd, data, len, MSG_DONTWAIT | MSG_NOSIGNAL);
	streams[place] = (struct pollfd){.fd = fd, .events = POLLIN};
	opened_ms[place] = now_ms();
}

/* Closes those that the daemon has closed or that are open for long. Returns a free
 * place, or -1. */
static int
free_place(void)
{
	static char answer[PACKET_SIZE_MAX];
	int place = -1;

	(void)poll(streams, OPEN_COUNT_MAX, 0);
	for (int i = 0; i < OPEN_COUNT_MAX; i++) {
		struct pollfd *stream = &streams[i];
		bool is_closed =
			stream->fd >= 0 && stream->revents != 0 &&
			recv(stream->fd, answer, sizeof(answer), MSG_DONTWAIT) <= 0;

		if (stream->fd >= 0 &&
			(is_closed || now_ms() - opened_ms[i] > STREAM_MS)) {
			close(stream->fd);
			stream->fd = -1;
		}
		if (stream->fd < 0)
			place = i;
	}
	return place;
}

/* Returns false if there are too many streams now. */
static bool
open_any_stream(uint16_t port)
{
	static uint8_t data[STREAM_SIZE_MAX];
	const struct recorded *chosen = choose(true);
	int place = free_place();

	if (place < 0)
		return false;
	switch (draw(4)) {
	case 0:
		open_stream((size_t)place, port, data, make_random(data, 4096));
		break;
	case 1:
		open_stream((size_t)place, port, chosen->data, chosen->len);
		break;
	case 2:
		open_stream((size_t)place, port, data, make_changed(chosen, data));
		break;
	default: /* says nothing */
		open_stream((size_t)place, port, data, 0);
	}
	return true;
}

/* --- all of it --- */

struct plan {
	size_t datagram_count;
	size_t datagrams_a_second;
	size_t stream_count;
	int pause_ms;
	size_t port_count;
	uint16_t ports[PORT_COUNT_MAX];
};

static void
read_ports(struct plan *plan, char **texts)
{
	for (; *texts != NULL && plan->port_count < PORT_COUNT_MAX; texts++)
		plan->ports[plan->port_count++] = (uint16_t)strtoul(*texts, NULL, 10);
}

/* Sends the datagrams evenly, and the streams among them. */
static int
attack(const struct plan *plan)
{
	double start_ms = now_ms();
	size_t sent = 0;
	size_t opened = 0;

	while (sent < plan->datagram_count || opened < plan->stream_count) {
		double passed_ms = now_ms() - start_ms;
		size_t due =
			(size_t)(passed_ms * (double)plan->datagrams_a_second / 1e3);

		for (; sent < due && sent < plan->datagram_count; sent++)
			send_any_datagram(plan->ports[sent % plan->port_count]);
		while (opened < plan->stream_count &&
			opened * plan->datagram_count <= sent * plan->stream_count &&
			open_any_stream(plan->ports[opened % plan->port_count]))
			opened++;
		(void)poll(NULL, 0, 1);
	}
	printf("%zu\n", sent);
	return 0;
}

static int
replay(const struct plan *plan)
{
	for (size_t i = 0; i < recorded_count; i++) {
		const struct recorded *one = &recorded[i];

		for (size_t k = 0; k < plan->port_count; k++) {
			int place;

			if (!one->is_stream) {
				send_datagram(
					one->from, plan->ports[k], one->data, one->len);
				continue;
			}
			while ((place = free_place()) < 0)
				(void)poll(NULL, 0, 1);
			open_stream((size_t)place, plan->ports[k], one->data, one->len);
		}
		if (plan->pause_ms > 0 || i % 100 == 99)
			(void)poll(NULL, 0, plan->pause_ms + 1);
	}
	printf("%zu\n", recorded_count);
	return 0;
}

int
main(int argc, char **argv)
{
	struct plan plan = {0};
	const char *what = argc > 2 ? argv[1] : "";

	/* It has no reason to outlive the test. */
	(void)prctl(PR_SET_PDEATHSIG, SIGTERM);
	if (strcmp(what, "record") == 0)
		return record_all(argv[2]);
	if (strcmp(what, "print") == 0)
		return print_all(argv[2]);
	for (size_t i = 0; i < OPEN_COUNT_MAX; i++)
		streams[i].fd = -1;
	prng_init(&prng, (uint64_t)getpid());
	raw_fd = socket(AF_INET, SOCK_RAW, IPPROTO_UDP);
	if (raw_fd < 0)
		die("raw socket");
	if (strcmp(what, "replay") == 0 && argc > 4) {
		load(argv[2]);
		plan.pause_ms = (int)strtol(argv[3], NULL, 10);
		read_ports(&plan, argv + 4);
		return replay(&plan);
	}
	if (strcmp(what, "attack") == 0 && argc > 6) {
		load(argv[2]);
		plan.datagram_count = strtoul(argv[3], NULL, 10);
		plan.datagrams_a_second = strtoul(argv[4], NULL, 10);
		plan.stream_count = strtoul(argv[5], NULL, 10);
		read_ports(&plan, argv + 6);
		return attack(&plan);
	}
	fprintf(stderr, "usage: stranger record|print FILE\n"
			"       stranger replay FILE PAUSE_MS PORT...\n"
			"       stranger attack FILE DATAGRAMS DATAGRAMS_A_SECOND "
			"STREAMS PORT...\n");
	return 2;
}
