/** The most expensive requests that the limits allow. No member may exceed the smallest memory limit (rule S17). */
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import type { Draft } from '../../../src/interfaces/etcd/messages/schema.ts';
import { errorMessage } from '../../../src/base/error-message.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { eventually } from '../../support/system.ts';
import { txn } from './suite.ts';
import type { Suite } from './suite.ts';
import { memoryMibOf } from '../../support/process-usage.ts';

const ALL = { key: Buffer.alloc(1), rangeEnd: Buffer.alloc(1) };
const DELETE_ALL = { success: [{ requestDeleteRange: ALL }] };

const times = <Item>(length: number, itemAt: (at: number) => Item): Item[] => Array.from({ length }, (_, at) => itemAt(at));
const put = (key: string, valueBytes = 0) => ({ requestPut: { key: Buffer.from(key), value: Buffer.alloc(valueBytes, 'v') } });
const outcomeOf = async (client: EtcdClient, request: Draft<api.TxnRequest>): Promise<string> =>
  txn(client, request).then(() => 'succeeds', errorMessage);

/** Each gets a client of every member, the leader's first. It returns what happened, or throws if that was wrong. */
const CASES: Readonly<Record<string, (leader: EtcdClient, all: readonly EtcdClient[]) => Promise<string>>> = {
  async 'A transaction that reads its own 60 keys of 16 KB 700 times'(leader) {
    const reads = times(7, () => ({ requestTxn: { success: times(100, () => ({ requestRange: ALL })) } }));
    const puts = { requestTxn: { success: times(60, (at) => put(String(at).padEnd(16_000, '-'))) } };
    const outcome = await outcomeOf(leader, { success: [puts, ...reads] });
    if (!outcome.includes('would exceed')) throw new Error(outcome);
    return 'is rejected';
  },
  async 'One delete of 190 values of 1 MB'(leader) {
    for (let at = 0; at < 190; at += 1) await txn(leader, { success: [put(String(at), 1_000_000)] });
    await txn(leader, DELETE_ALL);
    return 'succeeds';
  },
  async '90 writes at once that each return 8 MB, to clients that never read'(leader, all) {
    for (let at = 0; at < 8; at += 1) await txn(leader, { success: [put(String(at), 1_000_000)] });
    const calls = times(90, (at) => all[at % all.length]!.open('KV/Txn', api.TxnRequest, api.TxnResponse));
    for (const call of calls)
      call
        .send({ success: [put('count'), { requestRange: ALL }] })
        .stream.pause()
        .end();
    const hasStatus = new Set<object>();
    for (const call of calls) for (const event of ['response', 'close']) call.stream.once(event, () => hasStatus.add(call));
    await eventually('all writes are answered', () => hasStatus.size === calls.length);
    for (const { stream } of calls) stream.destroy();
    return `${(await leader.range('count')).kvs[0]?.version} take effect, and the others are rejected`;
  },
  async 'One delete of 40,000 keys with 1,000 watches, until 50 of them have their events'(leader) {
    for (let first = 0; first < 40_000; first += 100) await txn(leader, { success: times(100, (at) => put(`k${first + at}`)) });
    const watch = leader.open('Watch/Watch', api.WatchRequest, api.WatchResponse);
    for (let count = 0; count < 1000; count += 1) watch.send({ createRequest: ALL });
    await eventually('the watches exist', () => watch.responses.length === 1000);
    watch.responses.length = 0;
    await txn(leader, DELETE_ALL);
    // The events of all watches would take many gigabytes in this process.
    for (let served = 0; served < 50;) {
      await eventually('a watch gets its events', () => watch.responses.length > 0);
      served += watch.responses.splice(0).filter(({ events }) => events.length >= 40_000).length;
      await txn(leader, { success: [{ requestDeleteRange: { key: Buffer.from('none') } }] });
    }
    return 'succeeds, and so do writes in the meantime';
  },
};

export async function runLargeRequests(suite: Suite): Promise<void> {
  for (const [title, run] of Object.entries(CASES)) {
    const cluster = await suite.quorate({ memoryLimit: '512Mi' });
    const leader = await cluster.leader();
    const clients = [leader, ...cluster.members.filter((member) => member !== leader)].map(
      ({ etcdPort }) => new EtcdClient(etcdPort),
    );
    const outcome = await run(clients[0]!, clients);
    for (const client of clients) await client.range('all members have applied it');
    const peakMiB = Math.max(...cluster.members.map((member) => memoryMibOf(cluster.processId(member), 'VmHWM')));
    suite.report(title, `${outcome}; at most ${peakMiB.toFixed(0)} MiB`, peakMiB < 512);
    for (const { session } of clients) session.destroy();
    await cluster.stop();
  }
}
