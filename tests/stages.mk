# SPDX-License-Identifier: MIT
# The stages of ./run-tests, which runs this in build-tests/. Each recipe is one bash script for
# tests/stage. The lists in single quotes are those of the Makefile.inc files.

# --- tiers and scheduling ---

# Each queue runs one stage at a time, beside the other queues. Tests with real daemons mostly
# wait. Meanwhile the stages of BACKGROUND use the processors, at a lower priority.
PROGRAMS = unit heavy-unit sources
DAEMONS = daemons heavy-daemons
TESTING = unprivileged long tools sanitized-unit sanitized-daemons compat-last sanitized-heavy \
	threads i386 portability minimal booted
BACKGROUND = build-optimised build-sanitized build-releases lint build-threads build-fuzzers \
	fuzz build-i386 build-musl build-hosts packages distcheck analyzer models
WAITING = compat-data sanitized-heavy consul chaos

ci_stages = build-optimised build-sanitized build-releases unprivileged long tools \
	sanitized-unit sanitized-daemons lint compat-data compat-last
full_stages = $(TESTING) $(BACKGROUND) $(WAITING)
ci: $(ci_stages)
full: $(full_stages)

selected = $(foreach goal,$(MAKECMDGOALS),$(goal) $($(goal)_stages))
in_turn = $(if $(word 2,$1),$(eval $(word 2,$1): | $(firstword $1)) \
	$(call in_turn,$(wordlist 2,$(words $1),$1)))
$(foreach queue,PROGRAMS DAEMONS TESTING BACKGROUND WAITING, \
	$(call in_turn,$(filter $(selected),$($(queue)))))

REPEATS = sanitized-% threads i386 distcheck
kind = $(if $(filter bootstrap build%,$@),build,$(if $(filter $(REPEATS),$@),repeat,tests))
unprivileged: private kind = nested

.ONESHELL:
SHELL = /usr/bin/env
.SHELLFLAGS = $(if $(filter $(BACKGROUND),$@),nice) ../tests/stage $@ $(kind)
.PHONY: ci full build $(PROGRAMS) $(DAEMONS) $(TESTING) $(BACKGROUND) $(WAITING)

# Most conditions that the tests poll start jq, which takes up to 40 ms of processor time.
export POLL_MS_MAX = 250
# Recording 30 frames for each allocation slows the simulations down. A test that is run by hand
# reports them all. With fewer than two, the leak checker would report nothing.
export ASAN_OPTIONS := malloc_context_size=5$(if $(ASAN_OPTIONS),:$(ASAN_OPTIONS))
export PACKAGES = $(out)/debs

make = make -j $(jobs)
# Builds only the test programs that it runs.
check = $(make) check-TESTS check_PROGRAMS= check_LIBRARIES=
check_system = $(make) check-system
crowded = -j $$((jobs < 4 ? 3 * jobs : 12))
# gold links the 300 test programs in half the time.
gold = LDFLAGS="$$(command -v ld.gold >/dev/null && echo -fuse-ld=gold)"
# The simulations spend their time in small functions of the libraries, not in the tests.
library_flags = CFLAGS='-O1 -g1 -fno-semantic-interposition -finline-small-functions'
test_flags = CFLAGS='-O0 -g1 -U_FORTIFY_SOURCE'

# --- the stages that need neither root nor further packages ---

