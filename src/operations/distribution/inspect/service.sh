#!/bin/sh
# Inspects a systemd service. find_service.sh describes the arguments.
. ./find_service.sh

write_record
