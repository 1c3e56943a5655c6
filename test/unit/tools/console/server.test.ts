/** The console's server against hostile requests and replies. */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { CONSOLE_LIMITS } from '../../../../src/tools/console/limits.ts';
import { withinLimits } from '../../../../src/tools/console/member-data.ts';
import { shownName, shownText } from '../../../../src/tools/console/shown-text.ts';
import { ConsoleServer } from '../../../../src/tools/console/server.ts';
import { TokenSignIn } from '../../../../src/tools/console/sign-in.ts';
import { KubeConfig } from '../../../../src/system/kubernetes/kube-config.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { issueAuthority } from '../../../../src/system/tls/issue.ts';
import { eventually } from '../../../support/system.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

let server: ConsoleServer;
let port: number;
const tokens: string[] = [];
const held: ServerResponse[] = [];

/** An API server on which each token is the name of its user, and chooses how it responds. */
const apiServer = createServer(({ headers, method, url }, response) => {
  const username = headers.authorization?.replace('Bearer ', '') ?? '';
  tokens.push(username);
  const padding = url?.includes(username) ? ' '.repeat(CONSOLE_LIMITS.answerBytesMax) : '';
  if (username === 'stranger' || (username === 'greedy' && method === 'GET')) held.push(response);
  else
    response.end(JSON.stringify({ status: { userInfo: { username } }, items: [], metadata: { resourceVersion: '1' } }) + padding);
});

async function get(path: string, given: Record<string, string | undefined> = {}, method = 'GET') {
  const all: typeof given = { authorization: 'Bearer ada', 'x-quorate-console': '1', ...given };
  const headers = Object.fromEntries(Object.entries(all).filter(([, value]) => value !== undefined));
  const sent = request({ host: '127.0.0.1', port, path, method, headers, agent: false }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

beforeAll(async () => {
  await once(apiServer.listen(0, '127.0.0.1'), 'listening');
  const config = new KubeConfig();
  const url = `http://127.0.0.1:${(apiServer.address() as AddressInfo).port}`;
  config.loadFromClusterAndUser({ name: 'test', server: url, skipTLSVerify: true }, { name: 'operator', token: 'operator' });
  server = new ConsoleServer({ signIn: new TokenSignIn(config, systemClock), hosts: ['quorate.example.com'] });
  port = await server.listen(0);
});

beforeEach(() => void tokens.splice(0));

afterAll(async () => {
  await server.close();
  apiServer.close().closeAllConnections();
});

test("the API server only receives the user's token, and the response may not be cached or framed", async () => {
  const { status, headers } = await get('/api/clusters', { host: 'quorate.example.com:443' });
  expect([status, headers['cache-control'], new Set(tokens)]).toEqual([200, 'no-store', new Set(['ada'])]);
  expect(headers['content-security-policy']).toMatch(/script-src 'self';.*frame-ancestors 'none'/);
});

test.each([
  ['without a token', { authorization: undefined }, 'GET', 401],
  ['for a rebound name', { host: 'localhost.evil.example' }, 'GET', 421],
  ['from a link or a form', { 'x-quorate-console': undefined }, 'GET', 403],
  ['from another port', { 'sec-fetch-site': 'same-site' }, 'GET', 403],
  ['for CORS', {}, 'OPTIONS', 405],
])('a request %s is rejected before it reaches the API server', async (_, headers, method, status) => {
  expect([(await get('/api/clusters', headers, method)).status, tokens]).toEqual([status, []]);
});

test.each(['namespace=..&cluster=a', 'namespace=a&cluster=a/b', 'namespace=a', 'namespace=a&cluster=a&database=254'])(
  'the parameters %s are rejected',
  async (search) => {
    expect((await get(`/api/keys?${search}`)).status).toBe(400);
  },
);

test.each([
  ['stranger', CONSOLE_LIMITS.signInsMax],
  ['greedy', CONSOLE_LIMITS.queriesPerUserMax],
])('%s gets %i requests at once, and does not lock out others', async (user, limit) => {
  await get('/api/session');
  await get('/api/session', { authorization: 'Bearer greedy' });
  const ask = () => get('/api/clusters', { authorization: `Bearer ${user}` });
  const waiting = Array.from({ length: limit }, ask);
  await eventually('all are waiting', () => held.length === limit);
  expect([(await ask()).status, (await get('/api/clusters')).status]).toEqual([429, 200]);
  for (const response of held.splice(0)) response.writeHead(401).end();
  expect((await Promise.all(waiting)).map(({ status }) => status)).toEqual(waiting.map(() => 401));
});

test.each(['selfsubjectreviews', 'storageclusters'])('a huge response for %s fails the query', async (resource) => {
  const answer = await get('/api/clusters', { authorization: `Bearer ${resource}` });
  expect(answer).toMatchObject({ status: 502, body: expect.stringContaining('max size') });
});

test('a member that sends too much, or nothing, is disconnected', async () => {
  const time = new VirtualTime();
  const streams = [0, 1].map(() => new Duplex({ read: () => undefined, write: (_chunk, _encoding, done) => done() }));
  const [huge, silent] = streams.map((stream) => withinLimits(stream, time, (ask) => ask('PING')).catch(String));
  streams[0]!.push(`$500000000\r\n${'x'.repeat(CONSOLE_LIMITS.answerBytesMax)}`);
  expect(await huge).toContain('exceed 8Mi');
  await time.advance(CONSOLE_LIMITS.memberMs);
  expect(await silent).toContain('timed out');
});

test('names that are binary, invisible or long are shown unambiguously', () => {
  const names = ['größe', '', 'a b', '\u202eabc', 'k'.repeat(300)].map((name) => Buffer.from(name));
  expect([...names, Buffer.from([0xff])].map(shownText)).toEqual([
    'größe',
    '""',
    '"a b"',
    '"\\xe2\\x80\\xaeabc"',
    `${'k'.repeat(256)}… (44 more bytes)`,
    '"\\xff"',
  ]);
});

test.each([
  ['café crème', 'café crème', '"café crème"'],
  ['東京 タワー', '東京 タワー', '"東京 タワー"'],
  ['é  é ', '"é  é "', '"é  é "'],
  ['é\n"', '"é\\n\\""', '"é\\n\\""'],
  ['\uFEFFé', '"\\xef\\xbb\\xbfé"', '"\\xef\\xbb\\xbfé"'],
  ['東'.repeat(100), `${'東'.repeat(85)}… (45 more bytes)`, `${'東'.repeat(85)}… (45 more bytes)`],
])('the letters of %j stay readable', (text, name, word) => {
  expect([shownName(Buffer.from(text)), shownText(Buffer.from(text))]).toEqual([name, word]);
});

test('S19: with TLS, a client that pipelines requests is disconnected after the first', async () => {
  const { certificate, key } = issueAuthority(0);
  let started = 0;
  const secure = new ConsoleServer({
    signIn: { mode: 'shared', as: async () => (started += 1) },
    tls: { cert: certificate, key },
  });
  const socket = connect({ host: '127.0.0.1', port: await secure.listen(0), rejectUnauthorized: false });
  socket.end(
    'GET /api/session HTTP/1.1\r\nHost: localhost\r\nX-Quorate-Console: 1\r\nAuthorization: Bearer a\r\n\r\n'.repeat(100),
  );
  await new Promise((resolve) => socket.resume().on('error', resolve).on('close', resolve));
  await secure.close();
  expect(started).toBe(1);
});
