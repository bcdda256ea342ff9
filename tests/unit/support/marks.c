/* SPDX-License-Identifier: MIT */

/*
 * check writes the location of each assertion that holds to a file, to report the last
 * one if the test crashes or times out. Randomized tests make millions of assertions,
 * and would spend most of their time on that. So only a sample of the later locations
 * is written. A failed assertion always reports its own location.
 */

#define EXACT_COUNT 2000
#define SAMPLE_INTERVAL 101

// NOLINTBEGIN(bugprone-reserved-identifier): ld --wrap requires these names
void __real__mark_point(const char *file, int line);
void __wrap__mark_point(const char *file, int line);

void
__wrap__mark_point(const char *file, int line)
{
	static _Thread_local unsigned long count;

	if (++count <= EXACT_COUNT || count % SAMPLE_INTERVAL == 0)
		__real__mark_point(file, line);
}
// NOLINTEND(bugprone-reserved-identifier)
