# SPDX-License-Identifier: MIT
# The share of nodes that have a write over time, for each strategy. See sim-broadcast.test.
files = "plumtree push feedback push-pull pull"
names = "plumtree push 'push, feedback 2' push-pull pull"

set multiplot layout 1,2 margins 0.09,0.97,0.26,0.9 spacing 0.08
set logscale x
set xrange [1:10000]
set yrange [0:100]
set xlabel "time since the write, ms"
set ylabel "nodes that have it, %"
set key at screen 0.5,0.03 center bottom vertical maxrows 1 Left reverse samplen 2 width -2

do for [loss in "0 25"] {
	set title loss." % packet loss"
	plot for [i = 1:words(files)] word(files, i)."-".loss.".curve" \
		with lines linetype i title word(names, i)
	unset key
	unset ylabel
}
unset multiplot
