#!/bin/sh
# Installs this folder, which `railkv deploy` wrote for one machine. Run it as root on that machine, which needs Node.js 26.14 or later.
# It unpacks railkv and runs `railkv install`, whose options it accepts (--help lists them). Running it again is safe.
set -eu
umask 022
# `railkv deploy` fills in the directory under /opt and the package's path in it. They stay empty if the folder has no program.
program=
package=

folder=$(cd "$(dirname "$0")" && pwd)
root=${RAILKV_ROOT:-}
previous=
for argument in "$@"; do
  case $previous in --root) root=$argument ;; esac
  case $argument in --root=*) root=${argument#--root=} ;; esac
  previous=$argument
done
fail() { echo "error: $1" >&2; exit 2; }

[ -n "$root" ] || [ "$(id -u)" -eq 0 ] || fail "only root can install railkv: use sudo, or install under another directory with --root"
command -v node > /dev/null || fail "node is not on the PATH: install Node.js 26"
require_version() {
  version=$("$1" --version)
  [ "$(printf '%s\n' v26.14.0 "$version" | sort -V | head -n 1)" = v26.14.0 ] ||
    fail "railkv needs Node.js 26.14 or later, but $1 is $version, and nothing was installed: install the latest Node.js 26"
}
require_version "$(command -v node)"
# The units have systemd's PATH, and cannot read home directories.
if [ -z "$root" ] && [ -d /run/systemd/system ]; then
  of_units=$(PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin; command -v node || true)
  case $(readlink -f "$of_units") in
    '' | /root/* | /home/*) fail "the units cannot run $(command -v node), and nothing was installed: install Node.js in /usr/bin or /usr/local/bin, and not as a link into a home directory" ;;
  esac
  require_version "$of_units"
fi
if [ -z "$program" ]; then
  [ -x "$root/usr/local/bin/railkv" ] || fail "this folder has no program, and $root/usr/local/bin/railkv is missing: install railkv there, or run railkv deploy without --no-program"
  exec "$root/usr/local/bin/railkv" install "$folder" "$@"
fi

target=$root/opt/$program
if [ ! -d "$target" ]; then
  rm -rf "$target.partial"
  mkdir -p "$target.partial"
  tar -xzf "$folder/program.tgz" -C "$target.partial" --no-same-owner || fail "$folder/program.tgz cannot be unpacked: check the free space, and copy the folder again"
  chmod -R a+rX,go-w "$target.partial"
  chmod a+x "$target.partial/$package/dist/src/cli/main.js"
  sync -f "$target.partial"
  mv "$target.partial" "$target"
fi
exec node "$target/$package/dist/src/cli/main.js" install "$folder" "$@"
