/** Rule S17: the budget counts a few KiB for an idle connection, so it must not keep what it has received. */
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { parseTlsFiles } from '../../../src/system/tls/files.ts';
import { TlsGate } from '../../../src/system/tls/gate.ts';
import { prepareCommand } from '../../../src/interfaces/redis/command-table.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { processHeap } from '../../../src/system/garbage.ts';
import { LoadClient } from '../../support/soak/load-client.ts';
import type { Words } from '../../support/soak/load-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';
import { declaredUsers } from '../../support/users.ts';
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
  local = await startClientServer({ tlsGate, passwords: () => ['secret'] });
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

function uncountedBytes(): number {
  processHeap().collect('major');
  return process.memoryUsage().arrayBuffers - local.server.registry.memory.bytesOf('requests');
}

/** As other work would. A short copy keeps the whole buffer that Node's pool had at the time. */
function useUpPool(): void {
  for (let bytes = 0; bytes <= Buffer.poolSize; bytes += KIB) Buffer.allocUnsafe(KIB);
}

async function expectLittleKept(use: (client: LoadClient) => Promise<unknown>): Promise<void> {
  await use(connect());
  const beforeBytes = uncountedBytes();
  for (let count = 0; count < CONNECTIONS; count += 1) {
    await use(connect());
    useUpPool();
  }
  expect(local.server.count).toBe(CONNECTIONS + 1);
  expect((uncountedBytes() - beforeBytes) / CONNECTIONS).toBeLessThan(10 * KIB);
}

test.each<[string, Words[]]>([
  ['a long write', [['SET', 'key', LONG]]],
  ['a long command of the server', [['ECHO', LONG]]],
  ['a long command that was rejected', [['GET', LONG, LONG]]],
  ['a short command behind a write', [WRITE, ['PING']]],
  ['the input around WATCH', [WRITE, ['WATCH', 'key']]],
  ['the input around queued commands', [WRITE, ['MULTI'], ['SELECT', 0], ['SET', 'key', 'value']]],
  ['a transaction', [['MULTI'], ['SET', 'key', LONG], ['EXEC']]],
  [
    'a blocking command that has ended',
    [
      ['RPUSH', LONG, 'job'],
      ['BLPOP', LONG, 0],
    ],
  ],
])('S17: an idle connection keeps nothing of %s', (_, commands) => expectLittleKept((client) => client.run(commands)));

test.each<[string, Words[]]>([
  ['alone', []],
  ['with a command behind it', [['PING']]],
])('S17: a blocked command %s keeps no uncounted input', (_, later) =>
  expectLittleKept(async (client) => {
    client.send([WRITE, ['BLPOP', 'never', 0], ...later]);
    const blocked = (): number => local.server.registry.all().filter(({ isBlocked }) => isBlocked).length;
    await eventually('the client is blocked', () => blocked() === clients.length);
  }),
);

test("S17: the ID of a blocking XREAD doesn't keep Node's pool", () => {
  const words = 'XREAD BLOCK 0 STREAMS events 5-1'.split(' ').map((word) => Buffer.from(word));
  const before = uncountedBytes();
  const actions = Array.from({ length: CONNECTIONS }, () => {
    useUpPool();
    const command = prepareCommand(words, 2, 0);
    return command.type === 'command' ? command.action : null;
  });
  expect((uncountedBytes() - before) / CONNECTIONS).toBeLessThan(10 * KIB);
  expect(new Set(actions.map((action) => action?.type))).toEqual(new Set(['read']));
});

test('S17: a named user keeps nothing of its last command', async () => {
  local.server.registry.setUsers(declaredUsers('app on >other ~* +@all'));
  await expectLittleKept((client) =>
    client.run([
      ['AUTH', 'app', 'other'],
      ['ECHO', LONG],
    ]),
  );
  expect(local.server.registry.all().map(({ user }) => user?.name)).toEqual(clients.map(() => 'app'));
});

test('S17: a command is counted while CLIENT PAUSE holds it, and not kept afterwards', () =>
  expectLittleKept(async (client) => {
    const { pause, memory } = local.server.registry;
    pause.begin('write', 60_000);
    const answered = client.run([['SET', 'key', LONG]]);
    await eventually('it is counted', () => memory.bytesOf('reserved') === 0 && memory.bytesOf('requests') > LONG.length);
    pause.end();
    await answered;
  }));

test('S17: names and tracked prefixes count as long as their connection lasts', async () => {
  const { memory } = local.server.registry;
  const client = connect();
  await client.run([['PING']]);
  const beforeBytes = memory.bytesOf('connections');
  await client.run([
    ['CLIENT', 'SETNAME', 'n'.repeat(50_000)],
    ['CLIENT', 'TRACKING', 'ON', 'BCAST', 'PREFIX', 'p'.repeat(1000)],
  ]);
  expect(memory.bytesOf('connections') - beforeBytes).toBe(51_000);
  client.socket.destroy();
  await eventually('nothing is counted', () => memory.bytesOf('connections') === 0);
});