# An archive would keep the object of a source that is no longer listed.
$(top)/configure:
bootstrap: $(top)/configure \
		$(wildcard $(addprefix $(top)/,*.ac *.am */Makefile.inc */*/Makefile.inc))
	$(top)/bootstrap
	rm -f */lib*.la */tests/unit/libsupport.a
	touch $@

build: bootstrap # the programs
	configure default $(library_flags) $(gold)
	$(make)

unit: build # unit tests, simulations and corpora; half of the default run
	$(check) -C default $(test_flags) TESTS='$$(filter-out $$(HEAVY_TESTS),$$(PROGRAM_TESTS))'

daemons: build # every command, with real daemons; the other half
	$(check_system) $(crowded) -C default SYSTEM_TESTS='$$(SHORT_SYSTEM_TESTS)'

heavy-unit: build # the unit tests and simulations that take seconds
	$(check) -C default $(test_flags) TESTS='$$(HEAVY_TESTS)'

heavy-daemons: build # the other tests with real daemons that need no root
	$(check_system) $(crowded) -C default SYSTEM_TESTS='$$(HEAVY_SYSTEM_TESTS)'

sources: build # checks of the source, the documents and the test harness
	$(make) -C default check-except EXCEPT='$$(PROGRAM_TESTS) $$(FULL_TESTS)' \
		$(test_flags) check_PROGRAMS='$$(TIDY_HELPERS) tests/unit/base/test_tree'

# --- CI ---

# The tarball has no git history. Another user may be unable to enter this tree, so it goes to a
# temporary directory. In --full, the sanitized simulations have the new seeds.
unprivileged: bootstrap # all the above, in the tarball and as the user nobody
	{ configure tarball; rm -f rumord-*.tar.xz; make dist XZ_OPT=-0; } >tarball.log
	directory=$$(mktemp -d "$${TMPDIR:-/tmp}/rumord-tests.XXXXXX") as_user=()
	tar -C "$$directory" --strip-components=1 -xf rumord-*.tar.xz
	if [ "$$(id -u)" -eq 0 ]; then
		chown -R nobody: "$$directory"
		as_user=(setpriv --reuid nobody --regid "$$(id -g nobody)" --clear-groups)
	fi
	"$${as_user[@]}" env -i "PATH=$$system_path" "HOME=$$directory" "TMPDIR=$${TMPDIR:-/tmp}" \
		"CI=$${CI:-}" TEST_TIME_FACTOR=$(TEST_TIME_FACTOR) \
		$(if $(filter full,$(MAKECMDGOALS)),,SWEEP_SEED=$(SWEEP_SEED)) \
		"$$directory/run-tests" --werror unit daemons heavy-unit heavy-daemons sources
	rm -rf "$$directory"

# abidiff needs the types that only full debug information has. The daemon has link-time
# optimization, so only its libraries get the optimizer's warnings.
build-optimised: bootstrap
	configure optimised CFLAGS='-O2 -g'
	$(check_system) SYSTEM_TESTS=
	$(make) check TESTS= check_PROGRAMS= check_LIBRARIES=

long: build-optimised # long tests with real daemons, partly in network namespaces
	$(check_system) -j $$((2 * jobs)) -C optimised SYSTEM_TESTS='$$(LONG_SYSTEM_TESTS)'

tools: build-optimised # the systemd units, and the scripts of benchmarks and mutants
	$(check) -C optimised TESTS='$$(TOOL_TESTS)'

# The simulations spend their time in the core. Elsewhere -O2 costs more than it saves.
build-sanitized: bootstrap
	configure sanitized --enable-sanitizers CFLAGS='-O1 -g1' $(gold)
	$(make) CFLAGS='-O2 -g1 -fno-semantic-interposition' libcore.la
	$(make) $(library_flags)
	$(make) $(test_flags) check TESTS=

sanitized-unit: build-sanitized # unit, with the address and undefined behaviour sanitizers
	$(make) -C sanitized check-except EXCEPT='$$(HEAVY_TESTS) $$(FULL_TESTS) $$(SOURCE_TESTS)'

sanitized-daemons: build-sanitized # tests with real daemons, with those sanitizers
	$(check_system) -C sanitized SYSTEM_TESTS='$$(SANITIZED_SYSTEM_TESTS)'

# The linters need only the flags of a build.
lint_build = configure linters --enable-sanitizers
lint: bootstrap # formatters and linters, without the analyzer of clang-tidy
	$(lint_build)
	TIDY_ANALYZER=no TIDY_CACHE= $(check) TESTS='$$(LINT_TESTS)'

build-releases:
	$(top)/tests/compat/release --list | xargs -n 1 $(top)/tests/compat/release

compat-data: build-optimised build-releases # the stored data of every release
	$(check_system) -C optimised SYSTEM_TESTS='$$(COMPAT_DATA_TESTS)'

compat-last: build-optimised # the programs of the last release
	$(check_system) -C optimised SYSTEM_TESTS='$$(COMPAT_PROGRAM_TESTS)'

# --- only in --full ---

sanitized-heavy: build-sanitized # heavy-unit and the large simulations, with the sanitizers
	$(check) -C sanitized TESTS='$$(HEAVY_TESTS) $$(LARGE_SIM_TESTS)'

analyzer: bootstrap # clang-tidy with its analyzer
	$(lint_build)
	TIDY_CACHE=$${TIDY_CACHE-/var/cache/rumord-tidy} $(check) TESTS=tests/tidy/clang-tidy.test

models: bootstrap # the Promela models of the quorum protocol
	$(lint_build)
	$(check) TESTS='$$(MODEL_TESTS)'

build-threads: bootstrap
	configure threads --enable-sanitizers=thread CFLAGS='-O1 -g1'
	$(make)

threads: build-threads # tests with real daemons and the thread sanitizer
	$(check_system) -C threads SYSTEM_TESTS='$$(THREAD_SYSTEM_TESTS)'

consul: build-optimised # real Consul clients, and a comparison with Consul
	$(check_system) -j 2 -C optimised SYSTEM_TESTS='$$(CONSUL_TESTS)'

# Its clients are rate-limited, so it needs little processor time.
chaos: build-optimised build-releases # fault injection on real daemons
	$(check_system) -j 2 -C optimised SYSTEM_TESTS='$$(CHAOS_TESTS)'

# clang is faster with huge pages. Tracing the comparisons inside xxHash is slow, and leads a
# fuzzer nowhere. The same goes for the containers, whose branches still guide it.
build-fuzzers: bootstrap
	export GLIBC_TUNABLES=glibc.malloc.hugetlb=1:glibc.malloc.top_pad=16777216
	configure clang --enable-fuzzers --enable-sanitizers CC=clang-22 CFLAGS='-O1 -g1'
	make CFLAGS='-O2 -g1 -fno-sanitize=fuzzer-no-link' src/base/hash.lo
	make CFLAGS='-O2 -g1 -fno-sanitize-coverage=trace-cmp' \
		src/base/{heap,prng,table,tree}.lo src/gossip/state/sketch.lo
	$(make)
	$(make) fuzz-targets

fuzz: build-fuzzers # a short run of each fuzzer, from FUZZ_SEED
	$(make) -C clang check-fuzz

# xxHash is several times slower without inlining.
build-i386: bootstrap
	enter i386
	$(top)/tests/portability/build i386 CFLAGS='-O2 -fno-semantic-interposition' libbase.la
	$(top)/tests/portability/build i386 unit-programs

build-musl: bootstrap
	enter musl
	$(top)/tests/portability/build musl

i386: build-i386 # the unit tests with 32 bits
	$(make) -C i386 check-unit

portability: build-optimised build-i386 build-musl # clusters with daemons for i386 and musl
	make -C optimised check-portability check_PROGRAMS= OTHER_BUILDS='$(out)/i386 $(out)/musl'

minimal: build-optimised # builds without rumor-web, rumor-consul and LMDB
	$(check_system) -C optimised SYSTEM_TESTS=tests/system/minimal.test

# The stage unprivileged tests the tarball. Here it is read-only, and the golden packets and the
# corpora show that tests find their data in it.
distcheck: bootstrap # make distcheck
	configure distcheck
	$(make) distcheck XZ_OPT=-0 DISTCHECK_CONFIGURE_FLAGS='CFLAGS=-O0 CONFIG_SHELL=/bin/sh' \
		TESTS='tests/unit/wire/test_golden $$(FUZZ_TARGETS)' check_PROGRAMS='$$(TESTS)'

packages: bootstrap # the packages and the static archive, made from the tarball
	rm -rf $(PACKAGES)
	configure packaging
	$(check) TESTS=tests/system/packages.test

# The image and the earlier packages would be made on demand, but beside tests with deadlines.
build-hosts: build-releases
	$(top)/tests/systemd/tree
	for suite in bullseye bookworm trixie; do $(top)/tests/systemd/tree --small $$suite; done
	for version in 0.6 0.7; do $(top)/tests/compat/release --packages $$version; done
	$(top)/tests/compat/release --archive 0.7

booted: build-optimised packages build-hosts # the packages on booted hosts
	$(check_system) -C optimised SYSTEM_TESTS='$$(BOOTED_TESTS)'
