# SPDX-License-Identifier: MIT
units = systemd/rumord.service systemd/rumord@.service systemd/rumord-synced.service \
	systemd/rumor-release@.service $(dns_units)
dns_units = systemd/rumor-hosts.service systemd/rumor-dns.service systemd/rumor-zone.service
presets = systemd/90-rumord.preset
sysusers = systemd/sysusers.d/rumord.conf
if WEB
units += systemd/rumor-web.service
presets += systemd/90-rumor-web.preset
sysusers += systemd/sysusers.d/rumor-web.conf
endif
if CONSUL
units += systemd/rumor-consul.service
presets += systemd/90-rumor-consul.preset
sysusers += systemd/sysusers.d/rumor-consul.conf
endif
expanded = systemd/rumord-synced.service systemd/rumor-release@.service $(dns_units) \
	systemd/rumor-consul.service systemd/rumor-web.service systemd/sysusers.d/rumord.conf \
	systemd/sysusers.d/rumor-consul.conf systemd/sysusers.d/rumor-web.conf \
	systemd/nginx.conf.example
EXTRA_DIST += systemd/rumord.service.in systemd/sandbox $(expanded:=.in)
CLEANFILES += $(units) $(expanded)

if INSTALL_UNITS
systemdsystemunit_DATA = $(units)
presetdir = $(systemdsystemunitdir:/=)-preset
dist_preset_DATA = $(presets)
releasesdir = $(sysconfdir)/rumord/releases
releases_DATA = systemd/nginx.conf.example
endif
if INSTALL_SYSUSERS
sysusers_DATA = $(sysusers)
endif

# What all units deny.
EXPAND_UNIT = $(EXPAND) -e '/^@sandbox[@]$$/r $(srcdir)/systemd/sandbox' -e '/^@sandbox[@]$$/d'

systemd/rumord.service: systemd/rumord.service.in systemd/sandbox Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(EXPAND_UNIT) -e 's|@unit[@]|rumord|' -e 's|@name[@]|rumord|' \
		-e 's/@\(of\|options\|socket\)[@]//' $(srcdir)/systemd/rumord.service.in >$@

# A daemon of its own for each configuration /etc/rumord/NAME.conf.
instance_options = --config $(sysconfdir)/rumord/%i.conf --state-dir %S/rumord-%i \
	--control %t/rumord-%i/control.sock --set control.read_only_socket=%t/rumord-%i/ro.sock

systemd/rumord@.service: systemd/rumord.service.in systemd/sandbox Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(EXPAND_UNIT) -e 's|@unit[@]|rumord@NAME|' \
		-e 's|@name[@]|rumord-%i|' -e 's|@of[@]| %i|' -e 's|@options[@]| $(instance_options)|' \
		-e 's|@socket[@]| --socket %t/rumord-%i/control.sock|' \
		$(srcdir)/systemd/rumord.service.in >$@

$(expanded): %: %.in systemd/sandbox Makefile
	$(AM_V_GEN)$(MKDIR_P) $(@D) && $(EXPAND_UNIT) \
		-e 's|@pkglibexecdir[@]|$(pkglibexecdir)|' $(srcdir)/$@.in >$@
