/** The files that people write give the same result however an editor has saved them, or an error that names the cause. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { configFromFile } from '../../../../src/tools/cli/config-file.ts';
import { passwordFrom } from '../../../../src/tools/cli/import-command.ts';
import { readToken } from '../../../../src/tools/cli/option-values.ts';
import { readPeerSecret, readSecret } from '../../../../src/member/settings/secrets.ts';
import { TLS_FILE_NAMES } from '../../../../src/system/tls/files.ts';
import { MemberTls } from '../../../../src/system/tls/member-tls.ts';
import { UsersWatch } from '../../../../src/server/users-watch.ts';
import { newTlsFiles, writeTlsFiles } from '../../../support/tls.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-text-files-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saved(content: Buffer | string, name = 'file'): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

function openTls(): ReturnType<typeof MemberTls.open> {
  const ignore = (): null => null;
  return MemberTls.open({ folder, clock: new VirtualTime(), hostOf: ignore, onLoaded: ignore, onProblem: ignore });
}

const CONFIG = '# a comment\nname: a\ndataFolder: /données\npeers: "{name}"\npeerSecretFile: /s\nadminTokenFile: /t\n';
const USERS = '# a comment\nuser a on >pässword\nuser b off\n';
const TLS = newTlsFiles({ clients: 'Require' });

describe.each<[string, (text: string) => Buffer | string]>([
  ['UTF-8 with a byte order mark', (text) => `\uFEFF${text}`],
  ['CRLF', (text) => text.replaceAll('\n', '\r\n')],
  ['CR', (text) => text.replaceAll('\n', '\r')],
  ['UTF-16LE', (text) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')],
  ['UTF-16BE', (text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
])('saved with %s,', (form, encode) => {
  test('a configuration has the same settings', () => {
    expect(configFromFile(saved(encode(CONFIG)), new VirtualTime())).toMatchObject({ name: 'a', dataFolder: '/données' });
  });

  test('a users file has the same users and passwords', () => {
    const expected = new UsersWatch(saved(USERS)).status('token');
    expect(expected.loaded).toHaveLength(2);
    expect(new UsersWatch(saved(encode(USERS))).status('token')).toEqual(expected);
  });

  test('a password or token is the same', () => {
    const file = saved(encode('pässword\n'));
    expect(readSecret(file)).toBe('pässword');
    expect(readToken(file)).toBe('pässword');
    expect(passwordFrom(file, undefined)).toBe('pässword');
  });

  test('the files for TLS are accepted, unless OpenSSL cannot read their lines', () => {
    for (const name of TLS_FILE_NAMES) saved(encode(TLS[name]), name);
    const opened = openTls();
    expect(opened.ok ? opened.value.status.modes.clients : opened.reason).toMatch(
      form === 'CR' ? /lines end with CR/ : /^Require$/,
    );
  });
});

test.each([
  ['Latin-1', Buffer.from('pässword', 'latin1'), 'not valid UTF-8'],
  ['UTF-32', Buffer.from('\uFEFF\0p\0w\0', 'utf16le'), 'UTF-32'],
  [
    'UTF-16 with an appended byte',
    Buffer.concat([Buffer.from('\uFEFFpw', 'utf16le'), Buffer.from('\n')]),
    'not valid UTF-8 or UTF-16',
  ],
  ['UTF-16 without a mark', Buffer.from('pw', 'utf16le'), 'without a byte order mark'],
])('a password in %s is rejected with the cause', (_name, bytes, cause) => {
  expect(() => readSecret(saved(bytes))).toThrow(cause);
});

test('a comment in Latin-1 does no harm', () => {
  const comment = Buffer.from('# café\n', 'latin1');
  expect(configFromFile(saved(Buffer.concat([comment, Buffer.from(CONFIG)])), new VirtualTime()).name).toBe('a');
  expect(new UsersWatch(saved(Buffer.concat([comment, Buffer.from(USERS)]))).error).toBeNull();
});

test('the secret of the members may be any bytes, and is the same text as in release 0.4.0', () => {
  expect(readPeerSecret(saved(Buffer.from('\uFEFFab', 'utf16le')))).toBe('\uFFFD\uFFFDa\0b\0');
});

test('S19: an empty modes.yaml is rejected, because its default would accept plain text', () => {
  writeTlsFiles(folder, { ...TLS, 'modes.yaml': '\n' });
  expect(openTls()).toEqual({ ok: false, reason: expect.stringContaining('modes.yaml is empty') });
  rmSync(join(folder, 'modes.yaml'));
  expect(openTls().ok).toBe(true);
});
