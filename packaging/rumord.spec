# SPDX-License-Identifier: MIT

# The unit tests intercept calls with ld --wrap, which link-time optimization bypasses.
%global _lto_cflags %{nil}

Name:           rumord
Version:        0.8.0
Release:        1%{?dist}
Summary:        Gossip daemon with an eventually consistent key-value store
License:        MIT
Source0:        %{name}-%{version}.tar.xz

BuildRequires:  gcc >= 16
BuildRequires:  make
BuildRequires:  pkgconfig(check) >= 0.15.2
BuildRequires:  pkgconfig(jansson) >= 2.14
BuildRequires:  pkgconfig(libevent_core) >= 2.1.12
BuildRequires:  pkgconfig(libevent_extra) >= 2.1.12
BuildRequires:  pkgconfig(libsodium) >= 1.0.18
BuildRequires:  pkgconfig(libxxhash) >= 0.8.0
BuildRequires:  pkgconfig(lmdb) >= 0.9.22
BuildRequires:  systemd-rpm-macros
Suggests:       openssh-clients
%{?systemd_requires}

%description
rumord is a gossip daemon that replicates a key-value store to every host of a
cluster. It uses SWIM for failure detection, Plumtree for broadcast and
anti-entropy for repair, over encrypted UDP and TCP. Applications read, write
and watch keys through a local socket.

The store is leaderless and eventually consistent: every host accepts writes,
even during a network partition, and the last writer wins. Typical uses are
distributing configuration, publishing facts about hosts, tracking which hosts
are up, and running a command when any of these change.

This package contains the daemon, the rumor command-line client and the
rumor-sim cluster simulator. Signed releases need openssh-clients.

A new daemon waits for "rumor bootstrap" on the first host of a cluster, and
for "rumor accept" on the others.

%package -n rumor-web
Summary:        Web interface and metrics exporter for the rumord gossip daemon
Requires:       %{name}%{?_isa} = %{version}-%{release}

%description -n rumor-web
rumord is a gossip daemon with an eventually consistent key-value store.

This package contains a web interface with a live view of the cluster's
members, keys and write propagation times. It also serves Prometheus metrics
and a health check endpoint. By default it accepts only local connections.

%package -n rumor-consul
Summary:        Configuration and discovery for Consul clients
Requires:       %{name}%{?_isa} = %{version}-%{release}

%description -n rumor-consul
rumord is a gossip daemon with an eventually consistent key-value store.

This package serves the cluster's keys and services through a subset of
Consul's HTTP API, for programs such as Prometheus, Traefik and Ansible.
It has no sessions, locks, transactions or registration.

The service is installed disabled. By default it is read-only, and accepts
only local connections.

%package libs
Summary:        Client library for the rumord gossip daemon

%description libs
rumord is a gossip daemon with an eventually consistent key-value store.

This package contains the C library that applications use to read, write and
watch keys through the local daemon.

%package devel
Summary:        Client library for the rumord gossip daemon (development files)
Requires:       %{name}-libs%{?_isa} = %{version}-%{release}
Requires:       pkgconfig(jansson)

%description devel
rumord is a gossip daemon with an eventually consistent key-value store.

This package contains the header, manual pages and examples for developing
applications with librumor.

%prep
%autosetup

%build
%configure --with-systemdsystemunitdir=%{_unitdir} --with-sysusersdir=%{_sysusersdir} \
    --runstatedir=/run
%make_build

%install
%make_install
rm %{buildroot}%{_libdir}/librumor.la
mkdir -p %{buildroot}%{_docdir}/rumord-devel
mv %{buildroot}%{_docdir}/rumord/examples/c %{buildroot}%{_docdir}/rumord-devel/examples

%check
%make_build check TESTS='$(UNIT_TESTS)'

%post
systemd-sysusers rumord.conf
%systemd_post rumord.service

%post -n rumor-web
systemd-sysusers rumor-web.conf
%systemd_post rumor-web.service

%post -n rumor-consul
systemd-sysusers rumor-consul.conf
%systemd_post rumor-consul.service

%preun
if [ $1 -eq 0 ] && [ -d /run/systemd/system ]; then
    systemctl stop 'rumor-release@*.service' || :
