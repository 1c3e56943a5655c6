import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { clientPasswords, PASSWORD_REUSE_MS } from '../../../../src/member/settings/secrets.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

let folder = '';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-secrets-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test('S19: the password file is read at most once a second, so a new password works within a second', async () => {
  const time = new VirtualTime();
  const file = join(folder, 'password');
  writeFileSync(file, 'old\n');
  const passwords = clientPasswords(file, time);
  expect(passwords()).toEqual(['old']);
  writeFileSync(file, 'new\n');
  writeFileSync(join(folder, 'previous-password'), 'old\n');
  expect(passwords()).toEqual(['old']);
  await time.advance(PASSWORD_REUSE_MS);
  expect(passwords()).toEqual(['new', 'old']);
});
