#!/usr/bin/env bash
# Copies BullMQ's tests, unchanged, from your folder BULLMQ_SOURCE into node_modules/.cache, and installs what they need from npm.
set -euo pipefail
source=$(realpath "${BULLMQ_SOURCE:?must name a folder with the source of BullMQ 6.2.0}")
cd "$(dirname "$0")/../../.."
packages=$PWD/node_modules/.cache/bullmq-suite
suite=$packages/bullmq
# The other development dependencies are for its build, docs and linters.
needed=(fast-glob ioredis minimatch moment pg progress redis rrule sinon test-console vitest)

if ! cmp --quiet "$source/package.json" "$packages/prepared"; then
  echo "installing the packages for BullMQ's tests" >&2
  rm -rf "$packages"
  mkdir -p "$suite"
  cp -r "$source"/{src,tests,package.json,tsconfig.json,vitest.config.ts,vitest.setup.ts} "$suite"
  node - "$suite/package.json" "${needed[@]}" >"$packages/package.json" <<'JS'
const { version, dependencies, devDependencies } = require(process.argv[2]);
const needed = Object.fromEntries(process.argv.slice(3).map((name) => [name, devDependencies[name]]));
console.log(JSON.stringify({ dependencies: { ...dependencies, ...needed, released: `npm:bullmq@${version}` } }));
JS
  npm install --prefix "$packages" --silent --no-audit --no-fund --ignore-scripts --legacy-peer-deps >&2
  # The tests also need generated files. The npm package of the same version has them.
  cp -r "$packages/node_modules/released/dist" "$suite/dist"
  cp -r "$suite/dist/esm/scripts" "$suite/src/scripts"
  cp "$source/package.json" "$packages/prepared"
fi
