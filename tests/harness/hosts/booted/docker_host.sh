#!/usr/bin/env bash
# docker_host.sh: boots a host with a Docker engine, Compose, and the images `busybox`, `images.test/busybox-with-flock` and `images.test/etcd`.
set -euo pipefail
# shellcheck source=tests/harness/hosts/booted/root.sh
. "$(dirname "$0")/root.sh"

create_root
add_packages "$DEPS/docker-host"
add_program "$(find "$DEPS/compose/" -type f -name docker-compose -print -quit)" root/.docker/cli-plugins/docker-compose
hide etc/docker etc/containerd

# Docker must not change the machine's cgroups, modules or settings. Only the settings of this network namespace are writable.
mount --rbind /sys/fs/cgroup root/sys/fs/cgroup
! mountpoint -q root/sys/fs/cgroup/unified || umount root/sys/fs/cgroup/unified
for hierarchy in root/sys/fs/cgroup root/sys/fs/cgroup/*; do
  ! mountpoint -q "$hierarchy" || mount -o remount,bind,ro "$hierarchy"
done
for settings in root/proc/sys/*; do
  [ "$settings" = root/proc/sys/net ] || protect "$settings"
done
ln -s /bin/false root/usr/local/bin/modprobe
printf '#!/bin/sh\nexec crun --cgroup-manager=disabled "$@"\n' >root/usr/local/bin/runc
chmod +x root/usr/local/bin/runc

enter_root
mount --make-rshared /
dockerd --iptables=false --ip-masq=false --oom-score-adjust=0 &
until docker version &>/dev/null; do
  kill -0 $!
  sleep 0.5
done

install -D /usr/bin/busybox /tmp/busybox/bin/busybox
chroot /tmp/busybox /bin/busybox --install -s /bin
install -d -m 1777 /tmp/busybox/tmp
tar -C /tmp/busybox -c . | docker import - busybox
# Unlike Docker's BusyBox, Debian's lacks flock.
install -D -t /tmp/busybox/usr/bin /usr/bin/flock
ldd /usr/bin/flock | grep -o '/[^ ]*' | xargs cp --parents -t /tmp/busybox
tar -C /tmp/busybox -c . | docker import - images.test/busybox-with-flock

# Like etcd's official image, this one has no shell.
install -D -t /tmp/etcd/usr/local/bin /usr/bin/etcd*
ldd /usr/bin/etcd | grep -o '/[^ ]*' | xargs cp --parents -t /tmp/etcd
tar -C /tmp/etcd -c . | docker import --change 'CMD ["/usr/local/bin/etcd"]' - images.test/etcd
rm -r /tmp/busybox /tmp/etcd
announce
wait
