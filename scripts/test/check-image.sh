#!/usr/bin/env bash
# check-image.sh BUILD [FLAVOR...]: builds the container images around the program of BUILD (build/release), without compiling it, and tries them as
#   users run them. Needs root and `install-deps.sh --image`, but no container engine and no image registry. The flavors are minimal and debian.
set -euo pipefail
build=$(realpath "${1:?build folder}")
shift
[ $# -gt 0 ] || set -- minimal debian
cd "$(dirname "$0")/../.."
if [ -z "${ETCD_URL:-}" ]; then exec tests/e2e/with_etcd.sh "$0" "$build" "$@"; fi

work=$(mktemp -d)
chmod 755 "$work"
storage=(--root "$work/storage" --runroot "$work/run" --storage-driver vfs)
engine() { podman --log-level=fatal --runtime /usr/sbin/runc --cgroup-manager cgroupfs "${storage[@]}" "$@"; }
trap 'engine rm --all --force >/dev/null 2>&1 || true; rm -rf --one-file-system "$work"' EXIT
fail() {
  echo "check-image: $*" >&2
  exit 1
}

# What the stage `compile` leaves.
compile=$work/compile
mkdir -p "$compile/src/build/release"
cp "$build/runtime-packages" "$compile/src/build/release/"
scripts/package/image-root.sh "$build" "$compile/image"
"$build/bin/etcd-monitor" config docs | cmp -s - "$compile/image/usr/share/doc/etcd-monitor/docs/reference/configuration.md" ||
  fail "the configuration reference is missing or outdated"

# build FLAVOR: from the stages of the Dockerfile that it needs, with the arguments of docs/reference/installation.md.
build() {
  local other=debian arguments=()
  if [ "$1" = debian ]; then
    other=minimal
    arguments=(--build-arg BASE=localhost/base --build-arg FLAVOR=debian)
    mmdebstrap --quiet --mode=root --variant=minbase bookworm "$work/base.tar"
    engine import --quiet "$work/base.tar" localhost/base >/dev/null
  fi
  sed "/^FROM .* AS compile/,/^\$/d; /^FROM .* AS $other/,/^\$/d" Dockerfile >"$work/Dockerfile"
  buildah "${storage[@]}" bud --quiet --isolation chroot --format docker --file "$work/Dockerfile" --tag "localhost/$1" \
    --build-context "compile=$compile" "${arguments[@]}" . >/dev/null
}

# run ARGUMENT...: as restricted as Kubernetes runs it.
run() {
  engine run --network=host --ulimit nofile=20000:20000 --ulimit nproc=4096:4096 --read-only --cap-drop=ALL \
    --security-opt=no-new-privileges "$@"
}

# stop NAME: as `docker stop` does, which kills the container after 10 s.
stop() {
  local began=$SECONDS
  engine stop --time 10 "$1" >/dev/null
  [ $((SECONDS - began)) -lt 10 ] || fail "$flavor: $1 does not stop within 10 s"
  engine rm "$1" >/dev/null
}

benchmark_keys() { etcdctl --endpoints="$ETCD_URL" get /etcd-monitor/bench/ --prefix --keys-only | grep -c . || true; }
wait_for_keys() {
  for _ in $(seq 100); do
    [ "$(benchmark_keys)" = 0 ] || return 0
    sleep 0.1
  done
  fail "$flavor: the benchmark writes no keys"
}

# try_monitor USER: starts the monitor, checks its health and state, and stops it during a benchmark.
try_monitor() {
  local api
  api=http://127.0.0.1:$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
  run --detach --name monitor --user "$1" --volume "$work/config.yaml:/root/config.yaml:ro" --volume state:/var/lib/etcd-monitor \
    "localhost/$flavor" --api-port="${api##*:}" >/dev/null
  for _ in $(seq 50); do
    engine exec monitor etcd-monitor health --pid=1 --ready >/dev/null 2>&1 && break
    sleep 0.2
  done
  engine healthcheck run monitor || fail "$flavor: the health check fails as user $1: $(engine logs monitor 2>&1)"
  engine exec monitor etcd-monitor state check --storage-directory=/var/lib/etcd-monitor >/dev/null || fail "$flavor: user $1 keeps no state"
  engine exec monitor etcd-monitor api /api/v1/performance/benchmark --api-port="${api##*:}" \
    --data='{"cluster": "default", "type": "write", "duration": "60s"}' >/dev/null || fail "$flavor: cannot start a benchmark"
  wait_for_keys
  stop monitor
  [ "$(benchmark_keys)" = 0 ] || fail "$flavor: the stopped monitor left $(benchmark_keys) keys of its benchmark"
  engine volume rm state >/dev/null
}

printf 'etcd: {endpoints: ["%s"]}\napi: {host: 127.0.0.1}\n' "$ETCD_URL" >"$work/config.yaml"
printf 'etcd: {endpoints: ["%s"]}\nalerts: {exec: {enabled: true, command: [/usr/local/bin/page]}}\n' "$ETCD_URL" >"$work/exec.yaml"
printf 'etcd: {endpoints: ["%s"]}\nbackup: {directory: /var/lib/etcd-monitor, encryption: {enabled: true, recipients: [%s]}}\n' \
  "$ETCD_URL" "$(age-keygen 2>/dev/null | age-keygen -y)" >"$work/encrypted.yaml"
printf '#!/bin/sh\ncat\n' >"$work/page"
chmod 755 "$work/page"
version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")
for flavor; do
  build "$flavor"
  run --rm "localhost/$flavor" version | grep -q " $version$" || fail "$flavor: not version $version"
  engine inspect --format '{{index .Labels "org.opencontainers.image.version"}}' "localhost/$flavor" | grep -qx "$version" ||
    fail "$flavor: the label has another version than the program"
  # OpenShift chooses any user of group 0.
  for user in 65532:65532 1000700000:0; do try_monitor "$user"; done
  run --detach --name bench "localhost/$flavor" bench write --endpoints="$ETCD_URL" --duration=60s >/dev/null
  wait_for_keys
  stop bench
  [ "$(benchmark_keys)" = 0 ] || fail "$flavor: the stopped benchmark left $(benchmark_keys) keys"

  # Without a volume, as to try it.
  run --detach --name trial "localhost/$flavor" --endpoints="$ETCD_URL" --api-port=0 >/dev/null
  for _ in $(seq 50); do
    log=$(engine logs trial 2>&1)
    [[ $log != *'API on http'* ]] || break
    sleep 0.2
  done
  [[ $log == *'API on http'* ]] || fail "$flavor: does not start without a volume: $log"
  stop trial
  run --rm --volume "$work/encrypted.yaml:/root/config.yaml:ro" --volume backups:/var/lib/etcd-monitor "localhost/$flavor" backup now \
    >"$work/backup" 2>&1 || fail "$flavor: cannot encrypt a backup: $(cat "$work/backup")"
  engine volume rm backups >/dev/null

  # Only `debian` can run the scripts of the channel `exec`.
  shell=0
  run --rm --volume "$work/exec.yaml:/root/config.yaml:ro" --volume "$work/page:/usr/local/bin/page:ro" "localhost/$flavor" config check \
    >"$work/checked" 2>&1 || shell=$?
  case $flavor in
    minimal) grep -q '/bin/sh does not exist' "$work/checked" || fail "minimal: config check accepts a script: $(cat "$work/checked")" ;;
    debian) [ $shell -eq 0 ] || fail "debian: config check refuses a script: $(cat "$work/checked")" ;;
  esac
  engine save --quiet --format docker-archive "localhost/$flavor" | gzip -6 >"$work/$flavor.tar.gz"
  size=$(($(stat -c %s "$work/$flavor.tar.gz") / 1000000))
  echo "$flavor: $size MB compressed"
  [ "$flavor" = debian ] || [ $size -lt 30 ] || fail "minimal: larger than 30 MB"
done
echo "check-image: ok"
