/** A replica without a JSON module skips a document in the stream of commands, and would still acknowledge all later writes. */
import { afterEach, expect, test } from '@jest/globals';
import { connectTo } from '../../releases/contents.ts';
import { runQuorate } from '../../support/command-line.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { startValkey } from '../../support/newer-servers.ts';
import { buildProgram } from '../../support/program.ts';
import { describeOutcome, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { ask } from './random-writes.ts';

const cleanups: (() => unknown)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanups.splice(0).reverse()) await cleanUp();
});

async function startMember() {
  const cluster = await LocalCluster.create({ program: buildProgram(), members: 1 });
  const member = await cluster.leader();
  const client = await connectTo(member);
  cleanups.push(
    () => cluster.stop(),
    () => client.close(),
  );
  return { client, port: member.clientPort };
}

test('Valkey without the module keeps its data, and gets no marker that was written after a document', async () => {
  const [{ client, port }, valkey] = await Promise.all([startMember(), startValkey(['--masterauth', PASSWORD])]);
  const replica = await RespClient.connect({ host: '127.0.0.1', port: valkey.port });
  cleanups.push(
    () => valkey.stop(),
    () => replica.close(),
  );
  const marker = async () => describeOutcome(await replica.call('GET', 'marker'));
  await replica.ask('REPLICAOF', '127.0.0.1', port);
  await client.ask('SET', 'marker', 'before');
  await eventually('the replica follows', async () => (await marker()) === '"before"');
  await client.ask('JSON.SET', 'order', '$', '{"state":"paid"}');
  await client.ask('SET', 'marker', 'after');
  const attempts = async () => Number(/cmdstat_psync:calls=(\d+)/.exec(String(await ask(client, 'INFO', 'commandstats')))?.[1]);
  await eventually('it has tried again twice', async () => (await attempts()) >= 3);
  expect(await ask(replica, 'INFO', 'replication')).toContain('master_link_status:down');
  expect(await marker()).toBe('"before"');
});

test('an import from another cluster gets the first document without a new copy', async () => {
  const [source, target] = await Promise.all([startMember(), startMember()]);
  const address = ({ port }: typeof source) => `redis://:${encodeURIComponent(PASSWORD)}@127.0.0.1:${port}`;
  const stop = new AbortController();
  await source.client.ask('SET', 'first', 1);
  const running = runQuorate(['import', address(source), '--to', address(target)], { signal: stop.signal });
  const has = (key: string) => eventually(key, async () => Number(await ask(target.client, 'EXISTS', key)) === 1);
  await has('first');
  await source.client.ask('JSON.SET', 'order', '$', '"paid"');
  await has('order');
  stop.abort();
  expect(await running).toEqual({
    code: 0,
    out: expect.stringContaining('Imported 1 keys'),
    err: expect.not.stringContaining('error'),
  });
});
