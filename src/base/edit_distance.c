/* SPDX-License-Identifier: MIT */
#include "base/edit_distance.h"

#include <stdint.h>
#include <string.h>

#include "base/min_max.h"

#define SIZE (EDIT_DISTANCE_LEN_MAX + 1)

size_t
edit_distance(const char *a, const char *b)
{
	size_t a_len = strlen(a);
	size_t b_len = strlen(b);
	size_t distances[SIZE][SIZE]; /* between the first i and the first j bytes */

	if (a_len > EDIT_DISTANCE_LEN_MAX || b_len > EDIT_DISTANCE_LEN_MAX)
		return SIZE_MAX;
	for (size_t i = 0; i <= a_len; i++) {
		for (size_t j = 0; j <= b_len; j++) {
			size_t least = i + j;

			if (i > 0 && j > 0) {
				least = min(distances[i - 1][j], distances[i][j - 1]) +
					1;
				least = min(least, distances[i - 1][j - 1] +
							   (a[i - 1] != b[j - 1]));
			}
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] &&
				a[i - 2] == b[j - 1])
				least = min(least, distances[i - 2][j - 2] + 1);
			distances[i][j] = least;
		}
	}
	return distances[a_len][b_len];
}
