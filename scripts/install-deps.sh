#!/usr/bin/env bash
# install-deps.sh [--build] [--demo] [--unit] [--test] [--lint] [--all] [--check] [--list]
#   Installs the Debian packages that etcd-monitor is built and tested with. As root, or with sudo.
#   --build  compilers and libraries     --demo  etcd, for `make demo` and `make benchmark`
#   --unit   for `make test`     --test  also the servers and tools of `make test-all`     --lint  for `make lint` and `make tidy`
#   --all    all of them (the default)
#   --matrix  for `make matrix`     --package  for `make package`     --cross  for `make dist`     --wine  to test for Windows     --image  to try the container image     --guest  to try the package in QEMU; none of these is part of --all
#   --check  installs nothing; exit 1 and a list if something is missing
#   --list   prints every package and what it is for
# Servers among the packages are neither started nor enabled: the tests start their own.
set -euo pipefail

# group, package (or alternatives, best first), what it is for
packages() {
  cat <<'TABLE'
build  clang-19                                       compiler (C++20)
build  g++                                            the C++ library, and a second compiler
build  cmake                                          build description, 3.25 or newer
build  ninja-build                                    build runner
build  make                                           the targets of the Makefile
build  mold                                           fast linker
build  ccache                                         rebuilds without compiling again
build  pkg-config                                     finds libraries that have no CMake package
build  git                                            version in the binary, changed files in the lints
build  python3                                        generates C++ sources, and runs the lints
build  libboost1.81-dev|libboost1.83-dev|libboost-dev coroutines and sockets (Asio), HTTP parser (Beast)
build  libnghttp2-dev                                 HTTP/2 framing below our gRPC layer
build  libprotobuf-dev                                encoding of etcd's messages
build  protobuf-compiler                              code for etcd's messages
build  libssl-dev                                     TLS
build  libcurl4-openssl-dev                           HTTP requests that go out, and SMTP
build  zlib1g-dev                                     gzip: answers of the API, and snapshots
build  libarchive-dev                                 snapshots in zip, tar, zstd and xz; zstd backups
build  libdeflate-dev                                 reads the change log
build  libsnappy-dev                                  compression of what is pushed to Prometheus
build  libsqlite3-dev                                 alert state and outbox on disk
build  libhiredis-dev                                 encoding of Redis commands and replies
build  libpq-dev                                      history in PostgreSQL
build  libre2-dev                                     patterns of label matchers, in linear time
build  libabsl-dev                                    time zones by name, for mute times
build  libexpected-dev                                tl::expected below Result
build  nlohmann-json3-dev                             JSON
build  libyaml-cpp-dev                                config files
build  libkainjow-mustache-dev                        templates of webhooks' bodies
build  libfmt-dev                                     text formatting
build  libedit-dev                                    line editing and history of `ctl shell` (BSD; readline is GPL)
build  libncurses-dev                                 the screen of `top`
build  esbuild                                        bundles the dashboard
build  node-react                                     the dashboard's components
build  node-react-dom                                 the same, for browsers
build  node-marked                                    reads the manual's Markdown in the dashboard
unit   libgtest-dev                                   unit tests
unit   libgmock-dev                                   matchers of the unit tests
unit   librapidcheck-dev                              property tests
demo   etcd-server                                    the etcd 3.4 that the tests watch
demo   etcd-client                                    etcdctl, to compare with and to set clusters up
test   python3-grpcio                                 a gRPC server that misbehaves on purpose
test   python3-jsonschema                             holds the API's answers to its contract
test   python3-h2                                     an HTTP/2 peer that misbehaves on purpose
test   iproute2                                       network namespaces for true partitions
test   iputils-ping                                   a next step tests a link with it
test   nftables                                       cuts links inside them
test   dnsmasq-base                                   DNS for the hosts of a member that does not start
test   xz-utils                                       compressed logs
test   bzip2                                          compressed logs
test   zstd                                           compressed logs
test   zip                                            snapshots as k3s and RKE pack them
test   strace                                         slow disks: delays fdatasync
test   age                                            encrypts backups, and decrypts them as an operator would
test   openssh-client                                 an SSH key with a passphrase, for encrypted backups
test   openssl                                        certificates for TLS tests
test   curl                                           talks to the API as a user would
test   jq                                             reads its answers
test   procps                                         looks for processes left behind
test   time                                           peak memory of small programs (make perf)
test   faketime                                       steps the clock of the monitor
unit   prometheus                                     promtool, and the peer of the scrape measurements
test   nghttp2-client                                 h2load, the peer of the gRPC measurements
test   wrk                                            HTTP load on the API
test   nginx                                          the reverse proxy of the dashboard tests, and the peer of the API measurements
test   redis-server                                   the outbox that several monitors share
test   postgresql                                     history in a database that others run
test   prometheus-node-exporter                       reports disk space in the calibration test
test   prometheus-alertmanager                        takes the alerts of a channel, and says what it holds
test   chromium                                       the browser that the dashboard is tested in
test   npm|nodejs                                     runs the OIDC issuer that tests log in at, and the validator of the contract
unit   tzdata                                         summer and winter time in Berlin
test   tmux                                           the terminal in which `top` is tested
test   llvm-19                                        functions and lines in the reports of sanitizers
test   python3-aiosmtpd                               a mail server with STARTTLS and logins
test   libclang-rt-19-dev                             sanitizer and fuzzer runtimes for clang
unit   python3-yaml                                   YAML in our scripts, and in tests of the Helm chart
test   gcovr                                          make coverage
lint   clang-tidy-22|clang-tidy-19                    make tidy
lint   clang-format-19                                make fmt
lint   shellcheck                                     make lint: shell scripts
lint   pyflakes3                                      make lint: Python
lint   mypy                                           make lint: types of Python
lint   python3-typeshed                               types of the Python libraries that our scripts use
lint   npm|nodejs                                     make lint: TypeScript
matrix  dnsmasq-base                                  DNS for the hosts of a cell
matrix  socat                                         published ports of containers
matrix  netcat-openbsd                                a next step tests ports with it
package  debhelper                                    make package
package  lintian                                      checks the packages in `make nightly`
package  systemd                                      checks the unit
package  mmdebstrap                                   the fresh system that they are installed in
cross  binutils-aarch64-linux-gnu                     static libraries for arm64
cross  mmdebstrap                                     headers and libraries of an arm64 system
cross  qemu-user                                      runs the programs for arm64 in `make nightly`
cross  lld-19                                         links for Windows and macOS, and the libraries for arm64
cross  llvm-19                                        their archives and resources
cross  dpkg-dev                                       unpacks the source packages of their libraries
cross  debian-archive-keyring                         verifies those packages
cross  bison                                          needed to configure libpq
cross  flex                                           needed to configure libpq
cross  tcl                                            generates the source of SQLite
cross  unicode-data                                   the tables of RE2
cross  tzdata                                         the time zones that the static and Windows programs contain
cross  ncurses-bin                                    the terminal descriptions that the static program contains
cross  zip                                            the archive for Windows
wine   wine                                           runs the program for Windows in `make nightly`
wine   wine64                                         its 64-bit part
image  buildah                                        builds the container image in `make nightly`
image  podman                                         runs it
image  runc                                           starts its processes
image  age                                            encrypts backups in the image
image  mmdebstrap                                     a base image without a registry
guest  qemu-system-x86                                the virtual machine that runs the unit with its sandbox
guest  mmdebstrap                                     its Debian
guest  e2fsprogs                                      its disk
guest  iproute2                                       its network
guest  openssl                                        the certificates of its etcd
TABLE
}

