# SPDX-License-Identifier: MIT
Name:           rumord
Version:        0.2.0
Release:        1%{?dist}
Summary:        Shared state on many hosts, without a leader
License:        MIT
Source0:        %{name}-%{version}.tar.xz

BuildRequires:  gcc
BuildRequires:  make
BuildRequires:  pkgconfig(jansson) >= 2.14
BuildRequires:  pkgconfig(libevent_core) >= 2.1.12
BuildRequires:  pkgconfig(libevent_extra) >= 2.1.12
BuildRequires:  pkgconfig(libsodium) >= 1.0.18
BuildRequires:  pkgconfig(libxxhash) >= 0.8.0
BuildRequires:  pkgconfig(lmdb) >= 0.9.22
BuildRequires:  systemd-rpm-macros
%{?systemd_requires}

%description
rumord keeps a set of keys and values the same on many hosts. Every host runs
one daemon, and the daemons gossip with each other, encrypted. Programs read
and change the shared state through the daemon on their own host.

Every host accepts writes at any time, also while the network is partitioned.
It is good for sharing configuration, for publishing facts about hosts, for
knowing which hosts are up, and for running a program when any of this changes.

%package -n rumor-web
Summary:        Web page and metrics of the gossip daemon rumord
Requires:       %{name}%{?_isa} = %{version}-%{release}

%description -n rumor-web
This program shows the members of the cluster, the keys and how long writes
take to reach all, live in a browser. It also has the metrics for Prometheus,
and an address for health checks. By default only this host can connect to it.

%package libs
Summary:        Client library of the gossip daemon rumord

%description libs
This library reads and changes the state that rumord shares, through the daemon
on the same host, and tells a program of changes.

%package compat-libs
Summary:        Client library of the gossip daemon rumord, interface of 0.1

%description compat-libs
This deprecated library runs programs that were linked with release 0.1 of
librumor. Programs that are built with rumord-devel use rumord-libs.

%package devel
Summary:        Client library of the gossip daemon rumord, for development
Requires:       %{name}-libs%{?_isa} = %{version}-%{release}
Requires:       pkgconfig(jansson)

%description devel
This package has what is needed to compile programs with librumor: the header,
manual pages and examples.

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

%preun
%systemd_preun rumord.service rumord-synced.service

%preun -n rumor-web
%systemd_preun rumor-web.service

%postun
%systemd_postun_with_reload rumord.service

%postun -n rumor-web
%systemd_postun_with_restart rumor-web.service

%files
%license LICENSE
%doc NEWS README.md SECURITY.md docs/compatibility.md docs/operations.md
%dir %{_sysconfdir}/rumord
%dir %{_sysconfdir}/rumord/conf.d
%config %{_sysconfdir}/rumord/rumord.conf.example
%{_bindir}/rumor
%{_bindir}/rumor-sim
%{_sbindir}/rumord
%{_unitdir}/rumord.service
%{_unitdir}/rumord@.service
%{_unitdir}/rumord-synced.service
%{_sysusersdir}/rumord.conf
%{_datadir}/bash-completion/completions/rumor
%{_datadir}/bash-completion/completions/rumord
%{_datadir}/fish/vendor_completions.d/rumor.fish
%{_datadir}/fish/vendor_completions.d/rumord.fish
%{_datadir}/zsh/*/_rumor
%{_datadir}/zsh/*/_rumord
%{_docdir}/rumord/examples
%{_mandir}/man1/rumor.1*
%{_mandir}/man1/rumor-sim.1*
%{_mandir}/man5/rumord.conf.5*
%{_mandir}/man7/rumor-control.7*
%{_mandir}/man8/rumord.8*

%files -n rumor-web
%license LICENSE
%{_sbindir}/rumor-web
%{_unitdir}/rumor-web.service
%{_sysusersdir}/rumor-web.conf
%{_mandir}/man8/rumor-web.8*

%files libs
%license LICENSE
%{_libdir}/librumor.so.1*

%files compat-libs
%license LICENSE
%{_libdir}/librumor.so.0*

%files devel
%{_includedir}/rumor.h
%{_libdir}/librumor.so
%{_libdir}/pkgconfig/rumor.pc
%{_docdir}/rumord-devel
%{_mandir}/man3/*

%changelog
* Thu Dec 24 2026 The rumord authors <maintainers@rumord.example> - 0.2.0-1
- First package.
