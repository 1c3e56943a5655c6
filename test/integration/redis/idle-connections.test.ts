/** Rule S17: the budget counts a few KiB for an idle connection, so it must not keep what it has received. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { parseTlsFiles } from '../../../src/net/tls/files.ts';
import { TlsGate } from '../../../src/net/tls/gate.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { processMemory } from '../../../src/system/memory-guard.ts';
import { LoadClient } from '../../support/soak/load-client.ts';
import type { Words } from '../../support/soak/load-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';
import { startClientServer } from './local-client-server.ts';
import type { LocalClientServer } from './local-client-server.ts';

const CONNECTIONS = 100;
const KIB = 1024;
const LONG = Buffer.alloc(200 * KIB, 'x');
/** It arrives in one piece with the next command. */
const WRITE: Words = ['SET', 'key', LONG.subarray(0, 50 * KIB)];

let local: LocalClientServer;
let clients: LoadClient[];

beforeEach(async () => {
  const tlsGate = new TlsGate({ clock: systemClock, waitingMax: CONNECTIONS, isMutual: false, refusal: '' });
  const settings = parseTlsFiles(newTlsFiles());
  if (!settings.ok) throw new Error(settings.reason);
  tlsGate.configure(settings.value, { acceptsTls: true, acceptsPlainText: true });
  local = await startClientServer({ tlsGate, passwords: () => ['secret'], featureLevel: 2 });
  local.server.registry.slowLog.resize(0);
  clients = [];
});

afterEach(async () => {
  for (const { socket } of clients) socket.resetAndDestroy();
  await eventually('all connections are closed', () => local.server.count === 0);
  await local.stop();
});

function connect(): LoadClient {
  const client = new LoadClient({ host: '127.0.0.1', port: local.port }, 'secret', () => undefined);
  clients.push(client);
  return client;
}

function bufferBytes(): number {
  processMemory().collect('major');
  return process.memoryUsage().arrayBuffers;
}

async function expectLittleKept(use: (client: LoadClient) => Promise<unknown>): Promise<void> {
  await use(connect());
  const beforeBytes = bufferBytes();
  for (let count = 0; count < CONNECTIONS; count += 1) await use(connect());
  expect(local.server.count).toBe(CONNECTIONS + 1);
  expect((bufferBytes() - beforeBytes) / CONNECTIONS).toBeLessThan(10 * KIB);
}

test.each<[string, Words[]]>([
  ['a long write', [['SET', 'key', LONG]]],
  ['a long command of the server', [['ECHO', LONG]]],
  ['a long command that was rejected', [['GET', LONG, LONG]]],
  ['a short command behind a write', [WRITE, ['PING']]],
  ['a transaction', [['MULTI'], ['SET', 'key', LONG], ['EXEC']]],
  [
    'a blocking command that has ended',
    [
      ['RPUSH', LONG, 'job'],
      ['BLPOP', LONG, 0],
    ],
  ],
])('S17: an idle connection keeps nothing of %s', (_, commands) => expectLittleKept((client) => client.run(commands)));

test('S17: a blocked command keeps nothing of the write that arrived with it', () =>
  expectLittleKept(async (client) => {
    client.send([WRITE, ['BLPOP', 'never', 0]]);
    const blocked = (): number => local.server.registry.all().filter(({ isBlocked }) => isBlocked).length;
    await eventually('the client is blocked', () => blocked() === clients.length);
  }));
