#!/usr/bin/env bash
# suite-apt.sh FOLDER ARGUMENT...: apt-get for packages of another Debian suite, with its signature checks, from the mirror that
# apt uses here. It keeps to FOLDER, and neither sees nor changes what the system knows about packages.
#   ETCDMON_SUITE names another suite than trixie. ETCDMON_DEBIAN_MIRROR names the mirror on other distributions.
#   ETCDMON_SECURITY_MIRROR names the mirror of security updates for `source`, if it is not MIRROR-security.
set -euo pipefail
mkdir -p "$1"
folder=$(cd "$1" && pwd)
shift
suite=${ETCDMON_SUITE:-trixie}
keyring=/usr/share/keyrings/debian-archive-keyring.gpg

die() {
  echo "suite-apt: $*" >&2
  exit 1
}

command -v apt-get >/dev/null || die "needs apt-get"
[ -r "$keyring" ] || die "needs $keyring (package debian-archive-keyring)"
# The site of the distribution itself, not the one for its security updates, which has no other suites.
mirror=${ETCDMON_DEBIAN_MIRROR:-$(apt-get indextargets --format '$(ORIGIN) $(REPO_URI)' 'Created-By: Packages' |
                                  awk '$1 == "Debian" && $2 ~ /:/ && $2 !~ /security/ && !found++ { print $2 }')}
[ -n "$mirror" ] || die "apt knows no mirror of Debian: run apt-get update, or set ETCDMON_DEBIAN_MIRROR to the URL of one"

mkdir -p "$folder"/{lists/partial,archives/partial}
: > "$folder/status"
printf 'deb [signed-by=%s] %s %s main\n' "$keyring" "$mirror" "$suite" > "$folder/sources.list"
if [ "$1" = source ]; then
  # What is built from these sources is shipped, so it needs the security updates too.
  printf 'deb-src [signed-by=%s] %s %s main\n' "$keyring" "$mirror" "$suite" \
    "$keyring" "${ETCDMON_SECURITY_MIRROR:-${mirror%/}-security}" "$suite-security" > "$folder/sources.list"
fi
cat > "$folder/apt.conf" <<CONF
Dir::Etc::sourcelist "$folder/sources.list";
Dir::Etc::sourceparts "-";
Dir::State::lists "$folder/lists";
Dir::State::status "$folder/status";
Dir::Cache "$folder";
Acquire::Languages "none";
APT::Sandbox::User "";
APT::Install-Recommends "false";
CONF
export APT_CONFIG=$folder/apt.conf
apt-get update -qq || die "cannot read the package lists of $suite"
apt-get -qq "$@" || die "cannot do with packages of $suite: $*"
