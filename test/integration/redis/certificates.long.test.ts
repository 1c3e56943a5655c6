/** Client certificates on all Redis ports of a real member, through `quorate serve`, `quorate node` and `quorate cli`. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { issueAuthority, issueCertificate } from '../../../src/system/tls/issue.ts';
import type { KeyPair } from '../../../src/system/tls/issue.ts';
import { freePorts } from '../../support/ports.ts';
import { buildProgram } from '../../support/program.ts';
import { ServedStore } from '../../support/served-store.ts';
import { eventually } from '../../support/system.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-certificates-'));
const [authority, otherAuthority] = [issueAuthority(Date.now()), issueAuthority(Date.now())];
const named = (name: string, issuer = authority): KeyPair => issueCertificate(issuer, ['127.0.0.1'], Date.now(), undefined, name);
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text);
const TLS = ['--tls-cert-file', 'server.crt', '--tls-key-file', 'server.key', '--tls-ca-cert-file', 'ca.crt'];
let running: ServedStore | null = null;

for (const name of ['server', 'default']) {
  const { certificate, key } = named(name);
  write(`${name}.crt`, certificate);
  write(`${name}.key`, key);
}
write('ca.crt', authority.certificate);
afterEach(() => running?.stop());
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const start = (...words: readonly string[]): ServedStore =>
  (running = new ServedStore([process.execPath, buildProgram(), ...words], folder));

/** All that the member sends until it closes the connection. */
async function ask(port: number, own: KeyPair | null, commands: string, localAddress = '127.0.0.1'): Promise<string> {
  const options = { host: '127.0.0.1', port, localAddress, ca: authority.certificate, cert: own?.certificate, key: own?.key };
  const socket = connect(options);
  let received = '';
  socket.on('data', (bytes) => (received += String(bytes))).on('error', () => undefined);
  socket.write(`${commands}\r\nQUIT\r\n`);
  await new Promise((resolve) => socket.once('close', resolve));
  return received;
}

test('a required certificate is checked on every port, and logs in the user that it names', async () => {
  const [port = 0, cluster = 0, sentinel = 0] = await freePorts(3);
  const ports = ['--port', port, '--cluster-port', cluster, '--sentinel-port', sentinel].map(String);
  await start('serve', ...ports, '--requirepass', 'secret', ...TLS).ready();
  const config = JSON.parse(readFileSync(join(folder, 'quorate-data/member-1.yaml'), 'utf8').replace(/^#.*/, '')) as {
    replicaPort: number;
  };
  for (const each of [port, cluster, sentinel, config.replicaPort]) {
    expect(await ask(each, named('default'), 'PING')).toMatch(/^\+PONG/);
    expect(await ask(each, null, 'AUTH secret')).toBe('-ERR this server requires a client certificate\r\n');
    expect(await ask(each, named('default', otherAuthority), 'PING')).toMatch(/^-ERR client certificate rejected: \w+\r\n$/);
  }
  expect(await ask(port, named('nobody'), 'GET a\r\nAUTH secret\r\nACL LOG 1')).toMatch(/^-NOAUTH.*\+OK.*tls-cert.*nobody/s);
  expect(await ask(sentinel, named('nobody'), 'SENTINEL FAILOVER mymaster')).toMatch(/^-NOPERM/);
  expect(await ask(sentinel, named('default'), 'SENTINEL FAILOVER mymaster')).toMatch(/^-NOGOODSLAVE/);
  const cli = ['cli', '-p', String(port), '--cacert', 'ca.crt', '--cert', 'default.crt', '--key', 'default.key', 'SET', 'a', '1'];
  expect((await promisify(execFile)(process.execPath, [buildProgram(), ...cli], { cwd: folder })).stdout).toBe('OK\n');
  await running?.stop();

  // The settings of a pod, on the same data.
  write('users.acl', 'user cart on >other ~cart:* +@all\nuser gone off\n');
  const pod = { ...config, usersFile: join(folder, 'users.acl'), clientCertificates: 'RequiredExceptLocal' };
  write('pod.yaml', JSON.stringify(pod));
  start('node', '--config', 'pod.yaml');
  await eventually('the member answers', async () => (await ask(port, named('default'), 'GET a')).startsWith('$1'));
  expect(await ask(port, named('cart'), 'ACL WHOAMI\r\nGET a')).toMatch(/^\$4\r\ncart\r\n-NOPERM/);
  expect(await ask(port, named('gone'), 'GET a')).toMatch(/^-NOAUTH/);
  expect(await ask(port, null, 'GET a\r\nAUTH secret\r\nGET a')).toMatch(/^-NOAUTH.*\+OK\r\n\$1/s);
  expect(await ask(port, null, 'AUTH secret', '127.0.0.2')).toMatch(/requires a client certificate/);
});

test('with an optional certificate, a password works too', async () => {
  const [port = 0] = await freePorts(1);
  await start('serve', '--port', String(port), '--requirepass', 'secret', ...TLS, '--tls-auth-clients', 'optional').ready();
  expect(await ask(port, null, 'PING\r\nAUTH secret')).toMatch(/^-NOAUTH.*\+OK/s);
  expect(await ask(port, named('default'), 'PING')).toMatch(/^\+PONG/);
});

test('the key of another certificate stops the start, and the error names the options', async () => {
  const store = start('serve', ...TLS, '--tls-key-file', 'default.key');
  expect([await store.closed, store.output]).toEqual([
    2,
    expect.stringMatching(/--tls-key-file is not the key .* --tls-cert-file/),
  ]);
});
