#!/bin/sh
# Inspects a systemd service for a rehearsal. It writes nothing until the host has proved to be no part of the real cluster.
#
# After the arguments of find_service.sh come the client URL and the peer URL of the rehearsed member, and the URLs of the real
# cluster. The peer URL is empty if there are no peers.
. ./this_machine.sh
. ./find_service.sh

client_url=$6 peer_url=$7
shift 7
host_in() { printf '%s\n' "$1" | sed 's|^[a-z]*://||; s|:[0-9]*$||; s|^\[||; s|]$||'; }

if grep -qs '^rehearsal-' "$data/member/restored-by"; then
  refuse "This host still has the data of $(cat "$data/member/restored-by"). Run the clean-up.sh of that rehearsal first. If the script is lost, stop $service and delete $data/member${wal:+ and $wal}."
fi

# The real cluster may know this host by another name, or may have added it after the backup.
named=$(for name in initial-cluster initial-advertise-peer-urls advertise-client-urls; do setting $name; done | tr ',=' '\n')
for url; do
  if is_this_machine "$(host_in "$url")"; then
    refuse "This host is $(host_in "$url"), which belongs to the real cluster. Rehearse on another host."
  elif printf '%s\n' "$named" | grep -qxF "$url"; then
    refuse "The settings of $service name $url, which belongs to the real cluster. Rehearse on another host, or give this one settings of its own."
  elif grep -qsF "URLs\":[\"$url\"" "$data/member/snap/db"; then
    refuse "The data in $data lists $url as a member, so this host belongs to the real cluster or is a copy of a member. Rehearse on another host."
  fi
done

# require_listener SETTING URL ADVICE: otherwise the rehearsal would fail only after its switch.
require_listener() {
  listens=$(setting "$1")
  # A wrapper hides the settings.
  case $listens in *\$*) return ;; '') case $server in '' | /proc/*) return ;; esac ;; esac
  case $(host_in "$2") in localhost | 127.* | ::1) return ;; esac
  printf '%s\n' "$listens" | tr ',' '\n' | grep -vE '://(localhost|127\.[0-9.]*|\[::1]):' | grep -qx "${2%%://*}://.*:${2##*:}/\{0,1\}" ||
    refuse "The rehearsal needs etcd at $2, but its $1 is ${listens:-not set, so it listens only on localhost}. $3"
}
require_listener listen-client-urls "$client_url" 'Change that setting, or pass the right URL in --rehearse.'
[ -z "$peer_url" ] || require_listener listen-peer-urls "$peer_url" 'Change that setting, or pass the right URLs in --initial-cluster.'

write_record
