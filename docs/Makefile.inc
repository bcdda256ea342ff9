# SPDX-License-Identifier: MIT
# For Prometheus and Grafana; Debian compresses documents, but not examples.
monitoringdir = $(docdir)/examples/monitoring
dist_monitoring_DATA = docs/monitoring/alerts.yml docs/monitoring/dashboard.json

dist_doc_DATA = NEWS
nobase_dist_doc_DATA = docs/pictures/overview.svg docs/pictures/page-dark.webp \
	docs/pictures/page-light.webp docs/reconciliation.svg docs/variants.svg \
	docs/pictures/member-states.svg docs/pictures/quorum-write.svg \
	docs/pictures/trade-off.svg docs/pictures/tree-repair.svg

# These pictures are committed, so that only a change to them needs Graphviz and gnuplot.
EXTRA_DIST += docs/pictures/sources/draw docs/pictures/sources/member-states.dot \
	docs/pictures/sources/quorum-write.gp docs/pictures/sources/trade-off.gp \
	docs/pictures/sources/tree-repair.dot
pictures: rumor-sim$(EXEEXT)
	$(AM_V_GEN)$(srcdir)/docs/pictures/sources/draw rumor-sim$(EXEEXT)
.PHONY: pictures

DOCUMENTS = README.md CONTRIBUTING.md SECURITY.md examples/README.md \
	docs/alternatives.md \
	docs/architecture.md \
	docs/backup.md \
	docs/building.md \
	docs/configuration.md \
	docs/consistency.md \
	docs/containers.md \
	docs/gossip.md \
	docs/hosts.md \
	docs/install.md \
	docs/monitoring.md \
	docs/operations.md \
	docs/performance.md \
	docs/protocol.md \
	docs/reconciliation.md \
	docs/recovery.md \
	docs/releases.md \
	docs/scripts.md \
	docs/secrets.md \
	docs/services.md \
	docs/troubleshooting.md \
	docs/upgrade.md \
	docs/variants.md \
	docs/walks.md \
	docs/worn-cluster.md \
	docs/decisions/README.md \
	docs/decisions/0001-failure-detection.md \
	docs/decisions/0003-plumtree-links.md \
	docs/decisions/0004-suspicions-stay-local.md \
	docs/decisions/0005-mass-joins.md \
	docs/decisions/0006-reconciliation.md \
	docs/decisions/0007-striped-trees.md \
	docs/decisions/0009-state-on-disk.md \
	docs/decisions/0011-a-plain-set-of-records.md \
	docs/decisions/0012-address-discovery.md \
	docs/decisions/0014-mass-failures.md \
	docs/decisions/0015-quorum-writes.md \
	docs/decisions/0016-encryption.md \
	docs/decisions/0017-announcements-and-zones.md \
	docs/decisions/0018-a-reload-in-place.md \
	docs/decisions/0019-grace-periods.md \
	docs/decisions/0020-initialized-states.md \
	docs/decisions/0021-voters.md \
	docs/decisions/0022-history.md \
	docs/decisions/0023-releases.md \
	docs/decisions/0024-one-applier.md \
	docs/decisions/0025-dead-neighbours.md \
	docs/decisions/0026-relays.md \
	docs/decisions/0027-slow-links.md \
	docs/decisions/0028-views.md \
	docs/decisions/0029-events.md \
	docs/decisions/0030-large-values.md \
	docs/decisions/0031-congestion.md \
	docs/decisions/0032-service-states.md \
	docs/decisions/0033-consul-api.md \
	docs/decisions/0034-noise.md \
	docs/decisions/0035-doubtful-deaths.md \
	docs/decisions/0036-differences-in-voter-changes.md \
	docs/decisions/0037-lossy-hosts.md \
	docs/decisions/0038-half-broken-hosts.md \
	docs/decisions/0039-judge-by-outcomes.md \
	docs/decisions/0040-closed-values.md \
	docs/decisions/0041-refuse-mistakes.md

EXTRA_DIST += $(DOCUMENTS) docs/monitoring/alerts-test.yml tools/install-document

install-documents:
	for name in $(DOCUMENTS); do \
		$(srcdir)/tools/install-document $(srcdir)/$$name "$(DESTDIR)$(docdir)/$$name" || exit 1; \
	done
uninstall-documents:
	for name in $(DOCUMENTS); do rm -f "$(DESTDIR)$(docdir)/$$name"; done
.PHONY: install-documents uninstall-documents