say() { printf 'install-deps: %s\n' "$*" >&2; }
die() { say "$*"; exit 1; }

installed() { [ "$(dpkg-query -W -f '${db:Status-Abbrev}' "$1" 2>/dev/null)" = "ii " ]; }

any_installed() {
  local name
  for name in ${1//|/ }; do
    installed "$name" && return 0
  done
  return 1
}

first_available() {
  local name
  for name in ${1//|/ }; do
    grep -qxF "Package: $name" <<<"$offered" && { echo "$name"; return 0; }
  done
  return 1
}

groups='' check=no
for argument; do
  case $argument in
    --build | --demo | --lint | --package | --cross | --wine | --image | --guest | --matrix) groups+=" ${argument#--}" ;;
    --unit) groups+=" demo unit" ;;
    --test) groups+=" demo unit test" ;;
    --all) groups=" build demo unit test lint" ;;
    --check) check=yes ;;
    --list) packages; exit 0 ;;
    *) sed -n '2,10s/^# \{0,1\}//p' "$0" >&2; exit 2 ;;
  esac
done
: "${groups:= build demo unit test lint}"

command -v dpkg-query >/dev/null || die "this needs apt and dpkg; elsewhere install what --list names"

missing=() reasons=()
while read -r group alternatives reason; do
  [[ " $groups " == *" $group "* ]] || continue
  any_installed "$alternatives" && continue
  missing+=("$alternatives")
  reasons+=("$reason")
