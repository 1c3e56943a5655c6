/** `quorate import` with small handwritten files, so that the tests need no Redis. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { runQuorate } from '../../support/command-line.ts';
import { startQuorate } from './import-servers.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-import-'));
const file = join(folder, 'dump');
afterAll(() => rmSync(folder, { recursive: true }));

const COMMAND = '*2\r\n$3\r\nDEL\r\n$1\r\na\r\n';

/** Has the key `a`, and no checksum. */
function snapshot({ fact = 'aof-base', value = '0', rest = '' } = {}): Buffer {
  const facts = `\xfa${String.fromCharCode(fact.length)}${fact}\x01${value}`;
  return Buffer.from(`REDIS0009${facts}\xfe\0\0\x01a\x01b\xff${'\0'.repeat(8)}${rest}`, 'latin1');
}

test.each(['--verify', '--verify-only'])('with %s, commands after the snapshot fail before any write', async (option) => {
  const target = await startQuorate();
  writeFileSync(file, snapshot({ rest: COMMAND }));
  const { code, err } = await runQuorate(['import', file, '--to', target.address, option]);
  expect([code, err, await target.run('DBSIZE')]).toEqual([1, expect.stringContaining('AOF'), '0']);
});

test.each([
  ['commands', 1, COMMAND],
  ['the end marker of redis-cli --rdb -', 0, 'a1'.repeat(20)],
])('a pipe with %s after the snapshot gives exit code %i', async (_name, code, rest) => {
  const target = await startQuorate();
  const pipe = join(folder, `pipe-${code}`);
  execFileSync('mkfifo', [pipe]);
  const [ran] = await Promise.all([runQuorate(['import', pipe, '--to', target.address]), writeFile(pipe, snapshot({ rest }))]);
  expect(ran).toMatchObject({ code });
});

test.each([
  ['aof-base', '1', true],
  ['aof-preamble', '1', true],
  ['aof-base', '0', false],
])('a file with %s %s gets a warning: %s', async (fact, value, warns) => {
  const target = await startQuorate();
  writeFileSync(file, snapshot({ fact, value }));
  const { code, err } = await runQuorate(['import', file, '--to', target.address]);
  expect([code, err.includes('AOF')]).toEqual([0, warns]);
});

test('--verify counts the selected keys that are not in the file', async () => {
  const target = await startQuorate();
  for (const command of ['MSET a 1 a2 1 other 1', 'SELECT 3', 'SET a 1']) await target.run(command);
  writeFileSync(file, snapshot());
  const { out } = await runQuorate([
    'import',
    file,
    '--to',
    target.address,
    '--replace',
    '--verify',
    '--allow-other-keys',
    '--json',
    '--key',
    'a*',
  ]);
  expect(JSON.parse(out)).toMatchObject({ onlyInTarget: 2, problems: 0 });
});

/** Imports through a proxy, which passes the first request that contains `word` to `intercept` instead of the target. */
async function importThrough(
  address: string,
  word: string,
  intercept: (request: Buffer, client: Socket, target: Socket) => void,
  ...options: string[]
) {
  let isDone = false;
  const proxy = createServer((client) => {
    const target = connect(Number(address.split(':').at(-1)), '127.0.0.1');
    for (const socket of [client, target]) socket.unref().on('error', () => undefined);
    target.on('data', (reply) => client.write(reply));
    client.on('data', (request: Buffer) => {
      const isFirst = !isDone && request.includes(word);
      isDone ||= isFirst;
      if (isFirst) intercept(request, client, target);
      else target.write(request);
    });
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  writeFileSync(file, snapshot());
  const to = address.replace(/\d+$/, String((proxy.address() as AddressInfo).port));
  return runQuorate(['import', file, '--to', to, '--skip-existing', ...options]).finally(() => proxy.close());
}

test.each([
  ['LOADING', 0],
  ['NOPERM', 1],
])('--skip-existing keeps a key if EXISTS fails with %s', async (error, expected) => {
  const target = await startQuorate();
  await target.run('SET a newer');
  const { code } = await importThrough(target.address, 'EXISTS', (_, client) => client.write(`-${error} no\r\n`));
  expect([code, await target.run('STRLEN a')]).toEqual([expected, '5']);
});

test('a transaction that arrives after it was repeated has no effect', async () => {
  const target = await startQuorate();
  const late: (() => Promise<unknown>)[] = [];
  const { code } = await importThrough(target.address, 'EXEC', (request, client, socket) => {
    client.destroy();
    late.push(() => once(socket.end(request), 'close'));
  });
  await target.run('DEL a');
  await late[0]?.();
  expect([code, late.length, await target.run('EXISTS a')]).toEqual([0, 1, '0']);
});

test('--skip-existing does not ask for keys that are not selected', async () => {
  const target = await startQuorate();
  const { code } = await importThrough(target.address, 'EXISTS', (_, client) => client.write('-NOPERM no\r\n'), '--key', 'b*');
  expect(code).toBe(0);
});

test.each([['--replace', '--verify'], ['--verify-only']])(
  '%s fails if the target has keys that the file lacks',
  async (...options) => {
    const target = await startQuorate();
    writeFileSync(file, snapshot());
    await runQuorate(['import', file, '--to', target.address]);
    const verify = () => runQuorate(['import', file, '--to', target.address, ...options]);
    expect(await verify()).toMatchObject({ code: 0 });
    await target.run('SET deleted-since 1');
    expect(await verify()).toMatchObject({ code: 1, out: expect.stringContaining('--allow-other-keys') });
  },
);
