# SPDX-License-Identifier: MIT
# Latency against traffic. The data is from ./draw: interval in ms, latency in ms, and kB/s.
set terminal svg size 900,440 font "sans-serif,13" background "white" noenhanced
set linetype 6 linecolor "#56b4e9" linewidth 2 pointtype 7

files = "plumtree-3 push-1 push-3 push-6 push-pull-3 pull-3"
names = "plumtree 'push, fanout 1' 'push, fanout 3' 'push, fanout 6' push-pull pull"
array types[6] = [1, 3, 2, 6, 4, 5]

set multiplot layout 1,2 margins 0.085,0.96,0.15,0.89 spacing 0.06
set logscale x
set xrange [1:10000]
set yrange [0:16]
set xlabel "time until all nodes have a write, ms"
set ylabel "total traffic per node, kB/s"
unset key

do for [loss in "0 25"] {
	set title loss." % packet loss"
	plot for [i = 1:words(files)] word(files, i)."-".loss.".data" using 2:3 \
			with linespoints linetype types[i] pointsize 0.7 title word(names, i), \
		"plumtree-3-".loss.".data" using 2:3:("plumtree") \
			with labels offset -1,-1 textcolor linetype 1 notitle, \
		"push-pull-3-".loss.".data" every ::0::2 using 2:3:(sprintf("%d ms", $1)) \
			with labels right offset -0.6,-0.4 font ",11" notitle, \
		"pull-3-".loss.".data" every ::3 using 2:3:(sprintf("%d ms", $1)) \
			with labels offset 0,-0.9 font ",11" notitle
	set key bottom left Left reverse samplen 2
	unset ylabel
}
unset multiplot
