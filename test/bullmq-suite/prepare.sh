#!/usr/bin/env bash
# Copies BullMQ's tests into node_modules/.cache and installs what they need, unless they are already there. Prints their folder.
# BULLMQ_SOURCE is a folder with the source of BullMQ; without it, the source is cloned.
set -euo pipefail
cd "$(dirname "$0")/../.."
source=${BULLMQ_SOURCE:-.cache/bullmq-6.2.0}
suite=$PWD/node_modules/.cache/bullmq-suite
# The other development dependencies are for its build, docs and linters.
needed=(fast-glob ioredis minimatch moment pg progress redis rrule sinon test-console vitest)

[ -d "$source/tests" ] || git clone --quiet --depth 1 --branch v6.2.0 https://github.com/taskforcesh/bullmq "$source" >&2
if ! cmp --quiet "$source/package.json" "$suite/prepared"; then
  echo "installing the packages for BullMQ's tests" >&2
  rm -rf "$suite"
  mkdir -p "$suite"
  cp -r "$source"/{src,tests,package.json,tsconfig.json,vitest.config.ts,vitest.setup.ts} "$suite"
  (
    cd "$suite"
    node - "${needed[@]}" <<'JS'
const manifest = require('./package.json');
manifest.devDependencies = Object.fromEntries(process.argv.slice(2).map((name) => [name, manifest.devDependencies[name]]));
manifest.devDependencies.released = `npm:bullmq@${manifest.version}`;
require('fs').writeFileSync('package.json', JSON.stringify(manifest, null, 2));
JS
    npm install --silent --no-audit --no-fund --ignore-scripts --legacy-peer-deps
    # The tests also need generated files. The npm package of the same version has them.
    cp -r node_modules/released/dist dist
    cp -r dist/esm/scripts src/scripts
  ) >&2
  cp "$source/package.json" "$suite/prepared"
fi
echo "$suite"
