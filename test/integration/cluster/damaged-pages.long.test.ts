/** Rule S32 with a real process: monitoring keeps working while pages are damaged. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { PAGES_FILE } from '../../../src/replication/log/data-folder.ts';
import { PAGE_BYTES } from '../../../src/storage/pages/layout.ts';
import { connectTo } from '../../releases/contents.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';

const program = buildProgram();
let cluster: LocalCluster;
afterEach(() => cluster.stop());

test.each([
  ['the page of one key is', (page: Buffer): boolean => page.includes('value of 7.')],
  ['all pages are', (): boolean => true],
])('/status and /metrics answer, and show the damage, if %s damaged', async (_name, isDamaged) => {
  // Without other members, the damage is never repaired.
  cluster = await LocalCluster.create({ program, members: 1, interfaces: ['etcd', 's3'] });
  const member = present(cluster.members[0], 'of one');
  const [writer, etcd] = [await connectTo(member), await new EtcdClient(member.etcdPort).logIn('default', PASSWORD)];
  for (let key = 0; key < 40; key += 1) {
    await writer.ask('SET', `k${key}`, `value of ${key}.`.padEnd(1500), 'EX', '1000');
    await etcd.put(`k${key}`, 'v'.repeat(1500));
  }
  await writer.ask('SAVE');
  writer.close();
  etcd.session.destroy();
  await cluster.kill(member, 'SIGTERM');

  const file = join(member.folder, PAGES_FILE);
  const pages = readFileSync(file);
  for (let at = 0; at < pages.length; at += PAGE_BYTES)
    if (isDamaged(pages.subarray(at, at + PAGE_BYTES))) pages.writeUInt8(pages.readUInt8(at + 2000) ^ 1, at + 2000);
  writeFileSync(file, pages, { flag: 'r+' });
  await cluster.start(member);
  await eventually('it leads', async () => (await cluster.status(member))?.replication?.role === 'leader');
  const reader = await connectTo(member);
  expect(await reader.call('GET', 'k7').finally(() => reader.close())).toMatchObject({ reply: { type: 'error' } });

  const expectReports = async (): Promise<void> => {
    await eventually('the status shows the damage', async () => (await cluster.status(member))?.damage !== undefined);
    expect(await cluster.metric(member, 'quorate_pages_damaged')).toBe(1);
  };
  await expectReports();
  await cluster.kill(member);
  await cluster.start(member);
  await expectReports();
});