fi
%systemd_preun rumor-dns.service rumor-hosts.service rumor-zone.service rumord.service rumord-synced.service

%preun -n rumor-web
%systemd_preun rumor-web.service

%preun -n rumor-consul
%systemd_preun rumor-consul.service

%postun
%systemd_postun_with_reload rumord.service
%systemd_postun_with_restart rumor-dns.service rumor-hosts.service rumor-zone.service

%postun -n rumor-web
%systemd_postun_with_restart rumor-web.service

%postun -n rumor-consul
%systemd_postun_with_restart rumor-consul.service

%files
%license LICENSE
%dir %{_sysconfdir}/rumord
%dir %{_sysconfdir}/rumord/conf.d
%dir %{_sysconfdir}/rumord/releases
%config %{_sysconfdir}/rumord/releases/nginx.conf.example
%config %{_sysconfdir}/rumord/rumord.conf.example
%{_bindir}/rumor
%{_bindir}/rumor-sim
%{_sbindir}/rumord
%{_libexecdir}/rumord
%{_unitdir}/rumor-dns.service
%{_unitdir}/rumor-hosts.service
%{_unitdir}/rumor-zone.service
%{_unitdir}/rumor-release@.service
%{_unitdir}/rumord.service
%{_unitdir}/rumord@.service
%{_unitdir}/rumord-synced.service
%{_presetdir}/90-rumord.preset
%{_sysusersdir}/rumord.conf
%{_datadir}/bash-completion/completions/rumor
%{_datadir}/bash-completion/completions/rumord
%{_datadir}/fish/vendor_completions.d/rumor.fish
%{_datadir}/fish/vendor_completions.d/rumord.fish
%{_datadir}/zsh/*/_rumor
%{_datadir}/zsh/*/_rumord
%{_docdir}/rumord
%{_mandir}/man1/rumor*.1*
%{_mandir}/man5/rumord.conf.5*
%{_mandir}/man7/rumor-control.7*
%{_mandir}/man8/rumord.8*

%files -n rumor-web
%license LICENSE
%{_sbindir}/rumor-web
%{_unitdir}/rumor-web.service
%{_presetdir}/90-rumor-web.preset
%{_sysusersdir}/rumor-web.conf
%{_mandir}/man8/rumor-web.8*

%files -n rumor-consul
%license LICENSE
%{_sbindir}/rumor-consul
%{_unitdir}/rumor-consul.service
%{_presetdir}/90-rumor-consul.preset
%{_sysusersdir}/rumor-consul.conf
%{_mandir}/man8/rumor-consul.8*

%files libs
%license LICENSE
%{_libdir}/librumor.so.1*

%files devel
%{_includedir}/rumor.h
%{_libdir}/librumor.so
%{_libdir}/pkgconfig/rumor.pc
%{_docdir}/rumord-devel
%{_mandir}/man3/*

%changelog
* Fri Jan 08 2027 The rumord authors <maintainers@rumord.example> - 0.8.0-1
- New upstream release; see NEWS, and docs/upgrade.md for the upgrade steps.
- Create the groups rumord-read and rumord-write. Other users can no longer read values.
- Remove the package rumord-compat-libs.

* Fri Jan 08 2027 The rumord authors <maintainers@rumord.example> - 0.7.0-1
- New upstream release; see NEWS, and docs/compatibility.md for the upgrade steps.

* Mon Jan 04 2027 The rumord authors <maintainers@rumord.example> - 0.6.0-1
- New upstream release; see NEWS, and docs/compatibility.md for the upgrade steps.

* Sat Jan 02 2027 The rumord authors <maintainers@rumord.example> - 0.5.0-1
- New upstream release; see NEWS, and docs/compatibility.md for the upgrade steps.

* Thu Dec 31 2026 The rumord authors <maintainers@rumord.example> - 0.4.0-1
- New upstream release; see NEWS for the changes and the upgrade steps.
- Add the package rumor-consul.

* Tue Dec 29 2026 The rumord authors <maintainers@rumord.example> - 0.3.0-1
- New upstream release; see NEWS for the changes and the upgrade steps.

* Thu Dec 24 2026 The rumord authors <maintainers@rumord.example> - 0.2.0-1
- First package.
