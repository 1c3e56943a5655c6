import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';

test('the packages that ship are listed as dependencies, so that a scan for advisories sees them', () => {
  const { dependencies } = JSON.parse(readFileSync('package.json', 'utf8')) as { dependencies: object };
  const sources = readdirSync('src', { recursive: true, encoding: 'utf8' }).filter((file) => /\.tsx?$/.test(file));
  const imports = /^(?:import|export|\}) [^']*from '((?:@[\w-]+\/)?\w[\w.-]*)[/']|\bimport\('([@\w][\w/-]*)'\)/gm;
  const used = sources.flatMap((file) =>
    [...readFileSync(`src/${file}`, 'utf8').matchAll(imports)].map((found) => found[1] ?? found[2]),
  );
  // Its typings load it.
  expect([...new Set([...used, 'commander'])].sort()).toEqual(Object.keys(dependencies).sort());
});
