/** The connection between two links, on real sockets. */
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterEach, expect, test } from '@jest/globals';
import type { Greeting, LinkRequest } from '../../../../src/api/site-calls.ts';
import { DirectPeer, serveOtherSite } from '../../../../src/backup/sites/direct-peer.ts';
import { describeSite } from '../../../../src/backup/sites/site-state.ts';
import { FIRST_GENERATION } from '../../../../src/base/ids.ts';
import { newTlsFiles } from '../../../support/tls.ts';
import { stateAt } from '../../storage/keyspace/driver.ts';

const KEY = 'a key that both sites share, and nobody else';
const state = describeSite(stateAt(5), { clusterId: 'a', generation: FIRST_GENERATION });
const greetingOf = (site: string): Greeting => ({ site, state, wants: 'nothing', lagMs: null });
const REQUEST: LinkRequest = { greeting: greetingOf('west'), after: null };

const opened: (Server | DirectPeer)[] = [];
afterEach(() => {
  for (const each of opened.splice(0)) each.close();
});

function peerOf(server: Server, key: () => string): DirectPeer {
  const peer = new DirectPeer(() => ({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }), key);
  opened.push(server, peer);
  return peer;
}

async function east(key: () => string, heard: LinkRequest[] = []): Promise<Server> {
  const answer = (request: LinkRequest) => (heard.push(request), { greeting: greetingOf('east'), page: null });
  const snapshot = () => Promise.reject(new Error('no leader found'));
  return serveOtherSite({ answer }, { snapshot, chunk: snapshot, positions: snapshot }, key, { host: '127.0.0.1', port: 0 });
}

test('links with the same key exchange greetings and errors', async () => {
  const heard: LinkRequest[] = [];
  const peer = peerOf(await east(() => KEY, heard), () => KEY);
  expect((await peer.read(REQUEST)).greeting.site).toBe('east');
  expect(heard).toEqual([REQUEST]);
  await expect(peer.copy()).rejects.toThrow('no leader found');
});

test.each([
  ['another key', () => `${KEY}!`],
  ['an unreadable key', (): string => JSON.parse('') as string],
])('a link with %s answers nothing, and the error names the field', async (_, key) => {
  const heard: LinkRequest[] = [];
  await expect(peerOf(await east(key, heard), () => KEY).read(REQUEST)).rejects.toThrow('spec.sites.keySecret');
  expect(heard).toEqual([]);
});

test('a server that presents a certificate instead of the key gets no request', async () => {
  const files = newTlsFiles();
  let requests = 0;
  const server = createServer({ key: files['tls.key'], cert: files['tls.crt'] }, (_, response) =>
    response.end(String((requests += 1))),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  await expect(peerOf(server, () => KEY).read(REQUEST)).rejects.toThrow('certificate');
  expect(requests).toBe(0);
});
