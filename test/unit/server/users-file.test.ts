import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parseRules } from '../../../src/api/users/rules.ts';
import { parseUsersFile } from '../../../src/api/users/users-file.ts';
import { UsersWatch } from '../../../src/server/users-watch.ts';

test.each([
  ['app on >hunter2', 'expected `user NAME'],
  ['user a on hunter2', 'invalid rule at position 1'],
  ['user a #hunter2', '64 lower-case'],
  ['user a +gte', "'+gte': unknown command"],
  ['user a +config|gte', 'unknown command'],
  ['user a -select|1', 'unknown command'],
  ['user a -@danger', 'unknown category'],
  ['user a %~a', "'%~a'"],
  ['user a ~* ~a', 'no effect'],
  ['user a db=1,2', "'db=1,2': users cannot be limited to databases"],
  ['user a resetpass', "'resetpass'"],
  ['user a on > ~* +@all', 'the password after > is empty'],
  ['# caf\uFFFD\nuser a on >hunter2\uFFFD', 'line 2: the text is not valid UTF-8'],
  ['user a (+get', 'closing'],
  ['user a\nuser a', 'line 2: user a is declared twice'],
  ['user default off ~* &* +@all', 'default user'],
  ['user default on >hunter2 ~a +get', 'default user'],
  ['user default on nopass ~* &* +@all', 'default user'],
])('S19: %j is rejected without showing a password', (text, reason) => {
  const parsed = parseUsersFile(text);
  expect(parsed).toEqual({ ok: false, reason: expect.stringContaining(reason) });
  expect(JSON.stringify(parsed)).not.toContain('hunter2');
});

test.each([
  ['user a on sanitize-payload >p ~a resetchannels alldbs +get', '~a resetchannels +get'],
  ['user a on >p ALLDBS (~b alldbs -@all +get) (alldbs +set) (+del alldbs)', '(~b -@all +get) ( +set) (+del )'],
  ['user a on >p ~(alldbs) +get\r\n', '~(alldbs) +get'],
])('%j, from Valkey or an editor on Windows, has rules that release 0.3.0 can read', (file, text) => {
  const rules = parseRules(text);
  expect(parseUsersFile(file)).toMatchObject({ value: [{ name: 'a', rules: rules.ok && { ...rules.value, text } }] });
});

test('a member loads a changed file, and keeps its users while the file is invalid or missing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-users-'));
  const file = join(folder, 'users.acl');
  writeFileSync(file, '# a comment\nuser a on >p\n');
  const watch = new UsersWatch(file);
  const applied: string[] = [];
  let check = (): void => undefined;
  const schedule = (_ms: number, next: () => void) => {
    check = next;
    return () => undefined;
  };
  const log = { info: () => undefined, error: () => undefined };
  watch.start({ schedule, wallMs: () => 0, monotonicMs: () => 0 }, log, (users) => applied.push(users[0]!.name));
  writeFileSync(file, 'user b on >p +gte');
  check();
  expect(watch.status('token')).toMatchObject({ loaded: [{ name: 'a' }], error: expect.stringContaining('+gte') });
  writeFileSync(file, 'user b on >p +get');
  check();
  expect(watch.error).toBeNull();
  expect(watch.status('token')).not.toEqual(watch.status('another token'));
  rmSync(folder, { recursive: true });
  check();
  expect(watch.error).toContain('cannot be read');
  expect(applied).toEqual(['a', 'b']);
});

test.each([
  ['on ~* +get', 'leave out "on"'],
  ['~* >hunter2', 'passwordSecretRef'],
  ['nopass ~*', 'passwordSecretRef'],
])('the rules %j, copied from an ACL file into the spec, are rejected with the fix', (rules, fix) => {
  expect(parseRules(rules)).toEqual({ ok: false, reason: expect.stringContaining(fix) });
  expect(JSON.stringify(parseRules(rules))).not.toContain('hunter2');
});
