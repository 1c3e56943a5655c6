/** `quorate node` with invalid settings fails with exit code 2 before it opens anything. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { NODE_SETTINGS } from '../../../../src/api/node-settings.ts';
import { runQuorate } from '../../../support/command-line.ts';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-node-command-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('without settings, the error names each missing one and the file that can define them', async () => {
  const { code, out, err } = await runQuorate(['node']);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  expect(err).toContain(`\nQUORATE_NAME is missing: ${NODE_SETTINGS.name}\n`);
  expect(err).toContain('quorate node --config FILE');
  expect(err).not.toContain('Invalid input');
});

test('the error for an invalid file names the file, the setting and the valid values', async () => {
  const file = join(folder, 'member.yaml');
  writeFileSync(
    file,
    'name: member-1\ndataFolder: /d\npeers: [{name: a, host: b, port: 1}]\npeerSecretFile: /s\nlogLevel: loud\n',
  );
  const { code, out, err } = await runQuorate(['node', '--config', file]);
  expect({ code, out }).toEqual({ code: 2, out: '' });
  const [first, ...lines] = err.split('\n');
  expect(first).toContain(file);
  expect(lines.slice(0, 2)).toEqual([
    `adminTokenFile is missing: ${NODE_SETTINGS.adminTokenFile}`,
    `logLevel cannot be "loud": ${NODE_SETTINGS.logLevel}`,
  ]);
});

test('the error for a missing file names the file', async () => {
  const file = join(folder, 'nothing.yaml');
  const { code, err } = await runQuorate(['node', '--config', file]);
  expect(code).toBe(2);
  expect(err).toContain(`failed to read the configuration file ${file}: ENOENT`);
});
