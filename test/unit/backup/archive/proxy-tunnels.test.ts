import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { serverCertificate } from '../../../../src/devcluster/identity.ts';
import { startProxy } from '../../../support/proxy.ts';
import type { TestProxy } from '../../../support/proxy.ts';

/**
 * It pauses after the first message of each handshake, as on busy cores. So the answer is there before its next tick. It also reads
 * late and is slow to shut the tunnel down, so TLS says goodbye when the tunnel has ended, but is not yet closed.
 */
const CLIENT = `
  const tls = require('node:tls');
  const { connect } = tls;
  tls.connect = (options) => [connect(options), Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)][0];
  const { prototype } = require('node:net').Socket;
  const { _final } = prototype;
  prototype._final = function (done) {
    _final.call(this, (error) => setTimeout(done, this.encrypted ? 0 : 600, error));
  };
  require('./src/backup/archive/buckets/proxy-tunnels.ts');
  const agent = new (require('https-proxy-agent').HttpsProxyAgent)(process.env.PROXY);
  require('node:https')
    .get(process.env.TARGET, { agent, ca: process.env.CA }, (answer) => setTimeout(() => answer.pipe(process.stdout), 300))
    .on('error', (error) => process.stdout.write(error.message));`;

const { certificate, key } = serverCertificate(['bucket.invalid'], Date.now());
const server = createServer({ cert: certificate, key }, ({ url }, response) => response.end('x'.repeat(Number(url!.slice(1)))));
let proxy: TestProxy;

beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  proxy = await startProxy((server.address() as AddressInfo).port);
});

afterAll(() => {
  proxy.close();
  server.close();
});

async function get(TARGET: string): Promise<string> {
  const { outputFiles } = buildSync({
    stdin: { contents: CLIENT, resolveDir: '.' },
    bundle: true,
    platform: 'node',
    write: false,
  });
  const running = promisify(execFile)(process.execPath, [], { env: { TARGET, PROXY: proxy.url, CA: certificate } });
  running.child.stdin?.end(outputFiles[0]!.text);
  return (await running).stdout;
}

test('a tunnel survives a server that answers at once', async () => {
  expect(await get('https://bucket.invalid/500000')).toHaveLength(500_000);
});

test.each([10, 100_000])('a tunnel that ends before an answer of %i bytes is read causes no error', async (bytes) => {
  const answer = await get(`https://bucket.invalid/${bytes}`);
  expect([answer.replaceAll('x', ''), answer.length]).toEqual(['', bytes]);
});

test('the certificate must still name the server', async () => {
  expect(await get('https://other.invalid/')).toMatch(/does not match/);
});
