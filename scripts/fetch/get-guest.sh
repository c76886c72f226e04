#!/usr/bin/env bash
# get-guest.sh FOLDER PACKAGE...: makes a small Debian 12 with these packages for QEMU: FOLDER/vmlinuz and FOLDER/disk.img. It needs root.
#
# The guest has systemd, the address that QEMU's user network expects, and a root shell on port 2323 for tests/guest.
# If FOLDER already has a guest with these packages, nothing is downloaded.
set -euo pipefail
[ $# -ge 2 ] || { echo "usage: get-guest.sh FOLDER PACKAGE..." >&2; exit 2; }
folder=$(realpath -m "$1")
shift
version=$(sha256sum <"$0")
if [ -f "$folder/contents" ] && ! grep -qvxFf "$folder/contents" <(printf '%s\n' "$version" "$@"); then exit 0; fi

mkdir -p "$folder"
rm -f "$folder/contents"
root=$(mktemp -d "$folder/root.XXXXXX")
trap 'rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"

# The cloud kernel has NVMe and ext4 built in, so the guest needs neither an initramfs nor udev.
mmdebstrap --quiet --variant=essential --dpkgopt=force-unsafe-io \
  --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --include="systemd-sysv kmod iproute2 tiny-initramfs linux-image-cloud-amd64 ca-certificates tzdata $*" \
  bookworm "$root" ${ETCDMON_DEBIAN_MIRROR:+"$ETCDMON_DEBIAN_MIRROR"}
mv "$root"/boot/vmlinuz-* "$folder/vmlinuz"

echo guest >"$root/etc/hostname"
echo '127.0.0.1 localhost guest' >"$root/etc/hosts"
: >"$root/etc/resolv.conf"
cat >"$root/etc/systemd/system/network.service" <<'UNIT'
[Unit]
Before=network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -ec 'modprobe -a virtio_pci virtio_net; ip address add 10.0.2.15/24 dev eth0; ip link set eth0 up'
[Install]
WantedBy=multi-user.target
UNIT
cat >"$root/etc/systemd/system/shell.socket" <<'UNIT'
[Socket]
ListenStream=0.0.0.0:2323
Accept=yes
[Install]
WantedBy=sockets.target
UNIT
cat >"$root/etc/systemd/system/shell@.service" <<'UNIT'
[Service]
User=root
WorkingDirectory=/root
ExecStart=-/bin/bash
StandardInput=socket
KillMode=process
UNIT
systemctl --quiet --root="$root" enable network.service shell.socket
systemctl --quiet --root="$root" mask getty.target

rm -f "$folder/disk.img"
mke2fs -q -t ext4 -d "$root" "$folder/disk.img" 3G
{ echo "$version"; sed -n 's/^Package: //p' "$root/var/lib/dpkg/status"; } >"$folder/contents"
