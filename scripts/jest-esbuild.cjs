// Jest transformer that strips the types with esbuild, like the product's bundle. `tsc --noEmit` checks the types.
const { createHash } = require('node:crypto');
const { readFileSync } = require('node:fs');
const { join } = require('node:path');
const { transformSync, version } = require('esbuild');

const plain = { loader: 'ts', format: 'esm', target: 'node26', sourcemap: 'inline' };
// In Jest's sandbox, every access to a global calls into C++. So each module looks up the common ones only once.
const GLOBALS = 'Array BigInt Buffer Error Infinity JSON Map Math NaN Number Object Promise Set String Symbol Uint8Array'.split(
  ' ',
);
const fast = {
  ...plain,
  define: Object.fromEntries(GLOBALS.map((name) => [name, `global$${name}`])),
  banner: `var ${GLOBALS.map((name) => `global$${name} = globalThis.${name}`).join(', ')};`,
};
// The functions of these tests may be sent to a browser, where the banner is missing.
const optionsFor = (path) => (path.includes('/test/integration/') ? plain : fast);
const root = join(__dirname, '..');
// Edits like those in test/mutants/mutants.ts, with which `make mutants` applies a mutant to the tested code.
const edits = process.env.QUORATE_MUTANT_EDITS ? JSON.parse(readFileSync(process.env.QUORATE_MUTANT_EDITS, 'utf8')) : [];

const planted = (source, path) =>
  edits
    .filter(({ file }) => join(root, file) === path)
    .reduce((text, { find, replace }) => text.replace(find, () => replace), source);

module.exports = {
  process: (source, path) => ({ code: transformSync(planted(source, path), { ...optionsFor(path), sourcefile: path }).code }),
  getCacheKey: (source, path) =>
    createHash('sha256')
      .update(version + JSON.stringify(optionsFor(path)) + path + planted(source, path))
      .digest('hex'),
};