done <<<"$(packages)"

if [ ${#missing[@]} -eq 0 ]; then
  [ $check = yes ] || say "nothing is missing (${groups# })"
  exit 0
fi
list() {
  local -n names=$1
  local index
  for index in "${!names[@]}"; do
    printf '  %-22s %s\n' "${names[$index]}" "${reasons[$index]}" >&2
  done
}
if [ $check = yes ]; then
  say "missing:"
  list missing
  exit 1
fi

as_root=()
if [ "$(id -u)" -ne 0 ]; then
  command -v sudo >/dev/null || die "installing packages needs root, and there is no sudo. To build without root, pass PACKAGES=conda to make"
  as_root=(sudo)
fi

# Automatic upgrades hold apt's locks for minutes after a machine has started. apt's own option waits silently, and only for one of them.
apt() {
  local errors status since=$SECONDS said=no
  while :; do
    status=0
    { errors=$("${as_root[@]}" env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -y -qq -o Dpkg::Use-Pty=0 "$@" </dev/null 2>&1 >&3); } 3>&1 || status=$?
    [[ $status -ne 0 && $errors == *'Could not get lock'* ]] || break
    [ $((SECONDS - since)) -lt 1800 ] || die "gave up after 30 minutes: ${errors%%$'\n'*}"
    [ $said = yes ] || say "waiting for another program that installs packages (${errors%%$'\n'*})"
    said=yes
    sleep 2
  done
  [ -z "$errors" ] || printf '%s\n' "$errors" >&2
  return $status
}

# Lists are fetched only where what is missing is not in them.
choose() {
  chosen=()
  local alternatives name names offered
  IFS='| ' read -ra names <<<"${missing[*]}"
  # apt-cache also succeeds for a name that other packages only mention, so its output counts.
  offered=$(apt-cache show --no-all-versions "${names[@]}" 2>/dev/null) || true
  for alternatives in "${missing[@]}"; do
    name=$(first_available "$alternatives") || { unavailable=$alternatives; return 1; }
    chosen+=("$name")
  done
}
unavailable=''
if ! choose; then
  say "reading the package lists"
  apt update
  choose || die "no package $unavailable in this system's sources"
fi

say "installing:"
list chosen

# Debian starts a server as it installs it unless policy-rc.d forbids that. An existing policy-rc.d is kept.
guard=/usr/sbin/policy-rc.d
if [ ! -e $guard ]; then
  trap '"${as_root[@]}" rm -f $guard' EXIT
  printf '#!/bin/sh\nexit 101\n' | "${as_root[@]}" tee $guard >/dev/null
  "${as_root[@]}" chmod 755 $guard
fi
if ! apt install --no-install-recommends "${chosen[@]}"; then
  say "once more, with fresh package lists"
  apt update
  apt install --no-install-recommends "${chosen[@]}"
fi

# ... and enables it for the next boot.
if command -v systemctl >/dev/null; then
  for name in "${chosen[@]}"; do
    case $name in
      etcd-server) "${as_root[@]}" systemctl --quiet disable etcd.service || say "could not disable etcd.service" ;;
      prometheus) "${as_root[@]}" systemctl --quiet disable prometheus.service || say "could not disable prometheus.service" ;;
      nginx) "${as_root[@]}" systemctl --quiet disable nginx.service || say "could not disable nginx.service" ;;
      redis-server) "${as_root[@]}" systemctl --quiet disable redis-server.service || say "could not disable redis-server.service" ;;
      postgresql) "${as_root[@]}" systemctl --quiet disable postgresql.service || say "could not disable postgresql.service" ;;
      prometheus-node-exporter) "${as_root[@]}" systemctl --quiet disable prometheus-node-exporter.service || say "could not disable prometheus-node-exporter.service" ;;
      prometheus-alertmanager) "${as_root[@]}" systemctl --quiet disable prometheus-alertmanager.service || say "could not disable prometheus-alertmanager.service" ;;
    esac
  done
fi
say "done"
