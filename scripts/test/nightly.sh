#!/usr/bin/env bash
# nightly.sh [PART|GROUP...] | --list: runs what is too slow for every change; without an argument, all parts in turn.
#   The groups: `release` before each release, `changed` when a part's platform or package has changed, and `request`.
#   A group continues after an interruption: it skips the parts that have passed on the same sources, which build/nightly records.
#   On a bare Debian 12 with two cores, a part installs and builds what it needs, and runs, in less than an hour (`windows` and `arm64`: two). It needs root.
#   A part stops at its first failed command. The other parts still run, and a table at the end shows the results.
#   These variables shorten a run; the values are the defaults:
#     ETCDMON_SEEDS=200  ETCDMON_ACCIDENTS=300  ETCDMON_SEQUENCES=30000  ETCDMON_FAULTS_MINUTES=30  FUZZ_SECONDS=600  CONTROL_MINUTES=45  PERF_FLAGS= (or --quick)
#   etcd 3.6 and 3.7 come from ETCDMON_ETCD_DIR. Without it, their official releases are downloaded into .deps/etcd.
set -euo pipefail
cd "$(dirname "$0")/../.."

# .github/workflows/nightly.yml runs each part as a job.
parts() {
  cat <<'TABLE'
newcomer      release  `make demo` and `make test` from a fresh copy, as an ordinary user without a network
coverage      release  the g++ build, and line coverage of more than 80 %
tsan          release  unit, week and integration tests with ThreadSanitizer
long          release  the tests with the label `nightly`
downgrade     release  earlier releases read what today's program has stored
repairs       release  every repair of real clusters, on etcd 3.4 to 3.7
careless      release  an operator pastes every printed command after random accidents, and nothing is lost
undelete      release  `ctl undelete` of a namespace, a definition and a Helm release on real Kubernetes
hosts         release  restores, rollbacks, members that do not start and the recipes, on real systemd, Docker and Kubernetes
simulation    release  the simulations, with many more seeds
etcd-3.7      release  the same on 3.7
dashboards    release  all tests of the dashboard in a browser, and the Grafana dashboards on a real Prometheus
helm          release  the Helm chart for every distribution
packages      release  the Debian packages in a fresh system
guest         changed  the package, its unit and the recipe for a host, in a virtual machine
clone         changed  `make install` and FetchContent from a fresh clone
image         changed  the container images
static        changed  the static program in an empty root and in an old Debian, and its CPU
arm64         changed  the archives for arm64, and both of its programs in an emulator
windows       changed  the program for Windows and its unit tests under Wine
macos         changed  the program for macOS links, and needs only the system's libraries
portable      changed  the unit tests and main jobs with libc++, and without the system calls that macOS lacks
conda         changed  `make test` with the newest compiler and libraries of conda-forge
asan          request  the same and the tests of `ctl`, with AddressSanitizer and UndefinedBehaviorSanitizer
faults        request  repairs during random faults
calibration   request  the twenty metrics against independent measurements, on etcd 3.4 to 3.7
explain       request  the diagnosis of real incidents
score         request  how often the messages, `status`, incidents and `explain` name the true cause of random faults
on-call       request  the notifications of a week on real clusters, and of an upgrade during incidents
deletions     request  a deleted namespace is saved on real Kubernetes, churn is not reported, and a write loop is named
etcd-3.6      request  the tests that use real etcd, on 3.6
headers       request  the lints, and each header compiled alone
tidy          request  clang-tidy on all sources
fuzz-1        request  the first half of the fuzzers
fuzz-2        request  the second half
perf-monitor  request  measurements of detection and alerting
perf-scale    request  measurements with many members
perf-clients  request  measurements of `ctl` and the benchmark
perf-control  request  no alerts from a healthy cluster under load
TABLE
}

program=build/release/bin/etcd-monitor
# These tests have parts of their own.
own_parts='NightlyDowngrade|^Repairs\.RandomFaults$'

build_program() { scripts/build.sh release etcd-monitor; }

# build_for PRESET [TARGET...]: the program of a preset that has its own libraries.
build_for() {
  scripts/install-deps.sh --cross
  scripts/cross/sysroot.sh "$1"
  scripts/build.sh "$@" etcd-monitor
}

# As scripts/test/test.sh does for the tests that ctest runs.
prepare_clusters() {
  scripts/fetch/get-etcd-3.5.sh
  export GOMAXPROCS=${GOMAXPROCS:-1} GOGC=${GOGC:-400}
}

add_newer_etcd() {
  [ -z "${ETCDMON_ETCD_DIR:-}" ] || return 0
  export ETCDMON_ETCD_DIR=$PWD/.deps/etcd
  scripts/fetch/get-etcd.sh "$ETCDMON_ETCD_DIR" 3.6 3.7
}

test_on_etcd() {
  add_newer_etcd
  ETCDMON_ETCD_ONLY=$1 scripts/test/test.sh release -L 'integration|ctl|chaos|e2e|nightly' -E "$own_parts"
}

