import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { request } from 'undici';
import { agentThrough, proxyFor } from '../../../src/system/proxy.ts';
import { startProxy } from '../../support/proxy.ts';
import { newTlsFiles } from '../../support/tls.ts';

test.each([
  ['https://api.example.com', '', true],
  ['https://localhost:6443', '', false],
  ['https://127.0.0.2', '', false],
  ['https://[::1]', '', false],
  ['https://api.example.com', '*', false],
  ['https://api.example.com', 'other, Example.com', false],
  ['https://example.com', '.example.com', true],
  ['https://api.example.com', '*.example.com', false],
  ['https://notexample.com', 'example.com', true],
  ['https://example.com', 'example.com:443', false],
  ['https://example.com:6443', 'example.com:443', true],
  ['https://192.0.2.7', '192.0.2.0/24', false],
  ['https://192.0.3.7', '192.0.2.0/24,2001:db8::/32,7', true],
  ['https://[2001:db8::1]', '2001:db8::/32', false],
  ['https://[2001:db8::1]:6443', '[2001:db8::1]:6443', false],
])('%s with NO_PROXY=%s uses the proxy: %s', (url, NO_PROXY, isUsed) => {
  expect(proxyFor(new URL(url), { HTTPS_PROXY: 'proxy:3128', NO_PROXY })).toBe(isUsed ? 'http://proxy:3128' : undefined);
});

test('each scheme has its own variable, in upper or lower case', () => {
  const env = { HTTPS_PROXY: '', https_proxy: 'socks5://one', HTTP_PROXY: 'http://two' };
  expect(['https://a', 'http://a'].map((url) => proxyFor(new URL(url), env))).toEqual(['socks5://one', 'http://two']);
  expect(proxyFor(new URL('http://a'), { HTTPS_PROXY: 'http://one' })).toBeUndefined();
});

test.each(['directly', 'through a proxy'])('a server that prefers HTTP/2 is called with HTTP/1.1, %s', async (way) => {
  const files = newTlsFiles({}, ['localhost']);
  const options = { cert: files['tls.crt'], key: files['tls.key'], allowHTTP1: true };
  const server = createSecureServer(options, (call, response) => response.end(call.httpVersion));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const proxy = await startProxy(port);
  const dispatcher = agentThrough(way === 'directly' ? undefined : proxy.url, { ca: files['ca.crt'] }, {});
  try {
    const { body } = await request(`https://localhost:${port}`, { dispatcher });
    expect(await body.text()).toBe('1.1');
  } finally {
    await dispatcher.destroy();
    proxy.close();
    server.close();
  }
});
