#!/usr/bin/env bash
# systemd_host.sh: boots a host with systemd, sshd, the user `admin` with sudo, and Debian's etcd.service, which is not started.
set -euo pipefail
# shellcheck source=tests/harness/hosts/booted/root.sh
. "$(dirname "$0")/root.sh"

create_root
add_packages "$DEPS/systemd-host"
hide etc/ssh etc/sudoers.d
cp -a "$DEPS"/systemd-host/etc/{pam.d,sudoers} root/etc/

# systemd must not change the machine's settings or cgroups, or start the machine's services.
protect root/proc/sys
hide etc/systemd usr/local/lib/systemd usr/lib/systemd/{system,system-generators} run/lock sys/fs/cgroup sys/fs/cgroup/systemd
# Plain folders replace the cgroups, so systemd follows a service by its main process.
for group in root/sys/fs/cgroup/systemd/{.,init.scope,system.slice,system.slice/{etcd,etcd-monitor,etcd-monitor-renew,ssh}.service}; do
  mkdir -p "$group"
  ln -s /dev/null "$group/cgroup.procs"
done

units=root/usr/lib/systemd/system
cp "$(find "$ETCD" -name etcd.service)" $units/
printf '[Unit]\nDefaultDependencies=no\n' | tee $units/sysinit.target >$units/basic.target
printf '[Unit]\nWants=ssh.service\n' >$units/default.target
cat >$units/ssh.service <<'UNIT'
[Service]
Type=notify
ExecStart=/usr/sbin/sshd -D -e -f /dev/null -o UsePAM=no -o PasswordAuthentication=no -o "Subsystem=sftp internal-sftp"
KillMode=process
UNIT
# The host has no journal, and may not raise limits or create keyrings.
mkdir $units/service.d
cat >$units/service.d/test-host.conf <<'UNIT'
[Service]
LimitNOFILE=1024
KeyringMode=inherit
StandardOutput=append:/var/log/%n.log
StandardError=inherit
UNIT

enter_root
for user in sshd etcd; do id $user &>/dev/null || useradd --system $user; done
! id admin &>/dev/null || userdel admin
useradd --create-home --no-user-group --password '*' --shell /bin/bash admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
chmod 440 /etc/sudoers /etc/sudoers.d/admin
install -d -o etcd -g etcd -m 700 /var/lib/etcd
mkdir /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
announce

# With only these capabilities, systemd cannot undo the mounts, load modules or set the clock.
capabilities=-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+net_bind_service,+sys_chroot,+sys_ptrace
exec env -i container=other setpriv --bounding-set=$capabilities /lib/systemd/systemd --log-target=console
