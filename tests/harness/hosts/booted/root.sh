# shellcheck shell=bash
# root.sh: gives a test host a root file system of its own, which shows the machine's files and keeps all changes in memory.
# Its users run in an empty folder, with the variables that BootedHost sets.

[ $$ = 1 ] || { echo "$0 needs namespaces of its own: run restore_test.py" >&2; exit 2; }

# hide FOLDER...: replaces folders of the new root with empty ones.
hide() {
  local folder
  for folder; do
    mkdir -p "root/$folder"
    mount -t tmpfs -o mode=755 tmpfs "root/$folder"
  done
}

protect() { mount --bind -o ro "$1" "$1"; }

# add_program FILE PATH
add_program() {
  rm -f "root/$2"
  install -D /dev/null "root/$2"
  mount --bind -o ro "$1" "root/$2"
}

# add_packages FOLDER: adds the programs and libraries of unpacked packages.
add_packages() {
  local folder
  for folder in "$1"/{,usr/}{bin,sbin,lib,libexec}; do
    [ ! -d "$folder" ] || cp -a --remove-destination "$folder" root/usr/
  done
}

create_root() {
  local program
  mount -t tmpfs tmpfs "$PWD"
  cd "$PWD" || exit
  mkdir upper work root
  mount -t overlay -o lowerdir=/,upperdir=upper,workdir=work overlay root
  mount -t proc proc root/proc
  mount -t sysfs -o ro sysfs root/sys
  [ ! -e root/proc/sysrq-trigger ] || protect root/proc/sysrq-trigger
  hide run root home tmp var/tmp var/lib usr/local/bin
  chmod 1777 root/tmp root/var/tmp

  rm -f root/etc/{hosts,hostname,resolv.conf,default/etcd} root/usr/bin/etcd*
  echo "127.0.0.1 localhost $NAME" >root/etc/hosts
  echo 'nameserver 127.0.0.1' >root/etc/resolv.conf
  for program in "$ETCD"/usr/bin/*; do add_program "$program" "usr/bin/${program##*/}"; done
  [ -z "$MONITOR" ] || add_program "$MONITOR" usr/local/bin/etcd-monitor

  # The host does not get the machine's disks or console.
  hide dev dev/shm
  local device
  for device in null zero full random urandom tty; do
    touch "root/dev/$device"
    mount --bind "/dev/$device" "root/dev/$device"
  done
  mkdir root/dev/pts
  mount -t devpts -o newinstance,ptmxmode=666 devpts root/dev/pts
  ln -s pts/ptmx /proc/self/fd root/dev/
  ln -s fd/0 root/dev/stdin
  ln -s fd/1 root/dev/stdout
  ln -s fd/2 root/dev/stderr
  touch root/dev/console
}

# After this, the machine's own mounts cannot be reached.
enter_root() {
  mkdir root/.machine
  pivot_root root root/.machine
  cd /
  umount --lazy /.machine
  hostname "$NAME"
  ip link set lo up
}

# BootedHost does not run a command in the host before this.
announce() { echo 'The root is ready.'; }
