// Bundles the product (src/main.ts and src/tools/cli/member-main.ts) as dist/quorate.cjs, and the development cluster as
// dist/quorate-dev.cjs. Both run without node_modules. The environment variables VERSION and FEATURE_LEVEL set the values in
// src/base/build.ts; by default, the version comes from package.json. OUTDIR replaces dist.
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';
import { bundledPackages, noticesText, spdxDocument } from './bundled-packages.mjs';
import { consoleFiles } from './console-files.mjs';
import { launcherOf } from './launcher.mjs';
import { plainProperties } from './plain-properties.mjs';

const manifest = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
const version = process.env.VERSION || manifest.version;
const outdir = process.env.OUTDIR || 'dist';
const featureLevel = process.env.FEATURE_LEVEL || '';
const root = fileURLToPath(new URL('..', import.meta.url));
if (!/^\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$/.test(version))
  throw new Error(`VERSION must be a release such as 0.2.0 (got ${version})`);
if (!/^\d*$/.test(featureLevel)) throw new Error(`FEATURE_LEVEL must be a whole number (got ${featureLevel})`);

const AWS_PACKAGES = [
  '@aws-sdk/credential-provider-http',
  '@aws-sdk/credential-provider-web-identity',
  '@smithy/node-http-handler',
];

/** Each is a part of its own in the program, which the launcher compiles when it is required. */
const LIBRARIES = ['azure', 'gcs'];
const separateLibraries = {
  name: 'separate-libraries',
  setup(bundler) {
    const filter = new RegExp(`^\\./(${LIBRARIES.join('|')})-library\\.ts$`);
    bundler.onResolve({ filter }, ({ path }) => ({ path: `quorate:${filter.exec(path)[1]}`, external: true }));
  },
};

const BANNER = [
  // It only counts as the first statement.
  "'use strict';",
  "const __importMetaUrl = require('node:url').pathToFileURL(__filename).href;",
  // As globals, these two are getters, which would run at each use.
  'const { Buffer, performance } = globalThis;',
].join('\n');

/**
 * V8 keeps the whole source in memory, with two bytes per character unless all of them fit into one. esbuild escapes strings, but
 * not comments and regular expressions.
 */
function asciiOf(source) {
  return source.replaceAll(/[\u0080-\uffff]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const started = performance.now();
const { outputFiles } = await build({
  absWorkingDir: root,
  entryPoints: ['src/tools/inspect/view/chart-script.ts'],
  bundle: true,
  minify: true,
  format: 'iife',
  target: 'es2022',
  write: false,
  logLevel: 'warning',
});
const options = {
  absWorkingDir: root,
  write: false,
  bundle: true,
  platform: 'node',
  target: 'node26',
  // CommonJS, because some dependencies call require() at run time, which does not work in an ESM bundle.
  format: 'cjs',
  // Code that the launcher compiles has no `import()`.
  supported: { 'dynamic-import': false },
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning',
  define: {
    __QUORATE_VERSION__: JSON.stringify(version),
    __QUORATE_CHART_SCRIPT__: JSON.stringify(outputFiles[0].text),
    __QUORATE_CONSOLE_FILES__: JSON.stringify(gzipSync(JSON.stringify(await consoleFiles(root))).toString('base64')),
    ...(featureLevel === '' ? {} : { __QUORATE_FEATURE_LEVEL__: featureLevel }),
    // CommonJS has no import.meta.url, which some packages use.
    'import.meta.url': '__importMetaUrl',
  },
  // The ES modules of the AWS SDK let esbuild drop what is unused. We bring our own call to STS (s3-credentials.ts).
  alias: Object.fromEntries(AWS_PACKAGES.map((name) => [name, `${name}/dist-es/index.js`])),
  external: ['@aws-sdk/nested-clients/sts'],
  // No `keepNames`: it defines a property on each closure that is created, and every command creates several.
  banner: { js: BANNER },
};
const bundles = await Promise.all([
  build({ ...options, entryPoints: ['src/tools/cli/member-restart.ts'], format: 'iife', banner: {}, tsconfigRaw: {} }),
  // Names stay, for stack traces and profiles.
  build({
    ...options,
    entryPoints: ['src/tools/cli/member-main.ts'],
    plugins: [plainProperties],
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 200,
  }),
  build({ ...options, entryPoints: ['src/main.ts'], plugins: [separateLibraries] }),
  build({ ...options, entryPoints: ['src/devcluster/main.ts'], plugins: [separateLibraries] }),
  ...LIBRARIES.map((name) =>
    build({
      ...options,
      entryPoints: [`src/backup/archive/buckets/${name}-library.ts`],
      minify: true,
      keepNames: true,
      lineLimit: 200,
    }),
  ),
]);
const [restart, member, others, development, ...libraries] = bundles.map((bundle) => asciiOf(bundle.outputFiles[0].text));
const programs = Object.entries({
  'quorate.cjs': launcherOf(restart, {
    'quorate:member': member,
    'quorate:others': others,
    ...Object.fromEntries(LIBRARIES.map((name, at) => [`quorate:${name}`, libraries[at]])),
  }),
  'quorate-dev.cjs': `#!/usr/bin/env node\n${development}`,
});
mkdirSync(resolve(root, outdir), { recursive: true });
for (const [file, text] of programs) {
  writeFileSync(resolve(root, outdir, file), text);
  chmodSync(resolve(root, outdir, file), 0o755);
}
const outputs = bundles.flatMap(({ metafile }) => Object.values(metafile.outputs));
// The web console is bundled on its own, with Preact.
const packages = bundledPackages(root, [...outputs.flatMap(({ inputs }) => Object.keys(inputs)), 'node_modules/preact']);
writeFileSync(resolve(root, outdir, 'THIRD-PARTY-NOTICES'), noticesText(packages));
writeFileSync(
  resolve(root, outdir, 'quorate.spdx.json'),
  JSON.stringify(spdxDocument({ ...manifest, version }, packages), null, 2),
);
const sizes = programs.map(([file, { length }]) => `${outdir}/${file} ${Math.round(length / 1024)} KiB`).join(', ');
console.log(`${version}: ${sizes} in ${Math.round(performance.now() - started)} ms`);
