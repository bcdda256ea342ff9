/* SPDX-License-Identifier: MIT */
#pragma once

#include <stdint.h>

/*
 * A hybrid logical clock (Kulkarni et al. 2014): stamps of 48 bits of wall milliseconds
 * and a 16-bit counter in one number. They order writes and do nothing else: a stamp is
 * larger than every one that was issued or observed before, whatever the wall clock
 * says.
 */
struct hlc {
	uint64_t last; /* issued or observed */
};

#define HLC_COUNTER_BITS 16

/* The year 4000. */
#define HLC_STAMP_MAX (UINT64_C(64060588800000) << HLC_COUNTER_BITS)

/* A new stamp, larger than all before and than `above`, which is that of the record
 * that it replaces. */
uint64_t hlc_issue(struct hlc *hlc, uint64_t wall_ms, uint64_t above);

/* Takes a stamp from elsewhere into account. One beyond the year 4000 is ignored, so
 * that a clock that is off by millennia does not carry all others along. */
void hlc_observe(struct hlc *hlc, uint64_t stamp);

/* Lets time pass. While the stamps are ahead of the wall clock, they advance at half
 * speed: time then still orders writes, and the wall clock catches up. `from_ms` and
 * `to_ms` are of any monotonic clock. */
void hlc_advance(struct hlc *hlc, uint64_t wall_ms, uint64_t from_ms, uint64_t to_ms);

/* The last stamp, rounded up to a whole millisecond, as pings tell it to others. */
uint64_t hlc_told(const struct hlc *hlc);

/* The wall milliseconds of a stamp. */
uint64_t hlc_stamp_ms(uint64_t stamp);

/* How old a stamp is; 0 if it lies in the future. While the stamps are ahead of the
 * wall clock, that may be as little as half of the true age. */
uint64_t hlc_age_ms(const struct hlc *hlc, uint64_t stamp, uint64_t wall_ms);
