#!/usr/bin/env bash
# package_test.sh FOLDER: installs the Debian packages in FOLDER as users do, with apt in a fresh system below a temporary folder, as root. There it
# runs the program, upgrades the package and purges it. The example programs are built against the library's package.
set -euo pipefail
here=$(dirname "$(realpath "$0")")
cd "${1:?folder}"
tmp=$(mktemp -d)
root=$tmp/root
trap 'rm -rf --one-file-system "$tmp"' EXIT
fail() {
  echo "package_test: $*" >&2
  exit 1
}
program=$(ls etcd-monitor_*.deb)
lintian --fail-on error,warning ./*.deb

. /etc/os-release
mmdebstrap --quiet --mode=root --variant=apt --include=ca-certificates "$VERSION_CODENAME" "$root"
cp /etc/resolv.conf "$root/etc/"
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod 755 "$root/usr/sbin/policy-rc.d"
inside() { chroot "$root" env LC_ALL=C DEBIAN_FRONTEND=noninteractive "$@"; }
apt_get() { inside apt-get --quiet --quiet "$@" >"$tmp/apt.log" 2>&1 || fail "apt-get $*: $(tail -n 5 "$tmp/apt.log")"; }
install_package() { apt_get install --yes --no-install-recommends "$1"; }
own_files() { (cd "$root" && find etc usr var/lib -name '*etcd*mon*' -not -path 'var/lib/dpkg/*' | sort); }

apt_get update
cp "$program" "$root/new.deb"
install_package /new.deb
[ ! -e "$root/etc/systemd/system/multi-user.target.wants/etcd-monitor.service" ] || fail "installing enabled the service"
inside getent passwd etcd-monitor >/dev/null || fail "the user of the service is missing"
inside etcd-monitor config check --config=/etc/etcd-monitor/config.example.yaml >/dev/null || fail "the example configuration is invalid"
inside etcd-monitor config docs | cmp -s - "$root/usr/share/doc/etcd-monitor/docs/reference/configuration.md" ||
  fail "the configuration reference is missing or outdated"
"$here/with_etcd.sh" "$here/main_job.sh" chroot "$root" etcd-monitor

# systemd does not run here. It reads the unit, and counts what the service may do: 0 is nothing, 100 everything.
systemd-analyze verify --man=no --recursive-errors=no --root="$root" etcd-monitor.service || fail "systemd refuses the unit"
systemd-analyze security --offline=true --threshold=20 --no-pager --root="$root" etcd-monitor.service >"$tmp/security" ||
  fail "the unit allows too much: $(tail -n 1 "$tmp/security")"

echo 'etcd: {endpoints: ["127.0.0.1:1"]}' >"$root/etc/etcd-monitor/config.yaml"
mkdir -p "$root/var/lib/etcd-monitor/backups"
touch "$root"/var/lib/etcd-monitor/{state.db,state.db.backup,history.db,backups/prod.db}
dpkg-deb --raw-extract "$program" "$tmp/next"
sed -i 's/^Version: .*/&+next/' "$tmp/next/DEBIAN/control"
dpkg-deb -Znone --build "$tmp/next" "$root/next.deb" >/dev/null
install_package /next.deb
inside dpkg-query --show etcd-monitor | grep -q next || fail "apt did not upgrade"
inside etcd-monitor config check --config=/etc/etcd-monitor/config.yaml >/dev/null || fail "the upgrade changed the configuration"

touch "$root/etc/etcd-monitor/backup.key"
inside dpkg --purge etcd-monitor >/dev/null 2>&1
rm "$root/etc/etcd-monitor/backup.key" || fail "purge deleted a key"
rmdir "$root/etc/etcd-monitor" || fail "purge left the configuration"
rm "$root/var/lib/etcd-monitor/backups/prod.db" || fail "purge deleted a backup"
(cd "$root/var/lib" && rmdir etcd-monitor/backups etcd-monitor) || fail "purge left the state"
left=$(own_files)
[ -z "$left" ] || fail "purge left $left"

for package in libetcdmon*.deb; do dpkg-deb --extract "$package" "$tmp/library"; done
cmake -S "$tmp/library/usr/share/doc/libetcdmon-dev/examples" -B "$tmp/examples" -DCMAKE_PREFIX_PATH="$tmp/library/usr" >/dev/null
cmake --build "$tmp/examples" >"$tmp/build.log" || fail "the examples do not build: $(tail -n 20 "$tmp/build.log")"
"$here/with_etcd.sh" sh -c "LD_LIBRARY_PATH='$tmp/library/usr/lib' '$tmp/examples/minimal' \$ETCD_URL" || fail "the example does not run"
echo "package_test: ok"
