/** Imports what real servers wrote and sent (newer-servers/writes.txt). A small server replays it, so that the test needs neither. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { describe, expect, test } from '@jest/globals';
import { RdbParser } from '../../../src/interfaces/redis/rdb/parser.ts';
import { runQuorate } from '../../support/command-line.ts';
import type { Ran } from '../../support/command-line.ts';
import { runAll, startQuorate } from './import-servers.ts';
import type { Server } from './import-servers.ts';

/** The signature, the end, and no checksum. */
const EMPTY_SNAPSHOT = Buffer.concat([Buffer.from('VALKEY080'), Buffer.from([255]), Buffer.alloc(8)]);

const fileOf = (name: string): string => `test/integration/import/newer-servers/${name}`;

async function importLive(commands: Buffer, target: Server, ...options: readonly string[]): Promise<Ran> {
  let hasVersion = false;
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    socket.on('data', (request: Buffer) => {
      const lines = request.toString().split('\r\n');
      hasVersion ||= lines.includes('version');
      if (lines.includes('ACK')) return;
      if (lines.includes('INFO')) socket.write(`+master_repl_offset:${commands.length}\r\n`);
      else if (!lines.includes('PSYNC')) socket.write('+OK\r\n');
      else
        socket.write(Buffer.concat([Buffer.from(`+FULLRESYNC id 0\r\n$${EMPTY_SNAPSHOT.length}\r\n`), EMPTY_SNAPSHOT, commands]));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const source = `redis://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const ran = await runQuorate(['import', source, '--to', target.address, '--once', ...options]);
  server.close();
  // Otherwise, Valkey sends an older format.
  expect(hasVersion).toBe(true);
  return ran;
}

const reportedKeys = ({ out }: Ran): string[] =>
  [...new Set(Array.from(out.matchAll(/^ {2}"(.*?)"/gm), ([, key = '']) => key))].sort();

describe.each([
  { name: 'redis-8.8', unsupported: ['array'], log: '5-1 n 5 6-1 n 6', payments: '3' },
  { name: 'valkey-9.1', unsupported: [], log: '1-1 n 1 2-1 n 2 3-1 n 3 4-1 n 4', payments: '0' },
])('$name', ({ name, unsupported, log, payments }) => {
  const rdb = fileOf(`${name}.rdb`);
  const imports = {
    file: (target: Server, ...options: string[]) => runQuorate(['import', rdb, '--to', target.address, ...options]),
    live: (target: Server, ...options: string[]) => importLive(readFileSync(fileOf(`${name}.resp`)), target, ...options),
  };

  test.each(['file', 'live'] as const)('a %s import copies everything, or reports the key', async (kind) => {
    const target = await startQuorate();
    const ran = await imports[kind](target);
    expect([ran.code, reportedKeys(ran)]).toEqual([unsupported.length, unsupported]);
    expect(reportedKeys(await runQuorate(['import', rdb, '--to', target.address, '--verify-only']))).toEqual(unsupported);
    const reads = [
      'MGET first second third',
      'PEXPIRETIME second',
      'HMGET hash a b used past',
      'XRANGE log - +',
      'XLEN payments',
    ];
    expect(await Promise.all(reads.map(target.run))).toEqual(['3 4 null', '4102444800000', '4 3.5 null null', log, payments]);
  });

  test.each(['file', 'live'] as const)(
    'a %s import keeps the deadlines of fields, and a comparison checks them',
    async (kind) => {
      const target = await startQuorate();
      await imports[kind](target);
      const reads = ['HPEXPIRETIME login FIELDS 2 user role', 'HPEXPIRETIME long-login FIELDS 1 token'];
      expect(await Promise.all(reads.map(target.run))).toEqual(['4102444800000 -1', '4102444800000']);
      await runAll(target, 'HPERSIST login FIELDS 1 user', 'HPEXPIREAT long-login 4102444900000 FIELDS 1 token');
      const compared = await runQuorate(['import', rdb, '--to', target.address, '--verify-only']);
      expect(reportedKeys(compared)).toEqual([...unsupported, 'login', 'long-login']);
    },
  );

  test('its file can arrive byte by byte', () => {
    const parser = new RdbParser();
    for (const byte of readFileSync(rdb)) {
      parser.push(Buffer.of(byte));
      while (parser.next() !== null);
    }
    expect(parser.isAtEnd).toBe(true);
  });

  test('the commands and the folder of an AOF are rejected with advice', async () => {
    const { address } = await startQuorate();
    for (const path of [fileOf(`${name}.resp`), fileOf('')])
      expect(await runQuorate(['import', path, '--to', address])).toMatchObject({
        code: 1,
        err: expect.stringContaining('BGSAVE'),
      });
  });
});
