/* SPDX-License-Identifier: MIT */
#include "web/files.h"

/* Many versions of ccache overlook a change of an embedded file, unless they have to
 * preprocess the source. They do since this comment mentions __TIME__. */

#define HTML "text/html; charset=utf-8"
#define CSS "text/css; charset=utf-8"
#define SCRIPT "text/javascript; charset=utf-8"
#define SVG "image/svg+xml"

static const unsigned char index_html[] = {
#embed "index.html"
};
static const unsigned char page_css[] = {
#embed "page.css"
};
static const unsigned char page_js[] = {
#embed "page.js"
};
static const unsigned char dom_js[] = {
#embed "dom.js"
};
static const unsigned char figures_js[] = {
#embed "figures.js"
};
static const unsigned char format_js[] = {
#embed "format.js"
};
static const unsigned char keys_js[] = {
#embed "keys.js"
};
static const unsigned char members_js[] = {
#embed "members.js"
};
static const unsigned char releases_js[] = {
#embed "releases.js"
};
static const unsigned char services_js[] = {
#embed "services.js"
};
static const unsigned char stream_js[] = {
#embed "stream.js"
};
static const unsigned char writes_js[] = {
#embed "writes.js"
};
static const unsigned char icon_svg[] = {
#embed "icon.svg"
};
static const unsigned char icon_problem_svg[] = {
#embed "icon-problem.svg"
};
static const unsigned char icon_down_svg[] = {
#embed "icon-down.svg"
};

const struct file files[] = {
	{"/", HTML, index_html, sizeof(index_html)},
	{"/page.css", CSS, page_css, sizeof(page_css)},
	{"/page.js", SCRIPT, page_js, sizeof(page_js)},
	{"/dom.js", SCRIPT, dom_js, sizeof(dom_js)},
	{"/figures.js", SCRIPT, figures_js, sizeof(figures_js)},
	{"/format.js", SCRIPT, format_js, sizeof(format_js)},
	{"/keys.js", SCRIPT, keys_js, sizeof(keys_js)},
	{"/members.js", SCRIPT, members_js, sizeof(members_js)},
	{"/releases.js", SCRIPT, releases_js, sizeof(releases_js)},
	{"/services.js", SCRIPT, services_js, sizeof(services_js)},
	{"/stream.js", SCRIPT, stream_js, sizeof(stream_js)},
	{"/writes.js", SCRIPT, writes_js, sizeof(writes_js)},
	{"/icon.svg", SVG, icon_svg, sizeof(icon_svg)},
	{"/icon-problem.svg", SVG, icon_problem_svg, sizeof(icon_problem_svg)},
	{"/icon-down.svg", SVG, icon_down_svg, sizeof(icon_down_svg)},
	{},
};
