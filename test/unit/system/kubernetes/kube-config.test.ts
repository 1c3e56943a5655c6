/** What kubectl reads in a kubeconfig reaches the API server from our client too. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { ApiServer } from '../../../../src/tools/inspect/api-server.ts';
import { userKubeConfig } from '../../../../src/tools/inspect/user-config.ts';
import { kubeConfigCredentials } from '../../../../src/system/kubernetes/credentials.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { startProxy } from '../../../support/proxy.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

let folder: string;
let server: Server;
let port: number;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-kubeconfig-'));
  server = createServer((call, response) => response.end(JSON.stringify(call.headersDistinct)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ({ port } = server.address() as AddressInfo);
});
afterEach(() => {
  server.close().closeAllConnections();
  rmSync(folder, { recursive: true });
});

function configOf(user: object, cluster: object = {}, env: object = {}) {
  const file = join(folder, 'config');
  const clusters = [{ name: 'a', cluster: { server: `http://127.0.0.1:${port}`, ...cluster } }];
  const contexts = [{ name: 'a', context: { cluster: 'a', user: 'a' } }];
  writeFileSync(file, JSON.stringify({ clusters, users: [{ name: 'a', user }], contexts, 'current-context': 'a' }));
  return userKubeConfig({ file }, { PATH: process.env['PATH'], ...env });
}

/** The headers that the server has received. */
async function headersWith(...settings: Parameters<typeof configOf>): Promise<unknown> {
  const api = new ApiServer(await configOf(...settings), systemClock);
  const answer = await api.ask({ method: 'GET', path: '/version', deadlineMs: 60_000 });
  await api.close();
  return answer.ok ? answer.value.body : answer.reason;
}

function plugin(script: string, more: object = {}): object {
  writeFileSync(join(folder, 'login'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  return { exec: { apiVersion: 'client.authentication.k8s.io/v1', command: './login', interactiveMode: 'Never', ...more } };
}

test('tokenFile is relative to the kubeconfig, and may end with a newline', async () => {
  writeFileSync(join(folder, 'token'), 'from-file\n');
  expect(await headersWith({ tokenFile: 'token' })).toMatchObject({ authorization: ['Bearer from-file'] });
});

test('every group and extra of an impersonated user is a header of its own, also for a WebSocket', async () => {
  const user = { token: 't', as: 'jane', 'as-uid': '7', 'as-groups': ['one', 'two'], 'as-user-extra': { 'a/b': ['c'] } };
  const expected = { 'impersonate-user': ['jane'], 'impersonate-uid': ['7'], 'impersonate-group': ['one', 'two'] };
  expect(await headersWith(user)).toMatchObject({ ...expected, 'impersonate-extra-a%2fb': ['c'] });
  const api = new ApiServer(await configOf(user), systemClock);
  const socket = await api.webSocket('/portforward', {}, 'v4', new AbortController().signal);
  const [call] = (await once(server, 'upgrade')) as [IncomingMessage];
  expect(call.headersDistinct).toMatchObject({ ...expected, 'sec-websocket-protocol': ['v4'], authorization: ['Bearer t'] });
  call.socket.destroy();
  await new Promise((resolve) => socket.addEventListener('close', resolve));
  await api.close();
});

test('a credential plugin gets its arguments, its environment and the cluster', async () => {
  const script = `echo "$KUBERNETES_EXEC_INFO" > ${folder}/info; echo '{"status":{"token":"'$1$OWN$INHERITED'"}}'`;
  const user = plugin(script, { args: ['a'], env: [{ name: 'OWN', value: 'b' }], provideClusterInfo: true });
  const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: { audience: 'shop' } }];
  expect(await headersWith(user, { extensions }, { INHERITED: 'c' })).toMatchObject({ authorization: ['Bearer abc'] });
  expect(JSON.parse(readFileSync(join(folder, 'info'), 'utf8'))).toMatchObject({
    kind: 'ExecCredential',
    spec: { interactive: false, cluster: { server: `http://127.0.0.1:${port}`, config: { audience: 'shop' } } },
  });
});

test('a credential plugin runs again only when its answer has expired or was rejected', async () => {
  const clock = new VirtualTime();
  const expiry = '2999-01-01T00:00:00Z';
  const script = `echo >> ${folder}/runs; echo '{"status":{"token":"'$(wc -l < ${folder}/runs)'","expirationTimestamp":"${expiry}"}}'`;
  const config = await configOf(plugin(script));
  const source = kubeConfigCredentials(config, clock);
  await source.read();
  await clock.advance(60_000);
  expect((await source.read()).headers['Authorization']).toBe('Bearer 1');
  source.forget();
  expect((await source.read()).headers['Authorization']).toBe('Bearer 2');
  const later = kubeConfigCredentials(config, { ...systemClock, wallMs: () => Date.parse(expiry) });
  expect((await later.read()).headers['Authorization']).toBe('Bearer 3');
});

test.each([
  ['exit 3', {}, /credential plugin .*login failed: it ended with exit code 3/],
  ['echo secret', {}, /failed: it did not print an ExecCredential with a token or a certificate$/],
  ['', { command: 'no-such-login', installHint: 'Install it first.' }, /ENOENT\nInstall it first\./],
  ['', { command: '' }, /the field exec of the user a is invalid/],
])('the error names the plugin: %s %j', async (script, more, message) => {
  await expect(configOf(plugin(script, more))).rejects.toThrow(message);
});

test('the API server is reached through proxy-url, or through the proxy of the environment', async () => {
  const proxy = await startProxy(port);
  const answers = [
    await headersWith({ token: 't' }, { server: `http://localhost:${port}`, 'proxy-url': proxy.url }),
    await headersWith({ token: 't' }, { server: 'http://api.invalid' }, { HTTP_PROXY: proxy.url }),
  ];
  proxy.close();
  expect(answers).toMatchObject([{ authorization: ['Bearer t'] }, { authorization: ['Bearer t'] }]);
  expect(proxy.hosts).toEqual([`localhost:${port}`, 'api.invalid']);
});
