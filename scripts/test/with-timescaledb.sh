#!/usr/bin/env bash
# with-timescaledb.sh COMMAND...: runs it with ETCDMON_TIMESCALE, the URL of a TimescaleDB that lives as long, and its process'
# id in ETCDMON_TIMESCALE_PID.
#
# Debian has it from trixie on. The packages and all they need are unpacked into .deps/timescaledb once (100 MB to fetch), and
# the server runs in there: by root only. Nothing is installed.
set -euo pipefail
here=$(cd "$(dirname "$0")/../.." && pwd)
root=$here/.deps/timescaledb
programs=/usr/lib/postgresql/17/bin
[ "$(id -u)" = 0 ] || { echo "with-timescaledb: needs root" >&2; exit 1; }

inside=(chroot --userspec=postgres:postgres "$root")

unpack() {
  "$here/scripts/fetch/suite-apt.sh" "$root.new/apt" install --yes --download-only postgresql-17 postgresql-17-timescaledb dash
  mkdir -p "$root.new"/{data,dev,etc,usr/{bin,sbin,lib,lib64}}
  for folder in bin sbin lib lib64; do ln -s "usr/$folder" "$root.new/$folder"; done
  for package in "$root.new"/apt/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar --extract --keep-directory-symlink --directory "$root.new"
  done
  rm -r "$root.new/apt"
  ln -sf dash "$root.new/usr/bin/sh"
  mknod -m 666 "$root.new/dev/null" c 1 3
  printf 'postgres:x:999:999::/data:/bin/sh\n' >"$root.new/etc/passwd"
  printf 'postgres:x:999:\n' >"$root.new/etc/group"
  mv "$root.new" "$root"
}

if [ ! -d "$root" ]; then
  rm -rf "$root.new"
  unpack
fi
rm -rf "$root/data"
install --directory --owner=999 --group=999 "$root/data"
"${inside[@]}" "$programs/initdb" -D /data/main -U postgres --auth=trust --no-sync --locale=C --encoding=UTF8 >/dev/null
port=$(/usr/bin/python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
"${inside[@]}" "$programs/postgres" -D /data/main -p "$port" -c listen_addresses=127.0.0.1 -c unix_socket_directories= -c fsync=off \
  -c dynamic_shared_memory_type=mmap -c shared_preload_libraries=timescaledb -c timescaledb.telemetry_level=off 2>"$root/log" &
server=$!
trap 'kill -INT $server; wait $server || true' EXIT
export ETCDMON_TIMESCALE_PID=$server ETCDMON_TIMESCALE=postgresql://postgres@127.0.0.1:$port/postgres
until "${inside[@]}" "$programs/psql" -X -q "$ETCDMON_TIMESCALE" -c 'CREATE EXTENSION IF NOT EXISTS timescaledb' 2>>"$root/log"; do
  kill -0 "$server" 2>/dev/null || { tail "$root/log" >&2; exit 1; }
  sleep 0.2
done
"$@"
