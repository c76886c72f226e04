#!/bin/sh
# is_this_machine HOST: whether the name or address leads to the machine on which this runs.
is_this_machine() {
  own=$(ip -o address | awk '{ sub("/.*", "", $4); print $4 }'; hostname -I | tr ' ' '\n')
  for address in "$1" $(getent ahosts "$1" | cut -d ' ' -f 1); do
    case $address in localhost | ::1) return 0 ;; *[!0-9.]*) ;; 127.*) return 0 ;; esac
    ! printf '%s\n' "$own" | grep -qxF "$address" || return 0
  done
  false
} 2>/dev/null
