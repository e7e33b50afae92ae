#!/bin/sh
# Builds railkv from a checkout and installs it into a new directory, with the dependency versions that the tests ran against.
# `npm install --global` would instead pick the newest matching versions, because npm reads no lock file from a package.
#   deploy/install.sh /opt/railkv && ln -sf /opt/railkv/dist/src/cli/main.js /usr/local/bin/railkv
set -eu
cd "$(dirname "$0")/.."
case ${1:-} in
  /*) target=$1 ;;
  *) echo "usage: deploy/install.sh ABSOLUTE_DIRECTORY" >&2; exit 2 ;;
esac
[ -f package-lock.json ] || { echo "$PWD has no package-lock.json: run this script in a checkout of railkv" >&2; exit 2; }
[ ! -e "$target" ] || { echo "$target exists: name a new directory, because a running railkv loads files from its own" >&2; exit 2; }

[ -d node_modules/typescript-native ] || npm ci --include=dev --ignore-scripts --no-audit --no-fund
mkdir -p "$target"
npm pack --silent --pack-destination "$target" > /dev/null
cp package-lock.json "$target"
cd "$target"
tar -xzf railkv-*.tgz --strip-components=1 --no-same-owner
rm railkv-*.tgz
# Without peerDependenciesMeta, the SDKs of the payment providers are no longer optional, so they are installed too.
npm pkg delete devDependencies peerDependenciesMeta scripts
npm ci --ignore-scripts --no-audit --no-fund
chmod +x dist/src/cli/main.js
