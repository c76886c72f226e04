# The targets that people and CI use; CMake (CMakePresets.json) does the work.
PREFIX  ?= /usr/local
DESTDIR ?=
JOBS    ?= $(shell nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
ARGS    ?=

# Where compiler and libraries come from. With `apt` and `conda`, missing ones are installed; `system` uses those that CMake finds.
PACKAGES := $(shell scripts/choose-packages.sh)
APT = $(filter apt,$(PACKAGES))
WITH = $(if $(filter conda,$(PACKAGES)),scripts/with-conda.sh )
RELEASE = $(if $(APT),release,$(if $(WITH),conda,native))
QUICK = $(if $(APT),quick,$(if $(WITH),conda-quick,native))
BINARY = build/$(RELEASE)/bin/etcd-monitor
# Cheap where nothing is missing: one question to dpkg a package.
need = $(if $(APT),scripts/install-deps.sh --check $(1) 2>/dev/null || scripts/install-deps.sh $(1))
need_etcd = $(if $(APT),command -v etcd >/dev/null || scripts/install-deps.sh --demo)

.DEFAULT_GOAL := help
.PHONY: help deps build build-release build-all build-static build-windows build-taskmaster test test-all coverage lint fmt tidy run demo benchmark perf fuzz matrix nightly install uninstall package dist clean

help:  ## Show this list
	@sed -n 's/^\([a-z-]*\):.*  ## /\1	/p' $(MAKEFILE_LIST) | awk -F '\t' '{printf "  make %-17s %s\n", $$1, $$2}'

deps:  ## Install the packages that building and testing need (Debian)
	scripts/install-deps.sh

.PHONY: have-build have-test
have-build:
	@$(call need,--build)
have-test:
	@$(call need,--build --test)

build: build-release  ## Build bin/etcd-monitor

build-release: have-build  ## The same: the release build
	JOBS=$(JOBS) $(WITH)scripts/build.sh $(RELEASE) etcd-monitor
	@mkdir -p bin && ln -sfn ../$(BINARY) bin/etcd-monitor

# The preset of each platform.
PLATFORMS ?= amd64 arm64 windows macos
PRESETS = $(patsubst $(shell dpkg --print-architecture),release,$(PLATFORMS))
build-all: have-build  ## Build the program for Linux, Windows and macOS; PLATFORMS="amd64 arm64 windows macos"
	@$(if $(APT),,$(error Building for other platforms needs Debian's packages. Use "make build" for this system))
	@$(if $(filter-out release,$(PRESETS)),$(call need,--cross))
	$(if $(filter arm64,$(PRESETS)),scripts/cross/arm64-sysroot.sh)
	set -e; for preset in $(filter macos,$(PRESETS)) $(filter windows,$(PRESETS)); do JOBS=$(JOBS) scripts/cross/sysroot.sh $$preset; done
	set -e; for preset in $(PRESETS); do JOBS=$(JOBS) scripts/build.sh $$preset etcd-monitor; done

LINUX_PRESETS = $(filter release arm64,$(PRESETS))
build-static: have-build  ## Build the static Linux program, build/PRESET/bin/etcd-monitor-static; PLATFORMS="amd64 arm64"
	@$(if $(APT),,$(error The static program needs Debian's packages. Use "make build" for this system))
	@$(call need,--cross)
	set -e; for target in $(patsubst release,static,$(LINUX_PRESETS:arm64=static-arm64)); do JOBS=$(JOBS) scripts/cross/sysroot.sh $$target; done
	set -e; for preset in $(LINUX_PRESETS); do JOBS=$(JOBS) scripts/build.sh $$preset etcd-monitor-static; done

build-windows:  ## Build bin/etcd-monitor.exe
	$(MAKE) build-all PLATFORMS=windows
	install -D build/windows/bin/etcd-monitor.exe bin/etcd-monitor.exe

build-taskmaster:  ## Build bin/task-master, which turns a requirements document into a list of tasks
	mkdir -p bin && install -m 755 tools/taskmaster/task_master.py bin/task-master

test:  ## Run the unit tests, and the main jobs on real etcd; with PRESET or TESTS, the same as test-all
ifeq ($(PRESET)$(value TESTS),)
	@$(call need,--build --unit)
	JOBS=$(JOBS) $(WITH)scripts/test/quick-test.sh $(QUICK)
else
test: test-all
endif

test-all: have-test  ## Run all but the nightly tests, as root, with etcd 3.4 and 3.5; PRESET=release, TESTS="-L unit"
	scripts/test/test.sh $(or $(PRESET),release) $(TESTS)

coverage: have-test  ## Line coverage of src/; fails below 80 %
	scripts/test/coverage.sh 80

lint:  ## Layers, coroutines, errors, sizes, words, shell, Python, TypeScript and format
	scripts/lint/lint.sh

fmt:  ## Format the C++ files
	scripts/lint/format.sh

tidy:  ## clang-tidy over everything
	scripts/lint/tidy.sh --all

run: build  ## Build and run, with ARGS="--endpoints=..."
	bin/etcd-monitor $(ARGS)

# Optimising is most of a build from nothing, and a first look does without.
LOOK = $(if $(wildcard $(BINARY)),$(RELEASE),$(QUICK))
demo: have-build  ## Install what is missing, build, and start three local etcd members with the monitor on them
	@$(need_etcd)
	JOBS=$(JOBS) $(WITH)scripts/build.sh $(LOOK) etcd-monitor
	@mkdir -p bin && ln -sfn ../build/$(LOOK)/bin/etcd-monitor bin/etcd-monitor
	$(WITH)bin/etcd-monitor demo $(ARGS)

benchmark: build  ## The product's benchmark on three local etcd members, with ARGS="write --clients=100"
	@$(need_etcd)
	$(WITH)scripts/test/benchmark.sh $(ARGS)

perf: have-test  ## Measure: writes build/perf/, and updates the figures in docs/
	scripts/test/perf.sh

fuzz: have-test  ## Each fuzzer for SECONDS=60
	scripts/test/fuzz.sh $(or $(SECONDS),60)

matrix: have-test build  ## Every story on every deployment, as root, for hours; ARGS="--help"
	@$(call need,--matrix)
	scripts/fetch/get-etcd-3.5.sh
	tests/matrix/run.py $(ARGS)

nightly:  ## What is too slow for every change; PARTS="tsan coverage", see scripts/test/nightly.sh --list
	scripts/test/nightly.sh $(PARTS)

# The C++ libraries for other programs.
LIBRARIES = $(if $(filter Linux,$(shell uname)),etcdmon etcdmon_client_library)
install: build  ## Install below PREFIX (default /usr/local), honours DESTDIR
	JOBS=$(JOBS) $(WITH)scripts/build.sh $(RELEASE) etcd-monitor $(LIBRARIES)
	DESTDIR=$(DESTDIR) $(WITH)cmake --install build/$(RELEASE) --prefix $(PREFIX) $(if $(LIBRARIES),,--component program)
# A service that is already set up must find its user at the next restart.
	@if [ -z "$(DESTDIR)" ] && [ -f /etc/systemd/system/etcd-monitor.service.d/apply.conf ]; then \
	  SYSTEMD_NSS_DYNAMIC_BYPASS=1 systemd-sysusers $(PREFIX)/lib/sysusers.d/etcd-monitor.conf; fi

MANIFEST = build/$(RELEASE)/install_manifest$(if $(LIBRARIES),,_program).txt
uninstall:  ## Stop and remove the service, and remove what install put there
	@test -f $(MANIFEST) || { echo "no $(MANIFEST): nothing is known to be installed"; exit 1; }
# Only a service whose unit is about to be removed: another one may be the package's. It is stopped even if `service remove` fails.
	@unit=$$(grep '/etcd-monitor\.service$$' $(MANIFEST)); \
	if [ -z "$(DESTDIR)" ] && [ "$$unit" -ef "$$(systemctl show --value -p FragmentPath etcd-monitor.service 2>/dev/null)" ]; then \
	  "$$(grep '/bin/etcd-monitor$$' $(MANIFEST))" service remove || systemctl disable --now etcd-monitor.service; fi
	tr '\n' '\0' <$(MANIFEST) | xargs -0 -I{} rm -fv -- "$(DESTDIR){}"

package: have-build  ## Build the Debian packages: build/etcd-monitor_VERSION_ARCHITECTURE.deb and those of the C++ library
	@$(call need,--package)
	JOBS=$(JOBS) scripts/build.sh release runtime_packages $(LIBRARIES)
	scripts/package/package.sh deb build/release

dist: build-all build-static  ## Build the archives for each of PLATFORMS, with checksums
	scripts/package/package.sh archive $(PRESETS:%=build/%)

clean:  ## Remove what was built
	rm -rf build bin