# on_all_versions TEST [FLAG...]: the versions run side by side, since these tests mostly wait for their clusters.
on_all_versions() {
  local test=$1 name=${1##*/} versions=(3.4 3.5 3.6 3.7) version status=0
  local -A runs
  shift
  for version in "${versions[@]}"; do
    ETCDMON_ETCD_ONLY=$version /usr/bin/python3 -B "$test" "$program" "$@" >"build/$name-$version.log" 2>&1 &
    runs[$version]=$!
  done
  for version in "${versions[@]}"; do
    wait "${runs[$version]}" || status=1
    cat "build/$name-$version.log"
  done
  return $status
}

# fuzz_half 1|2: every second fuzzer.
fuzz_half() {
  local names
  scripts/build.sh fuzz fuzzers
  mapfile -t names < <(printf '%s\n' build/fuzz/bin/fuzz_* | sed -n "s|.*/fuzz_||; $1~2p")
  scripts/test/fuzz.sh "${FUZZ_SECONDS:-600}" "${names[@]}"
}

as_newcomer() {
  home=$(mktemp -d /var/tmp/newcomer.XXXXXX)
  trap 'rm -rf "$home"' EXIT
  mkdir "$home/tree"
  tar --exclude=./build --exclude=./bin --exclude=./.deps --exclude=node_modules -c . | tar -C "$home/tree" -x
  .ci/as-newcomer "$home" tests/e2e/make_demo_test.sh
  .ci/as-newcomer "$home" make test
}

measure() { scripts/test/perf.sh ${PERF_FLAGS:+"$PERF_FLAGS"} "$@"; }

run_part() {
  local commit
  scripts/install-deps.sh
  case $1 in
    newcomer) as_newcomer ;;
    coverage) scripts/test/coverage.sh ;;
    tsan)
      TARGETS="unit_tests week_tests integration_tests" ETCDMON_SEQUENCES=100 scripts/test/test.sh tsan -L 'unit|week|integration'
      ;;
    asan)
      TARGETS="unit_tests week_tests integration_tests ctl_tests" ETCDMON_SEQUENCES=100 scripts/test/test.sh asan -L 'unit|week|integration|ctl'
      ;;
    long) scripts/test/test.sh release -L nightly -E "$own_parts" ;;
    downgrade)
      for commit in tests/data/released/*/commit.txt; do
        scripts/fetch/get-released.sh "$(basename "$(dirname "$commit")")"
      done
      TARGETS=e2e_test scripts/test/test.sh release -R NightlyDowngrade
      ;;
    repairs)
      add_newer_etcd
      prepare_clusters
      build_program
      on_all_versions tests/e2e/repairs_test.py -v
      ;;
    calibration)
      add_newer_etcd
      prepare_clusters
      build_program
      on_all_versions tests/calibration/calibration_test.py --nightly
      on_all_versions tests/calibration/calibration_test.py --nightly --extensive --secure
      ;;
    faults)
      prepare_clusters
      build_program
      ETCDMON_FAULTS_MINUTES=${ETCDMON_FAULTS_MINUTES:-30} /usr/bin/python3 -B tests/e2e/random_faults_test.py "$program"
      ;;
    explain)
      scripts/fetch/get-etcd-3.5.sh
      build_program
      /usr/bin/python3 -B tests/e2e/explain_test.py "$program"
      ;;
    score)
      scripts/install-deps.sh --matrix
      scripts/fetch/get-etcd-3.5.sh
      build_program
      /usr/bin/python3 -B tests/matrix/score.py --program "$program"
      ;;
    careless)
      scripts/fetch/get-etcd-3.5.sh
      build_program
      tests/careless/run.py "$program" --random "${ETCDMON_ACCIDENTS:-300}"
      ;;
    on-call)
      prepare_clusters
      build_program
      scripts/fetch/get-released.sh 0.11.0
      tests/e2e/on_call_test.py "$program" .deps/etcd-monitor-0.11.0
      ;;
    undelete)
      scripts/fetch/get-etcd-3.5.sh
      build_program
      /usr/bin/python3 -B tests/matrix/undelete_test.py "$program"
      /usr/bin/python3 -B tests/matrix/encrypted_test.py "$program"
      ;;
    deletions)
      scripts/fetch/get-etcd-3.5.sh
      build_program
      /usr/bin/python3 -B tests/matrix/deletions_test.py "$program"
      /usr/bin/python3 -B tests/matrix/writes_test.py "$program"
      ;;
    hosts)
      scripts/install-deps.sh --package # for systemd
      scripts/get-hosts.sh
      build_program
      tests/hosts/restore_test.py "$program"
      tests/hosts/patroni_test.py "$program"
      tests/start/installations_test.py "$program"
      tests/recipes/recipes_test.py "$program"
      scripts/build.sh release print_next_steps
      tests/recipes/commands_test.py "$program"
      ;;
    simulation)
      TARGETS="unit_tests week_tests" ETCDMON_SEEDS=${ETCDMON_SEEDS:-200} scripts/test/test.sh release -L unit
      ETCDMON_SEQUENCES=${ETCDMON_SEQUENCES:-30000} build/release/bin/week_random_test --gtest_filter='RandomFaults*'
      ;;
    etcd-*) test_on_etcd "${1#etcd-}" ;;
    dashboards)
      scripts/fetch/get-etcd-3.5.sh
      scripts/fetch/get-test-issuer.sh
      build_program
      ui/test.sh "$program"
      /usr/bin/python3 -B deploy/grafana/check.py "$program"
      ;;
    helm)
      build_program
      scripts/test/check-helm.sh "$program"
      ;;
    packages)
      make package
      tests/e2e/package_test.sh build
      ;;
    guest)
      scripts/install-deps.sh --guest
      make package
      tests/guest/guest_test.py build/etcd-monitor_*.deb
      ;;
    clone) tests/e2e/clone_test.sh ;;
    image)
      scripts/install-deps.sh --image
      scripts/build.sh release etcd-monitor runtime_packages
      scripts/test/check-image.sh build/release
      ;;
    static)
      prepare_clusters
      make dist PLATFORMS=amd64
      tests/static/run.sh build/etcd-monitor-*.linux-amd64-static.tar.gz
      measure static
      ;;
    arm64)
      prepare_clusters
      make dist PLATFORMS=arm64
      tests/e2e/with_etcd.sh tests/e2e/main_job.sh qemu-aarch64 -L .deps/arm64 build/arm64/bin/etcd-monitor
      tests/static/run.sh build/etcd-monitor-*.linux-arm64-static.tar.gz
      ;;
    windows)
      scripts/install-deps.sh --wine
      prepare_clusters
      build_for windows unit_tests
      tests/e2e/self_contained_test.py build/windows/bin/etcd-monitor.exe
      tests/windows/run.sh build/windows
      TIDY_BUILD=build/windows scripts/lint/tidy.sh src/*/*/windows/*.?pp
      ;;
    macos)
      build_for macos
      tests/e2e/self_contained_test.py build/macos/bin/etcd-monitor
      # This preset builds no tests: the part `portable` checks them.
      TIDY_BUILD=build/macos find src/foundations/os/{macos,portable} -name '*.?pp' ! -name '*_test.cpp' -exec scripts/lint/tidy.sh {} +
      ;;
    portable)
      build_for portable
      scripts/test/quick-test.sh portable
      TIDY_BUILD=build/portable scripts/lint/tidy.sh src/foundations/os/macos/*_test.cpp
      ;;
    conda) make test PACKAGES=conda ;;
    headers)
      scripts/lint/lint.sh
      build_program
      scripts/lint/check_headers.py build/release
      ;;
    tidy)
      build_program
      scripts/lint/tidy.sh --all
      ;;
    fuzz-*) fuzz_half "${1#fuzz-}" ;;
    perf-monitor) measure detection alerting rules scraping parse status_api ;;
    perf-scale) measure prometheus fleet largest overload dashboards growth history ;;
    perf-clients) measure calls ctl revisions emergency read_pace files bench bench_tls check_perf honesty ;;
    perf-control) CONTROL_MINUTES=${CONTROL_MINUTES:-45} measure control ;;
  esac
}

mapfile -t known < <(parts | cut -d ' ' -f 1)
case ${1:-} in
  --list) parts; exit 0 ;;
  -*) sed -n '2,9s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
esac
[ $# -gt 0 ] || set -- "${known[@]}"
chosen=()
declare -A is_of_group
for word; do
  mapfile -t group < <(parts | awk -v name="$word" '$2 == name { print $1 }')
  for part in "${group[@]}"; do is_of_group[$part]=yes; done
  if [ ${#group[@]} -eq 0 ]; then
    printf '%s\n' "${known[@]}" | grep -qxF -- "$word" || { echo "nightly: unknown part \"$word\": --list shows the parts" >&2; exit 2; }
    group=("$word")
  fi
  chosen+=("${group[@]}")
done

# The commit, and a checksum of what is not committed. Empty without git: nothing is skipped then.
sources=$(git rev-parse --short HEAD 2>/dev/null) || true
if [ -n "$sources" ] && [ -n "$(git status --porcelain)" ]; then
  sources+=+$({ git diff HEAD; git ls-files -z --others --exclude-standard | xargs -0r sha256sum; } | sha256sum | cut -c -8)
fi
mkdir -p build/nightly

results=() status=0
for part in "${chosen[@]}"; do
  record=build/nightly/$part
  if [ -n "${is_of_group[$part]:-}" ] && [ -n "$sources" ] && grep -qs " ok .* $sources\$" "$record"; then
    results+=("$(cat "$record")")
    continue
  fi
  printf '\n== %s\n' "$part"
  rm -f "$record"
  began=$SECONDS result=ok
  # In a condition, bash would ignore `set -e` in the subshell too.
  set +e
  (set -e; run_part "$part") </dev/null
  code=$?
  set -e
  [ $code -eq 0 ] || result=FAILED status=1
  results+=("$(printf '%-13s %-6s %5d s  %s\n' "$part" "$result" $((SECONDS - began)) "$sources" | tee "$record")")
done
printf '\nnightly:\n'
printf '  %s\n' "${results[@]}"
exit $status
