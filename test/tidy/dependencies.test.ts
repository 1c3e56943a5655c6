import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

const manifest = JSON.parse(readFileSync('package.json', 'utf8')) as { devDependencies: object };

// With a git URL, npm would unpack them into the clone while scripts/prepare.mjs installs the packages to build with.
test('no package is installed with the programs, which contain all that they need', () => {
  expect(Object.keys(manifest).filter((field) => /dependencies$/i.test(field))).toEqual(['devDependencies']);
});

test('every package that the sources import is listed', () => {
  const sources = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((file) => /\.tsx?$/.test(file));
  const imports = /^(?:import|export|\}) [^']*from '((?:@[\w-]+\/)?\w[\w.-]*)[/']|\bimport\('([@\w][\w/-]*)'\)/gm;
  const used = sources.flatMap((file) =>
    [...readFileSync(`src/${file}`, 'utf8').matchAll(imports)].map((found) => found[1] ?? found[2]),
  );
  expect(used).toContain('express');
  // Its typings load it.
  expect(Object.keys(manifest.devDependencies)).toEqual(expect.arrayContaining([...used, 'commander']));
});
