#!/usr/bin/env bash
# release.sh VERSION FOLDER: writes all files of a release into FOLDER. With REGISTRY=HOST[:PORT]/PATH it then pushes the image and the chart.
set -euo pipefail
cd "$(dirname "$0")/.."
version=$1 folder=$(realpath -m "$2") registry=${REGISTRY:-}

mismatches=$(
  awk -v version="$version" '/^  "version":/ && $2 != "\"" version "\"," { print FILENAME ":" $0 }' package.json
  awk -v version="$version" '/^(version|appVersion):/ && $2 != version { print FILENAME ": " $0 }' charts/quorate/Chart.yaml
  awk -v version="$version" '/^  version:/ && $2 != version { print FILENAME ":" $0 }' examples/*.yaml
)
if [ -n "$mismatches" ]; then
  printf 'cannot release %s, because these files declare another version:\n%s\n' "$version" "$mismatches" >&2
  exit 2
fi

tools=$(scripts/release-tools.sh)
export PATH=$tools:$PATH
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
rm -rf "$folder"
mkdir -p "$folder"

node scripts/build.mjs
cp dist/quorate.cjs dist/THIRD-PARTY-NOTICES LICENSE NOTICE examples/orders.yaml "$folder/"

# The package is complete: installing it runs no script and downloads nothing.
mkdir "$work/package"
cp --parents package.json README.md LICENSE $(node -p 'require("./package.json").files.join(" ")') "$work/package"
(cd "$work/package" && npm pkg delete scripts devDependencies overrides && npm pack --silent >/dev/null)
mv "$work/package/quorate-$version.tgz" "$folder/quorate-$version-npm.tgz"

scripts/release-image.sh "$version" "$work/image" "$work/base"
tar --create --file "$folder/quorate-$version-image.tar" --directory "$work/image" .

# By default, a chart from a registry installs the image next to it.
cp -r charts/quorate "$work/quorate"
cp LICENSE "$work/quorate/"
[ -z "$registry" ] || sed -i "0,/^  repository: quorate$/s||  repository: $registry/quorate|" "$work/quorate/values.yaml"
helm package "$work/quorate" --destination "$folder" >/dev/null
node scripts/release-sbom.mjs "$version" "$folder" "$work/base"
(cd "$folder" && sha256sum -- * >"$work/SHA256SUMS" && cp "$work/SHA256SUMS" .)
echo "$folder:" && ls "$folder"

if [ -n "$registry" ]; then
  crane push "$work/image" "$registry/quorate:$version"
  case $registry in 127.* | localhost[:/]*) plain=(--plain-http) ;; *) plain=() ;; esac
  helm push "$folder/quorate-$version.tgz" "oci://$registry/charts" "${plain[@]}"
fi
