#!/bin/sh
# Prints the Compose project name of this checkout's trial. The first run generates it, and stores it in the file .env.
# Compose would take the folder's name, which another checkout may have too, and `down --volumes` would then delete that trial as well.
set -eu
file=$(dirname "$0")/../../.env
grep -qs '^COMPOSE_PROJECT_NAME=.' "$file" ||
  printf '\nCOMPOSE_PROJECT_NAME=railkv-%s\n' "$(od -An -N4 -tx1 /dev/urandom | tr -d ' \n')" >> "$file"
sed -n 's/^COMPOSE_PROJECT_NAME=//p' "$file" | tail -n 1
