import { Readable } from 'node:stream';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MemberClient } from '../../../src/backup/archive/member-client.ts';
import { sameAddress } from '../../../src/base/address-book.ts';
import { NodeHttpServer } from '../../../src/server/http-server.ts';
import type { HttpBackend } from '../../../src/server/http-server.ts';
import { eventually } from '../../support/virtual-time.ts';

async function* endless(): AsyncGenerator<Buffer, void, undefined> {
  for (;;) yield Buffer.alloc(65_536);
}

let ended = 0;
let client: MemberClient;
const backend: Partial<HttpBackend> = {
  adminToken: () => 'token',
  saveSnapshot: async () => ({ ok: true, bytes: endless(), end: () => void (ended += 1) }),
};
const server = new NodeHttpServer(backend as HttpBackend);

beforeAll(async () => {
  const address = { host: '127.0.0.1', port: await server.listen('127.0.0.1', 0) };
  client = new MemberClient(address, { token: () => 'token', authorities: null, addresses: sameAddress });
});
afterAll(() => server.close());

/** Reads more than the sockets can hold. */
async function readOn(file: AsyncIterable<Buffer>): Promise<void> {
  let bytes = 0;
  for await (const { length } of file) if ((bytes += length) > 2 ** 26) return;
}

test('a member waits for the reader of a snapshot for as long as that has asked for', async () => {
  const [patient, hasty] = [await client.snapshot(600_000), await client.snapshot(100)];
  await eventually('one download is aborted', () => ended === 1);
  await expect(readOn(hasty.file)).rejects.toThrow('failed to receive the snapshot');
  await readOn(patient.file);
  await eventually('the other ends with its reader', () => ended === 2);
});

test.each([0, 3_600_001, Number.NaN])('a pause of %d ms is rejected', async (pauseMs) => {
  await expect(client.snapshot(pauseMs)).rejects.toThrow('pauseMs');
});

test('the digest follows the last byte', async () => {
  backend.saveSnapshot = async (wantsDigest) => ({
    ok: true,
    bytes: Readable.from([Buffer.alloc(9)]),
    digest: () => `${wantsDigest}`,
    end: () => undefined,
  });
  const { file, digest } = await client.snapshot(600_000);
  await readOn(file);
  expect(digest?.()).toBe('true');
});
