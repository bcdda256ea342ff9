# SPDX-License-Identifier: MIT
dist_man_MANS = \
	man/rumor.1 \
	man/rumor-accept.1 \
	man/rumor-dump.1 \
	man/rumor-edit.1 \
	man/rumor-event.1 \
	man/rumor-exec.1 \
	man/rumor-keys.1 \
	man/rumor-load.1 \
	man/rumor-lock.1 \
	man/rumor-mirror.1 \
	man/rumor-release.1 \
	man/rumor-render.1 \
	man/rumor-service.1 \
	man/rumor-sim.1 \
	man/librumor.3 \
	man/rumor-control.7 \
	man/rumord.8 \
	man/rumord.conf.5
if WEB
dist_man_MANS += \
	man/rumor-web.8
endif
if CONSUL
dist_man_MANS += \
	man/rumor-consul.8
endif

EXTRA_DIST += man/rumor-consul.8 man/rumor-web.8

# `man rumor_watch` finds the page of the library. The names of its calls stand at its head.
LIBRARY_CALLS = $(SED) -n 's/^\.Nm \(rumor_[a-z_]*\).*/\1/p' $(srcdir)/man/librumor.3

install-call-pages:
	for call in $$($(LIBRARY_CALLS)); do \
		echo '.so man3/librumor.3' >"$(DESTDIR)$(man3dir)/$$call.3" || exit 1; \
	done
uninstall-call-pages:
	for call in $$($(LIBRARY_CALLS)); do rm -f "$(DESTDIR)$(man3dir)/$$call.3"; done
.PHONY: install-call-pages uninstall-call-pages
