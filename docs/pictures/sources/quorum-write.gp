# SPDX-License-Identifier: MIT
# A quorum write that one of three voters misses; see "Writes and reads" in docs/protocol.md.
set terminal svg size 900,500 font "sans-serif,14" background "white" noenhanced
unset border
unset tics
unset grid
unset key
set margins 0,0,0,0
set xrange [0:100]
set yrange [20:-2]

array lane[5] = [4, 21, 46, 55, 64]
array names[5] = ["client", "writer", "voter 1", "voter 2", "voter 3\n(down)"]
do for [i = 1:5] {
	set label i names[i] at lane[i],-0.9 center
	set arrow from lane[i],0.5 to lane[i],19.5 nohead linecolor "#999999"
}
set style arrow 1 head filled size screen 0.011,20 fixed linecolor "#0072b2" linewidth 1.5
set style arrow 2 head filled size screen 0.011,20 fixed linecolor "#009e73" linewidth 1.5
set style arrow 3 head filled size screen 0.011,20 fixed linecolor "#555555" linewidth 1.5

# Each function returns commands, for eval.
arrow(from, to, y, style) = \
	sprintf("set arrow from %d,%f to %d,%f arrowstyle %d;", lane[from], y, lane[to], y, style)
text(from, y, words) = sprintf("set label '%s' at %d,%f;", words, lane[from] + 2, y - 0.5)
request(y, words) = text(2, y, words).arrow(2, 3, y, 1).arrow(2, 4, y, 1).arrow(2, 5, y, 1)
response(y) = text(2, y, "yes, from 2 of 3").arrow(3, 2, y, 2).arrow(4, 2, y + 0.5, 2)

eval text(1, 1.5, "write").arrow(1, 2, 1.5, 3)
eval request(3, "1. prepare, with a ballot")
eval response(5)
eval request(8.5, "2. the new record")
eval request(11.5, "3. confirm")
eval response(13.5)
eval text(1, 15.5, "acknowledged").arrow(2, 1, 15.5, 3)
eval request(18, "4. release")

set label "Each voter promises the ballot,\nreserves the key and flushes\nbefore it responds." at 67,3.2
set label "Its timestamp is the ballot.\nGossip takes it to all other nodes." at 67,8.3
set label "Yes means that the voter has\nthis version on disk, and has\npromised no higher ballot." at 67,11.8
set label "The reservations end." at 67,18
plot -10
