# SPDX-License-Identifier: MIT
# Installed as documentation. The tests build and run them.
examplesdir = $(docdir)/examples
dist_examples_SCRIPTS = examples/all-hosts.sh examples/check-rumor.sh \
	examples/feature-flag.sh examples/follow.py examples/follow.sh \
	examples/live-config.mjs examples/live_config.py \
	examples/lock.py examples/nginx-upstream.sh \
	examples/nightly-backup.sh \
	examples/rolling-restart.sh
dist_examples_DATA = examples/ansible.yml examples/cloud-config.yaml \
	examples/knot.conf

# Units run these, and minimal images omit documentation. The examples have a link to each.
dist_pkglibexec_SCRIPTS = examples/prometheus-targets.sh examples/reload-workers.sh

# The links are relative, so that the archive can be unpacked anywhere. BusyBox has no ln -r.
install-example-links:
	$(MKDIR_P) "$(DESTDIR)$(examplesdir)"
	common='$(examplesdir)' target='$(pkglibexecdir)' up=; \
	while [ "$${target#"$$common"/}" = "$$target" ]; do common=$${common%/*} up=../$$up; done; \
	for script in $(dist_pkglibexec_SCRIPTS); do \
		ln -sf "$$up$${target#"$$common"/}/$${script##*/}" "$(DESTDIR)$(docdir)/$$script" || exit 1; \
	done
uninstall-example-links:
	for script in $(dist_pkglibexec_SCRIPTS); do rm -f "$(DESTDIR)$(docdir)/$$script"; done
.PHONY: install-example-links uninstall-example-links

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
