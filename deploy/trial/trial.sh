#!/bin/sh
# The entry point of the containers in compose.yaml, which the image installs as railkv-trial. It follows docs/deploy.md: admin runs
# `railkv deploy`, and every other container installs its folder and runs the command of its unit.
set -eu
# Process 1 ignores a signal that has no handler.
trap 'exit 0' TERM INT
export no_proxy='*'

DELETE='docker compose -f compose.yaml -f deploy/trial/compose.n4.yaml down --volumes'

# The shell handles a signal during `wait`, but not during a command in the foreground.
pause() {
  sleep "$1" &
  wait $!
}

# Exits with the error in $output. Its next step is replaced, because railkv writes that for machines.
fail() {
  printf '%s\n' "$output" | sed '/^ *next:/,$d' >&2
  echo " next: $2" >&2
  exit "$1"
}

responds() {
  node -e 'fetch(process.argv[1]).then((response) => process.exit(response.ok ? 0 : 1), () => process.exit(1))' "$1"
}

# The variables N1 to N9 have the ids of the nodes in the containers n1 to n9.
cluster_file() {
  cat /opt/railkv/deploy/trial/cluster.yaml
  echo 'nodes:'
  for number in 1 2 3 4 5 6 7 8 9; do
    id=$(printenv "N$number") || continue
    host=n$number
    echo "  - { id: '$id', host: $host, zone: z$number, peer: '$host:7101', client: '$host:7201', http: '0.0.0.0:7301', listen: 0.0.0.0 }"
  done
}

admin() {
  rm -f /tmp/ready
  cluster_file > /tmp/cluster.yaml
  # The lock keeps the other containers from installing a folder that is half written.
  output=$(flock /site railkv deploy --config /tmp/cluster.yaml --out /site --no-program 2>&1) || {
    case $output in
      *USAGE*) fail 2 'correct the ids of the nodes in the file .env, and run docker compose up -d' ;;
      *) fail 1 "delete the trial with all its sales, and start again: $DELETE" ;;
    esac
  }
  echo 'The containers are starting. The first start also publishes the sample timetable, which takes about a minute.'
  links &
  wait $!
  touch /tmp/ready
  while :; do pause 3600; done
}

# The timetable's job writes its key after its first complete import.
is_selling() {
  responds http://web:7502/readyz && responds http://services:7402/readyz && railkv kv get railkv-jobs/timetable > /dev/null 2>&1
}

token() {
  railkv cert token "$1" --role "$2" --dir /site/authority 2> /dev/null
}

links() {
  report_at=$(($(date +%s) + 90))
  until is_selling; do
    if [ "$(date +%s)" -ge "$report_at" ]; then
      echo 'The cluster does not sell yet. docker compose ps --all shows whether a container has exited. This is its status:'
      railkv status 2>&1 || true
      report_at=$(($(date +%s) + 90))
    fi
    pause 2
  done
  cat << END
The cluster sells. These links sign you in. Your browser warns of the certificate, because the trial's own CA has signed it.
Shop:     https://localhost:7500/auth/sign-in?token=$(token visitor buyer)
Staff:    https://localhost:7503/en/sign-in?token=$(token staff operator)
Console:  https://localhost:7501/auth/sign-in?token=$(token viewer reader)
The links expire in 12 hours. For new ones, run: docker compose exec admin railkv-trial links
To use the CLI, run: docker compose exec admin railkv status
END
}

credentials() {
  tar -c -C /site/operator --transform s/^/trial-/ certs
}

# Prints the values of a setting of this container's unit.
setting() {
  sed -n "s/^$1=//p" /etc/systemd/system/railkv*.service
}

ways_to_replace() {
  cat << END
choose one of these
  - replace $node with a node whose id was never used, in place of NEW_ID:
      docker compose exec admin railkv node decommission $node --lost --yes
      echo $(echo "$machine" | tr n N)=NEW_ID >> .env
      docker compose up -d
  - delete the trial with all its sales, and start again: $DELETE
END
}

run() {
  machine=$1 node=${2:-}
  folder=/site/machines/$machine
  echo "$machine" > /tmp/machine
  seconds=0
  # After a replacement, the folder lists the old node until admin has written it again.
  until grep -qsF "${node:+"\"id\": \"$node\""}" "$folder/machine.json"; do
    [ $((seconds += 1)) -ne 30 ] || echo "$machine waits for its folder, which the container admin writes: docker compose logs admin" >&2
    pause 1
  done
  output=$(flock --shared /site railkv install "$folder" 2>&1) || {
    code=$?
    case $output in
      *NODE_DIRECTORY_MISSING* | *NODE_EXISTS* | *NODE_REMOVED*) fail "$code" "$(ways_to_replace)" ;;
      *WRONG_CLUSTER*) fail "$code" "the volumes are from different trials: delete them all, and start again: $DELETE" ;;
    esac
    printf '%s\n' "$output" >&2
    exit "$code"
  }
  cd "$(setting WorkingDirectory)"
  for assignment in $(setting Environment); do export "$assignment"; done
  options=$(cat /etc/railkv/*.env 2> /dev/null | sed -n 's/^OPTIONS=//p')
  # As in a unit, the command and its options are split at spaces.
  exec $(setting ExecStart | sed "s/%i/$node/; s/ \$OPTIONS//") $options
}

# The bank and the timetable's job have no listener for health checks.
health() {
  case $(cat /tmp/machine 2> /dev/null || echo admin) in
    admin) test -f /tmp/ready ;;
    n[1-9]) responds http://127.0.0.1:7301/healthz ;;
    services) responds http://services:7402/healthz ;;
    web) responds http://web:7502/healthz ;;
  esac
}

case ${1:-} in
  admin | links | credentials | run | health) "$@" ;;
  *)
    cat >&2 << END
usage: railkv-trial links          waits until the cluster sells, and prints links that sign you in
       railkv-trial credentials    writes the operator's credentials as a tar archive of the folder trial-certs
END
    exit 2
    ;;
esac
