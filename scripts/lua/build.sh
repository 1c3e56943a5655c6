#!/usr/bin/env bash
# Compiles Lua 5.1 and the script engine to WebAssembly, and embeds the result in src/scripting/program.ts.
#
# Needs emcc (Emscripten 4) and git. REDIS_SOURCE is a folder with the source of Redis 7.2.6, whose Lua has the libraries of scripts.
# Without it, the source is cloned into .cache/.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cache=$(cd "$here/../.." && pwd)/.cache
source=${REDIS_SOURCE:-$cache/redis-7.2.6}

command -v emcc >/dev/null || { echo 'emcc is needed: install Emscripten 4' >&2; exit 1; }
[ -d "$source/deps/lua" ] || git clone --quiet --depth 1 --branch 7.2.6 https://github.com/redis/redis "$source"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$source"/deps/lua/src/*.[ch] "$source"/deps/fpconv/*.[ch] "$work"
cd "$work"
# The interpreter for terminals, and libraries that scripts don't get.
rm lua.c luac.c print.c linit.c liolib.c loslib.c loadlib.c ldblib.c ldump.c lundump.c
patch --quiet --strip=1 <"$here/lua.patch"
cp "$here/engine.c" "$here/quorate.h" .

exceptions=-sSUPPORT_LONGJMP=wasm
emcc -c -O2 -std=gnu11 -ffunction-sections -DNDEBUG -DENABLE_CJSON_GLOBAL -Wno-everything $exceptions ./*.c
emcc -O0 $exceptions ./*.o -o engine.wasm --no-entry -sSTANDALONE_WASM -sASSERTIONS=0 -sMALLOC=none -sSTACK_SIZE=2MB \
  -sINITIAL_MEMORY=4MB -sALLOW_MEMORY_GROWTH -sMAXIMUM_MEMORY=2GB -Wl,--stack-first,--export=__stack_pointer,-Map=engine.map
binaryen=$(em-config BINARYEN_ROOT)/bin
features=(--enable-{exception-handling,bulk-memory,nontrapping-float-to-int,multivalue,reference-types})
"$binaryen/wasm-dis" "${features[@]}" engine.wasm | node "$here/meter.mjs" >metered.wat
"$binaryen/wasm-as" "${features[@]}" metered.wat -o metered.wasm
node "$here/embed.mjs" metered.wasm engine.map
