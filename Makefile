# The targets that people and CI use; CMake (CMakePresets.json) does the work.
PREFIX  ?= /usr/local
DESTDIR ?=
JOBS    ?= $(shell nproc)
ARGS    ?=

BINARY = build/release/bin/etcd-monitor

.DEFAULT_GOAL := help
.PHONY: help deps build build-release build-all build-taskmaster test test-all coverage lint fmt tidy run demo benchmark perf fuzz matrix nightly install uninstall package dist clean

help:  ## Show this list
	@sed -n 's/^\([a-z-]*\):.*  ## /\1	/p' $(MAKEFILE_LIST) | awk -F '\t' '{printf "  make %-17s %s\n", $$1, $$2}'

deps:  ## Install the packages that building and testing need (Debian)
	scripts/install-deps.sh

# Cheap where nothing is missing: one question to dpkg a package.
.PHONY: have-build have-test
have-build:
	@scripts/install-deps.sh --check --build 2>/dev/null || scripts/install-deps.sh --build
have-test:
	@scripts/install-deps.sh --check --build --test 2>/dev/null || scripts/install-deps.sh --build --test

build: build-release  ## Build bin/etcd-monitor

build-release: have-build  ## The same: the release build
	JOBS=$(JOBS) scripts/build.sh release etcd-monitor
	@mkdir -p bin && ln -sfn ../$(BINARY) bin/etcd-monitor

# The preset of each platform.
PLATFORMS ?= amd64 arm64
PRESETS = $(patsubst $(shell dpkg --print-architecture),release,$(PLATFORMS))
build-all: have-build  ## Build the program for amd64 and arm64; PLATFORMS="arm64"
	@$(if $(filter arm64,$(PRESETS)),scripts/install-deps.sh --check --cross 2>/dev/null || scripts/install-deps.sh --cross)
	$(if $(filter arm64,$(PRESETS)),scripts/arm64-sysroot.sh)
	set -e; for preset in $(PRESETS); do JOBS=$(JOBS) scripts/build.sh $$preset etcd-monitor; done

build-taskmaster:  ## Build bin/task-master, which turns a requirements document into a list of tasks
	install -D -m 755 tools/taskmaster/task_master.py bin/task-master

test:  ## Run the unit tests, and the main jobs on real etcd; with PRESET or TESTS, the same as test-all
ifeq ($(PRESET)$(value TESTS),)
	@scripts/install-deps.sh --check --build --unit 2>/dev/null || scripts/install-deps.sh --build --unit
	JOBS=$(JOBS) scripts/quick-test.sh
else
test: test-all
endif

test-all: have-test  ## Run all but the nightly tests, as root, with etcd 3.4 and 3.5; PRESET=release, TESTS="-L unit"
	scripts/test.sh $(or $(PRESET),release) $(TESTS)

coverage: have-test  ## Line coverage of src/; fails below 80 %
	scripts/coverage.sh 80

lint:  ## Layers, coroutines, sizes, words, shell, Python, TypeScript and format
	scripts/lint.sh

fmt:  ## Format the C++ files
	scripts/format.sh

tidy:  ## clang-tidy over everything
	scripts/tidy.sh --all

run: build  ## Build and run, with ARGS="--endpoints=..."
	bin/etcd-monitor $(ARGS)

# Optimising is most of a build from nothing, and a first look does without.
LOOK = $(if $(wildcard $(BINARY)),release,quick)
demo: have-build  ## Install what is missing, build, and start three local etcd members with the monitor on them
	@command -v etcd >/dev/null || scripts/install-deps.sh --demo
	JOBS=$(JOBS) scripts/build.sh $(LOOK) etcd-monitor
	@mkdir -p bin && ln -sfn ../build/$(LOOK)/bin/etcd-monitor bin/etcd-monitor
	bin/etcd-monitor demo $(ARGS)

benchmark: build  ## The product's benchmark on three local etcd members, with ARGS="write --clients=100"
	@command -v etcd >/dev/null || scripts/install-deps.sh --demo
	scripts/benchmark.sh $(ARGS)

perf: have-test  ## Measure: writes docs/development/performance.md
	scripts/perf.sh

fuzz: have-test  ## Each fuzzer for SECONDS=60
	scripts/fuzz.sh $(or $(SECONDS),60)

matrix: have-test build  ## Every story on every deployment, as root, for hours; ARGS="--help"
	@scripts/install-deps.sh --check --matrix 2>/dev/null || scripts/install-deps.sh --matrix
	scripts/get-etcd-3.5.sh
	tests/matrix/run.py $(ARGS)

nightly:  ## What is too slow for every change; PARTS="tsan coverage", see scripts/nightly.sh --list
	scripts/nightly.sh $(PARTS)

# The C++ libraries for other programs.
LIBRARIES = etcdmon etcdmon_client_library
install: build  ## Install below PREFIX (default /usr/local), honours DESTDIR
	JOBS=$(JOBS) scripts/build.sh release $(LIBRARIES)
	DESTDIR=$(DESTDIR) cmake --install build/release --prefix $(PREFIX)

uninstall:  ## Remove what install put there
	@test -f build/release/install_manifest.txt || { echo "no build/release/install_manifest.txt: nothing is known to be installed"; exit 1; }
	xargs -d '\n' -I{} rm -fv -- "$(DESTDIR){}" <build/release/install_manifest.txt

package: have-build  ## Build the Debian packages: build/etcd-monitor_VERSION_ARCHITECTURE.deb and those of the C++ library
	@scripts/install-deps.sh --check --package 2>/dev/null || scripts/install-deps.sh --package
	JOBS=$(JOBS) scripts/build.sh release runtime_packages $(LIBRARIES)
	scripts/package.sh deb build/release

dist: build-all  ## Build a tar archive for each of PLATFORMS, with checksums
	scripts/package.sh archive $(PRESETS:%=build/%)

clean:  ## Remove what was built
	rm -rf build bin
