# SPDX-License-Identifier: MIT
# Installed as documentation. The tests build and run them.
examplesdir = $(docdir)/examples
dist_examples_SCRIPTS = examples/all-hosts.sh examples/check-rumor.sh \
	examples/feature-flag.sh examples/follow.py examples/follow.sh \
	examples/live-config.mjs examples/live_config.py \
	examples/lock.py examples/nginx-upstream.sh \
	examples/nightly-backup.sh \
	examples/prometheus-targets.sh examples/reload-workers.sh \
	examples/rolling-restart.sh
dist_examples_DATA = examples/ansible.yml examples/cloud-config.yaml \
	examples/knot.conf

examplescdir = $(examplesdir)/c
dist_examplesc_DATA = examples/c/counter.c examples/c/follow.c \
	examples/c/follow-libevent.c examples/c/setting.c examples/c/view.c

C_EXAMPLES = examples/c/counter examples/c/follow examples/c/follow-libevent \
	examples/c/setting examples/c/view
check_PROGRAMS += $(C_EXAMPLES)

# Compiled like programs of other people, which have nothing but the installed header.
EXAMPLE_CPPFLAGS = -I$(srcdir)/src/client
EXAMPLE_LIBS = librumor.la $(JANSSON_LIBS)

examples_c_counter_SOURCES = examples/c/counter.c
examples_c_counter_CPPFLAGS = $(EXAMPLE_CPPFLAGS)
examples_c_counter_LDADD = $(EXAMPLE_LIBS)
examples_c_follow_SOURCES = examples/c/follow.c
examples_c_follow_CPPFLAGS = $(EXAMPLE_CPPFLAGS)
examples_c_follow_LDADD = $(EXAMPLE_LIBS)
examples_c_follow_libevent_SOURCES = examples/c/follow-libevent.c
examples_c_follow_libevent_CPPFLAGS = $(EXAMPLE_CPPFLAGS)
examples_c_follow_libevent_LDADD = $(EXAMPLE_LIBS) $(LIBEVENT_LIBS)
examples_c_setting_SOURCES = examples/c/setting.c
examples_c_setting_CPPFLAGS = $(EXAMPLE_CPPFLAGS)
examples_c_setting_LDADD = $(EXAMPLE_LIBS)
examples_c_view_SOURCES = examples/c/view.c
examples_c_view_CPPFLAGS = $(EXAMPLE_CPPFLAGS)
examples_c_view_LDADD = $(EXAMPLE_LIBS)
