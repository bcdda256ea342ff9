/* SPDX-License-Identifier: MIT */
#include "plumtree_bench.h"

struct bench bench;
struct sent *sent = &bench.sent;
struct plumtree *plumtree;

static void
init_with(size_t direct_count_max)
{
	struct settings settings = sample_settings(1);

	settings.direct_count_max = direct_count_max;
	settings.ihave_interval_us = IHAVE_INTERVAL_US;
	settings.graft_timeout_us = GRAFT_TIMEOUT_US;
	settings.forward_interval_us = FORWARD_INTERVAL_US;
	/* Nothing else is to happen in the time these tests take. */
	settings.probe_interval_us = 3600 * SECOND_US;
	bench_init(&bench, &settings);
	bench.node->probes.round_at_us = UINT64_MAX;
	plumtree = &bench.node->plumtree;
	bench_join_up_to(&bench, 4);
	bench_take(&bench);
	bench_pass_us(&bench, SECOND_US);
	ck_assert_uint_eq(bench.node->overlay.count, 3);
	plumtree_on_loss(plumtree, bench_now(&bench).mono_us);
}

void
graft_all(void)
{
	struct overlay *overlay = &bench.node->overlay;

	for (size_t i = 0; i < overlay->count; i++) {
		overlay->neighbours[i].is_branch = false;
		overlay->neighbours[i].eager = true;
		overlay->neighbours[i].grafted_us = bench_now(&bench).mono_us;
	}
}

void
set_up(void)
{
	init_with(1);
	ck_assert(!bench.node->overlay.direct);
	graft_all();
}

void
set_up_few(void)
{
	init_with(FEW_COUNT);
	ck_assert(bench.node->overlay.direct);
}

void
wait_until_quiet(void)
{
	const struct lazy_push *lazy_push = &plumtree->lazy_push;

	while (lazy_push_deadline(lazy_push) != DEADLINE_NONE)
		bench_pass_us(&bench, SECOND_US);
	bench_pass_us(&bench, 10 * LOSSY_US);
	for (size_t i = 0; i < bench.node->overlay.count; i++)
		bench.node->overlay.neighbours[i].grafted_us =
			bench_now(&bench).mono_us;
	ck_assert(!lazy_push_is_lossy(lazy_push, bench_now(&bench).mono_us));
}

/* The node's invariants need the branches that graft_all() has taken away. */
static void
restore_branches(struct overlay *overlay)
{
	const struct tree_place *tree = &overlay->tree;

	for (size_t i = 0; i < overlay->count; i++) {
		struct neighbour *link = &overlay->neighbours[i];

		link->is_branch |=
			link->member == tree->children[overlay_digit(
						link->member, tree->depth)] ||
			(tree->depth > 0 &&
				link->member == tree->ancestors[tree->depth - 1]);
	}
}

void
tear_down(void)
{
	restore_branches(&bench.node->overlay);
	bench_fini(&bench);
}

struct neighbour *
link_to(unsigned number)
{
	return overlay_find(&bench.node->overlay, sample_short_id(number));
}

void
make_lazy(unsigned number)
{
	tell_prune(number);
	ck_assert(!link_to(number)->eager);
}

void
tell_record(
	unsigned from, const struct record_view *view, uint8_t hops, enum course course)
{
	struct message message = {
		.type = MESSAGE_RECORD,
		.record = {.hops = hops, .course = course, .view = *view},
	};

	bench_tell(&bench, from, &message);
}

void
tell_hash(unsigned from, enum message_type type, uint64_t hash)
{
	bench_tell_hash(&bench, from, type, hash);
}

void
tell_prune(unsigned from)
{
	struct message message = {.type = MESSAGE_PRUNE};

	bench_tell(&bench, from, &message);
}

struct record_view
write_of_2(unsigned number)
{
	return bench_write(&bench, 2, sample_name(number), "v");
}

uint64_t
hash_of(const struct record_view *view)
{
	return bench_hash(&bench, view);
}

void
take_streamed(const struct record_view *view)
{
	struct source source = {
		.member = sample_short_id(2),
		.start = sample_start(2),
		.address = sample_address(2),
		.streamed = true,
		.pass_on = true,
	};

	ck_assert_int_eq(merge_record(&bench.node->merge, view, hash_of(view), &source,
				 bench_now(&bench)),
		STORE_APPLIED);
	bench_take(&bench);
}
