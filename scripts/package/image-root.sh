#!/usr/bin/env bash
# image-root.sh BUILD FOLDER: makes FOLDER the root of a container image with the program of BUILD (build/release) and all that it needs to run,
#   copied from this Debian system.
#
# Scanners for vulnerabilities read the versions of the packages from var/lib/dpkg/status.d.
set -euo pipefail
build=${1:?build folder} root=${2:?folder}
program=$build/bin/etcd-monitor documentation=$root/usr/share/doc/etcd-monitor
here=$(dirname "$0")

mkdir -p "$root"/{dev,etc,proc,root,run,sys,tmp,usr/{bin,lib/ssl,lib64,local/bin},var/lib/dpkg/status.d,var/lib/etcd-monitor}
ln -s usr/bin usr/lib usr/lib64 "$root"
chmod 1777 "$root/tmp"
strip -o "$root/usr/local/bin/etcd-monitor" "$program"

# Encrypts backups.
install -D /usr/bin/age "$root/usr/bin/age"

mapfile -t loaded < <(xargs dpkg -L <"$build/runtime-packages" | grep -E '/lib/[^/]+-linux-gnu/lib[^/]+\.so\.[0-9]+$' | sort -u)
mapfile -t libraries < <({ printf '%s\n' "${loaded[@]}"; ldd "$program" "${loaded[@]}" | grep -oE '/[^ :]+\.so[^ :]*'; } | sort -u)
# Their packages. Some list a file of /usr/lib below /lib.
mapfile -t owners < <({
  realpath "${libraries[@]}" | sed 's|^/usr/lib|/lib|; p; s|^/lib|/usr/lib|' |
    grep --files-with-matches --line-regexp --fixed-strings --file=- /var/lib/dpkg/info/*.list | sed 's|.*/||; s|\.list$||; s|:.*||'
  printf '%s\n' age base-files ca-certificates ncurses-base tzdata
} | sort -u)
{
  # Each file, and what it points to if it is a link.
  for path in "${libraries[@]}"; do echo "$(realpath "$(dirname "$path")")/$(basename "$path")"; done
  realpath "${libraries[@]}"
  printf '/usr/share/doc/%s/copyright\n' "${owners[@]}"
  printf '%s\n' /etc/os-release /usr/lib/os-release /etc/ssl/certs/ca-certificates.crt /usr/lib/terminfo /usr/share/zoneinfo
} | sort -u | sed 's|^/||' |
  tar --create --directory=/ --exclude=usr/share/zoneinfo/posix --exclude=usr/share/zoneinfo/right --files-from=- |
  tar --extract --directory="$root"
# libarchive loads libxml2, and so ICU, for the xar format, which the program does not enable. ICU's tables would be a third of the image.
for path in "${libraries[@]}"; do
  [[ $path == */libicudata.so.* ]] || continue
  echo "const char icudt${path##*.}_dat[64];" | cc -x c -shared -nostdlib -Wl,-soname,"${path##*/}" -o "$root$(realpath "$path")" -
done
for package in "${owners[@]}"; do
  dpkg-query --status "$package" >"$root/var/lib/dpkg/status.d/$package"
done
"$here/third-party.sh" "$build" "$documentation" "${owners[@]}"
cp "$here/../../LICENSE" "$here/../../config.example.yaml" "$documentation/"
install -D -m 644 "$here/../../docs/reference/configuration.md" "$documentation/docs/reference/configuration.md"

ln -s /etc/ssl/certs/ca-certificates.crt "$root/usr/lib/ssl/cert.pem"
echo "hosts: files dns" >"$root/etc/nsswitch.conf"
printf 'root:x:0:0::/root:\netcd-monitor:x:65532:65532::/root:\n' >"$root/etc/passwd"
printf 'root:x:0:\netcd-monitor:x:65532:\n' >"$root/etc/group"
# OpenShift runs the program as any user of group 0.
chown 65532:0 "$root/var/lib/etcd-monitor"
chmod 775 "$root/var/lib/etcd-monitor"
