/** FUNCTION DUMP and FUNCTION RESTORE. */
import { expect, test } from '@jest/globals';
import { SCRIPT_LIMITS } from '../../../../src/storage/keyspace/budgets/old-limits.ts';
import { Crc64 } from '../../../../src/interfaces/redis/rdb/crc64.ts';
import { dumpLibraries, librariesOfDump } from '../../../../src/interfaces/redis/rdb/functions.ts';
import { Driver } from '../../storage/keyspace/driver.ts';

function withLibraries(...libraries: readonly (readonly [library: string, name: string, result: string])[]): Driver {
  const driver = new Driver();
  for (const [library, name, result] of libraries)
    driver.run(
      'FUNCTION',
      'LOAD',
      `#!lua name=${library}\nredis.register_function('${name}', function() return '${result}' end)`,
    );
  return driver;
}

const dumpOf = (driver: Driver): Buffer => Buffer.from(String(driver.line('FUNCTION DUMP')), 'latin1');
const results = (driver: Driver): unknown => ['f', 'g', 'h'].map((name) => driver.line(`FCALL ${name} 0`));
const MISSING = '-ERR Function not found';
const dump = dumpOf(withLibraries(['first', 'f', 'new'], ['second', 'g', 'new']));

test.each([
  ['APPEND', ['other', 'h'], '+OK', ['new', 'new', 'old']],
  ['APPEND', ['second', 'h'], '-ERR Library second already exists', [MISSING, MISSING, 'old']],
  ['REPLACE', ['second', 'h'], '+OK', ['new', 'new', MISSING]],
  ['REPLACE', ['second', 'f'], '+OK', ['new', 'new', MISSING]],
  ['REPLACE', ['other', 'g'], '-ERR Function g already exists', [MISSING, 'old', MISSING]],
  ['FLUSH', ['other', 'h'], '+OK', ['new', 'new', MISSING]],
] as const)('RESTORE %s beside the library and function %j restores all or nothing', (policy, [library, name], reply, after) => {
  const driver = withLibraries([library, name, 'old']);
  expect(driver.run('FUNCTION', 'RESTORE', dump, policy)).toBe(reply);
  expect(results(driver)).toEqual(after);
});

test('a damaged payload changes nothing, even if its checksum is right', () => {
  const driver = withLibraries(['other', 'h', 'old']);
  for (let at = 0; at < dump.length - 10; at += 1) {
    const cutOff = Buffer.concat([dump.subarray(0, at), Buffer.from([0xf5, 0xc3]), dump.subarray(-10, -8)]);
    const checksum = new Crc64();
    checksum.update(cutOff);
    expect(driver.run('FUNCTION', 'RESTORE', Buffer.concat([cutOff, checksum.digest()]), 'FLUSH')).toMatch(/^-ERR/);
    expect(driver.run('FUNCTION', 'RESTORE', dump.subarray(0, at), 'FLUSH')).toMatch(/^-ERR DUMP payload/);
  }
  expect(results(driver)).toEqual([MISSING, MISSING, 'old']);
});

test('the libraries of one RESTORE share the steps of one script, so that it cannot stall all members', () => {
  const library = (name: string): Buffer =>
    Buffer.from(
      `#!lua name=${name}\nfor i = 1, ${SCRIPT_LIMITS.stepsMax / 8} do end\nredis.register_function('${name}', function() end)`,
    );
  const names = Array.from({ length: 16 }, (_, at) => `f${at}`);
  const driver = new Driver();
  expect(driver.run('FUNCTION', 'RESTORE', dumpLibraries(names.map(library)))).toMatch(/^-ERR .*steps/);
  expect(driver.run('FUNCTION', 'RESTORE', dumpLibraries([library('f')]))).toBe('+OK');
});

test('S17: LOAD and RESTORE fail while the memory is full', () => {
  const driver = withLibraries();
  driver.line('SET key value');
  driver.dataBytesMax = driver.state.dataBytes;
  expect(driver.run('FUNCTION', 'RESTORE', dump)).toMatch(/^-OOM/);
  expect(driver.run('FUNCTION', 'LOAD', "#!lua name=l\nredis.register_function('f', function() end)")).toMatch(/^-OOM/);
});

test('reading a payload stops after the largest number of libraries', () => {
  const payload = dumpLibraries(new Array<Buffer>(100_000).fill(Buffer.alloc(0)));
  expect(librariesOfDump(payload, 1000, 256)).toHaveLength(257);
  expect(new Driver().run('FUNCTION', 'RESTORE', payload)).toMatch(/^-ERR the payload has more than 256 libraries/);
});

test('S17: descriptions that a library computes count towards the limit for scripts', () => {
  const library = (name: string): string =>
    `#!lua name=${name}\nlocal text = 'x' for i = 1, 22 do text = text .. text end\n` +
    `redis.register_function{function_name='${name}', callback=function() end, description=text}`;
  const names = ['a', 'b', 'c', 'd'];
  const driver = new Driver();
  expect(driver.run('FUNCTION', 'RESTORE', dumpLibraries(names.map((name) => Buffer.from(library(name)))))).toMatch(
    /^-ERR no room/,
  );
  expect(names.map((name) => driver.run('FUNCTION', 'LOAD', library(name)))).toEqual([
    'a',
    'b',
    'c',
    expect.stringMatching(/^-ERR no room/),
  ]);
  driver.line('FUNCTION DELETE a');
  expect(driver.run('FUNCTION', 'LOAD', library('d'))).toBe('d');
});
