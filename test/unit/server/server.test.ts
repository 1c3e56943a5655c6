/** Rule S19: unauthenticated clients can neither exhaust a member through its HTTP port nor lock others out. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { get } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterEach, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { OPEN_CONNECTIONS_MAX } from '../../../src/system/connections/open-connections.ts';
import { NodeHttpServer } from '../../../src/server/http-server.ts';
import type { HttpBackend } from '../../../src/server/http-server.ts';

const TOKEN = 'admin-token';
const UNFINISHED = 'GET /readyz HTTP/1.1\r\nHost: a\r\n';

let server: NodeHttpServer | null = null;
let port = 0;
let scrapes = 0;
let endSnapshot = (): void => undefined;
let snapshotTaken = Promise.resolve();

async function listen(requestMs?: number): Promise<void> {
  const took = () => Promise.resolve({ ok: true, body: {} } as const);
  const ended = new Promise<void>((resolve) => (endSnapshot = resolve));
  async function* snapshot(): AsyncGenerator<Uint8Array> {
    yield Buffer.from('first ');
    await ended;
    yield Buffer.from('last');
  }
  const backend: HttpBackend = {
    ...{
      bootstrap: took,
      join: took,
      changeConfiguration: took,
      transferLeadership: took,
      raiseFeatureLevel: took,
      setTimeBack: took,
      check: took,
      giveUp: took,
      podDeleted: took,
      storeDirectory: took,
      moveSlots: took,
      cancelMove: took,
      assignSlots: took,
      site: took,
      siteChunks: took,
      siteChunk: took,
    },
    ...{ chunk: took, keepGarbage: took, freeze: took, awaitVoters: took, setZones: took, restoreChunk: took },
    ...{ recover: took, log: took, restoreState: took, restoreReplay: took, emptyShard: took, restore: took, folder: took },
    status: () => Promise.reject(new Error('nobody asks for it')),
    readiness: () => ({ ready: true, reason: 'leads' }),
    metrics: () => {
      scrapes += 1;
      return Promise.resolve({ contentType: 'text/plain', text: '' });
    },
    adminToken: () => TOKEN,
    saveSnapshot: () => snapshotTaken.then(() => ({ ok: true, bytes: snapshot(), end: () => undefined })),
    stop: () => undefined,
  };
  server = new NodeHttpServer(backend, requestMs);
  port = await server.listen('127.0.0.1', 0);
}

afterEach(() => server?.close());

async function stranger(sent: string): Promise<Socket> {
  const socket = connect(port, '127.0.0.1');
  socket.on('error', () => undefined).resume();
  await once(socket, 'connect');
  socket.write(sent);
  return socket;
}

test('S19: above the limit, the oldest connection is closed; probes get replies, and a snapshot continues', async () => {
  await listen();
  const headers = { authorization: `Bearer ${TOKEN}` };
  const snapshot = await fetch(`http://127.0.0.1:${port}${ADMIN_PATHS.snapshot}`, { headers });
  const sockets: Socket[] = [];
  let closed = 0;
  for (let count = 0; count < 2 * OPEN_CONNECTIONS_MAX; count += 1) {
    const socket = await stranger(UNFINISHED);
    socket.on('close', () => (closed += 1));
    sockets.push(socket);
  }
  const probe = await fetch(`http://127.0.0.1:${port}/readyz`, { headers: { connection: 'close' } });
  expect(await probe.text()).toBe('leads\n');
  expect(closed).toBeGreaterThanOrEqual(OPEN_CONNECTIONS_MAX);
  expect(sockets[0]?.closed).toBe(true);
  expect(sockets.at(-1)?.closed).toBe(false);
  endSnapshot();
  expect(await snapshot.text()).toBe('first last');
});

test.each([
  ['nothing', ''],
  ['unfinished headers', UNFINISHED],
  [
    'an unfinished body',
    `POST ${ADMIN_PATHS.join} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${TOKEN}\r\nContent-Length: 9\r\n\r\n{`,
  ],
])('S19: a connection that sent %s is closed', async (_what, sent) => {
  await listen(200);
  const socket = await stranger(sent);
  await once(socket, 'close');
  expect(socket.destroyed).toBe(true);
});

test.each([
  ['', 'Host: a\r\n'],
  [' without a host', ''],
  [' with an unknown expectation', 'Expect: a\r\n'],
])('S19: a connection that pipelines requests%s is closed, and most are not even parsed', async (_which, header) => {
  await listen();
  scrapes = 0;
  let parsed = 0;
  const count = (): void => void (parsed += 1);
  subscribe('http.server.request.start', count);
  const socket = await stranger(`GET /metrics HTTP/1.1\r\n${header}\r\n`.repeat(1000));
  await once(socket, 'close');
  unsubscribe('http.server.request.start', count);
  expect(scrapes).toBeLessThanOrEqual(1);
  expect(parsed).toBeLessThan(100);
});

test('a connection can be reused after each response', async () => {
  await listen();
  const socket = await stranger('');
  for (let count = 0; count < 3; count += 1) {
    socket.write('GET /readyz HTTP/1.1\r\nHost: a\r\n\r\n');
    const [response] = (await once(socket, 'data')) as [Buffer];
    expect(String(response)).toMatch(/leads\n$/);
  }
});

test('a response may take longer than the request', async () => {
  await listen(200);
  const headers = { authorization: `Bearer ${TOKEN}` };
  const snapshot = await fetch(`http://127.0.0.1:${port}${ADMIN_PATHS.snapshot}`, { headers });
  setTimeout(endSnapshot, 600);
  expect(await snapshot.text()).toBe('first last');
});

test('while the member prepares a backup, the client gets a sign of life', async () => {
  await listen(50);
  let taken = (): void => undefined;
  snapshotTaken = new Promise((resolve) => (taken = resolve));
  const request = get({ port, path: ADMIN_PATHS.snapshot, headers: { authorization: `Bearer ${TOKEN}` } });
  const response = once(request, 'response') as Promise<[IncomingMessage]>;
  const [sign] = (await once(request, 'information')) as [{ readonly statusCode: number }];
  expect(sign.statusCode).toBe(102);
  taken();
  endSnapshot();
  expect(await text((await response)[0])).toBe('first last');
});
