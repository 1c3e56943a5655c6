#!/usr/bin/env bash
# release-image.sh VERSION FOLDER BASE: writes the image of dist/quorate.cjs for all platforms into FOLDER, as an OCI layout. Needs
# crane in the PATH, but no container engine: it adds the last stage of the Dockerfile as one layer on top of the base image.
# It describes that image in the folder BASE. NODE_IMAGE sets another base image, and PLATFORMS other platforms.
set -euo pipefail
cd "$(dirname "$0")/.."
version=$1 folder=$2 described=$3
base=${NODE_IMAGE:-$(sed -n 's/^ARG NODE_IMAGE=//p' Dockerfile)}
work=$(mktemp -d)
registry=
trap '[ -z "$registry" ] || kill "$registry"; rm -rf "$work"' EXIT
layer=$work/layer
config=(--label "org.opencontainers.image.version=$version")

while read -r instruction arguments; do
  case "$instruction $arguments" in
    '#'* | ' ') ;;
    'RUN rm -rf /'*)
      # In a layer, an empty file .wh.NAME deletes NAME from the layers below.
      for path in ${arguments#rm -rf }; do install -D -m 644 /dev/null "$layer$(dirname "$path")/.wh.$(basename "$path")"; done
      ;;
    'RUN install -d -o 1000 -g 1000 /'*) owned=.${arguments##* } && mkdir -p "$layer/$owned" ;;
    'WORKDIR '*) workdir=$arguments config+=(--workdir "$arguments") && mkdir -p "$layer$workdir" ;;
    'COPY --from=build /build/'*' ./')
      for path in ${arguments#--from=build}; do [ "$path" = ./ ] || cp -p "${path#/build/}" "$layer$workdir/"; done
      ;;
    'ENV '*) config+=(--env "$arguments") ;;
    'USER '*) config+=(--user "$arguments") ;;
    'EXPOSE '*) for port in $arguments; do config+=(--exposed-ports "$port/tcp"); done ;;
    'ENTRYPOINT ['*) config+=(--entrypoint "$(tr -d '[]" ' <<<"$arguments")") ;;
    'CMD ['*) config+=(--cmd "$(tr -d '[]" ' <<<"$arguments")") ;;
    *) echo "release-image.sh does not support this line of the Dockerfile: $instruction $arguments" >&2 && exit 1 ;;
  esac
done < <(awk '/^FROM / { stage = ""; next } { stage = stage $0 "\n" } END { printf "%s", stage }' Dockerfile)

# The layer contains only the new folder, so the existing ones keep their owner and mode from the base image.
(cd "$layer" && find . -type f -o -path ".$workdir") | LC_ALL=C sort |
  tar --create --file "$work/layer.tar" --directory "$layer" --no-recursion --files-from - \
    --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX --mtime=@0
tar --append --file "$work/layer.tar" --directory "$layer" --owner=1000 --group=1000 --numeric-owner --mode=755 --mtime=@0 "$owned"

# crane can combine platforms only in a registry, so a local registry holds them until the image is complete.
log=$work/registry.log
: >"$log"
crane registry serve --address 127.0.0.1:0 --disk "$(mktemp -d -p "$work")" 2>"$log" &
registry=$!
until port=$(sed -n 's/.* serving on port //p' "$log") && [ -n "$port" ]; do
  kill -0 "$registry" || { cat "$log" >&2 && exit 1; }
  sleep 0.1
done
image=127.0.0.1:$port/quorate
# crane prints a line for each blob, which is only useful if it fails.
quietly() { "$@" 2>"$work/log" || { cat "$work/log" >&2 && return 1; }; }
manifests=()
mkdir -p "$described"
echo "$base" >"$described/name"
quietly crane digest "$base" >"$described/digest"
pinned=${base%@*}@$(cat "$described/digest")
for platform in ${PLATFORMS:-linux/amd64 linux/arm64}; do
  quietly crane config --platform "$platform" "$pinned" >"$described/config"
  quietly crane export --platform "$platform" "$pinned" "$work/base.tar"
  # A base without Debian has no such file.
  { tar -xOf "$work/base.tar" --no-anchored var/lib/dpkg/status 2>/dev/null || :; echo; } >>"$described/packages"
  manifest=$(quietly crane mutate "$pinned" --platform "$platform" --append "$work/layer.tar" "${config[@]}" --repo "$image")
  architecture=$(quietly crane config "$manifest" | node -p 'JSON.parse(require("node:fs").readFileSync(0, "utf8")).architecture')
  if [ "linux/$architecture" != "$platform" ]; then
    echo "$base has no image for $platform (got $architecture)" >&2
    exit 1
  fi
  manifests+=(--manifest "$manifest")
done
quietly crane index append "${manifests[@]}" --tag "$image:$version" >/dev/null
quietly crane pull --format=oci "$image:$version" "$folder"
# With this name, containerd and kind import the archive as the image that the chart asks for.
node -e '
  const fs = require("node:fs"), [file, name, tag] = process.argv.slice(1), index = JSON.parse(fs.readFileSync(file, "utf8"));
  index.manifests[0].annotations = { "io.containerd.image.name": `${name}:${tag}`, "org.opencontainers.image.ref.name": tag };
  fs.writeFileSync(file, JSON.stringify(index));
' "$folder/index.json" "${REGISTRY:-docker.io/library}/quorate" "$version"
