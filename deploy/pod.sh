#!/bin/sh
# The entry point of the containers of the Helm chart. It copies one machine's files from the Secret at /secret into /etc/railkv, and
# keeps them up to date. A pod cannot mount a Secret of its own, because all pods of a StatefulSet have the same volumes.
#   pod.sh run MACHINE [ARGUMENTS]   runs railkv with the arguments and the machine's options, or only keeps the files up to date
#   pod.sh volume MACHINE RELEASE    waits until the node may start on its volume
# A machine whose name ends with "-" gets the number of its pod.
set -eu
umask 077
# Process 1 ignores a signal that has no handler.
trap 'exit 0' TERM INT

mode=$1 machine=$2
shift 2
pod=$(uname -n)
case $machine in *-) machine=$machine${pod##*-} ;; esac
copied=

# The shell handles a signal during `wait`, but not during a command in the foreground.
pause() {
  sleep "$1" &
  wait $!
}

# Kubernetes replaces the link ..data whenever the Secret changes.
copy() {
  version=$(readlink /secret/..data)
  [ "$version" != "$copied" ] || return 0
  for file in "/secret/${machine}__"*; do
    [ -f "$file" ] || { echo "the Secret has no files for $machine: change the number of pods with helm upgrade, not with kubectl scale" >&2; return 1; }
    path=/etc/railkv/$(printf %s "${file#"/secret/${machine}__"}" | sed 's|__|/|g')
    cmp -s "$file" "$path" || { mkdir -p "${path%/*}" && cat "$file" > "$path.new" && mv "$path.new" "$path"; } || return 1
  done
  copied=$version
}

follow() {
  while pause 5; do copy || true; done
}

if [ "$mode" = volume ]; then
  until copy && railkv kubernetes volume "$1" "${pod##*-}" > /etc/railkv/node; do pause 10; done
  exit
fi
copy
[ $# -gt 0 ] || follow
follow &
cd /etc/railkv
# As in a unit, the options are split at spaces. The arguments after "--" come last, so that they override them.
command=
while [ $# -gt 0 ] && [ "$1" != -- ]; do command="$command $1" && shift; done
[ $# -eq 0 ] || shift
set -f
exec railkv $command $(set +f; cat ./*.env 2> /dev/null | sed -n 's/^OPTIONS=//p') "$@"
