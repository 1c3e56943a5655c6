import { createServer } from 'node:http';
import type { Server } from 'node:http';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { expect, test } from '@jest/globals';
import { serveReports } from '../../../src/backup/archive/server.ts';
import { ArchiverClient } from '../../../src/operator/observe/archiver.ts';
import { ARCHIVE_ANNOTATION, archiveSettingsHash } from '../../../src/operator/render/archiver.ts';
import { systemClock } from '../../../src/system/clock.ts';
import { clusterOf } from '../../support/operator-observation.ts';

const host = '127.0.0.1';
const REPORT = { task: 'archive', problem: null } as const;

async function ask(server: Server, token: string) {
  const client = new ArchiverClient(systemClock, () => ({ host, port: (server.address() as AddressInfo).port }));
  const annotations = { [ARCHIVE_ANNOTATION]: archiveSettingsHash(clusterOf()) };
  const pod = {
    metadata: { name: 'archiver', uid: '1', resourceVersion: '1', annotations },
    status: { phase: 'Running', podIP: host },
  };
  const answer = await client.report(clusterOf(), [pod], token, []);
  await client.close();
  server.close();
  return answer;
}

test.each([
  ['right', 1],
  ['wrong', 0],
])('an archiver that is called with the %s token acts %d times', async (token, times) => {
  let calls = 0;
  const report = () => {
    calls += 1;
    return REPORT;
  };
  const { ok } = await ask(await serveReports({ report }, () => 'right', { host, port: 0 }), token);
  expect([ok, calls]).toEqual([times === 1, times]);
});

test('a pod that poses as the archiver neither gets the token nor is believed', async () => {
  let headers = '';
  const server = createServer((request, response) => {
    headers = request.rawHeaders.join();
    response.end(JSON.stringify(REPORT));
  });
  await once(server.listen(0, host), 'listening');
  expect(await ask(server, 'the-token')).toEqual({ ok: false, reason: expect.stringContaining('not signed') });
  expect(headers).not.toContain('the-token');
});

test('a signed report with so many objects that they would fill the memory is not parsed', async () => {
  const report = () => ({ ...REPORT, padding: Array.from({ length: 100_000 }, () => ({})) });
  const answer = await ask(await serveReports({ report }, () => 'right', { host, port: 0 }), 'right');
  expect(answer).toEqual({ ok: false, reason: expect.stringContaining('too many objects') });
});
