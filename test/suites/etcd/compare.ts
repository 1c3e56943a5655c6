/** Sends the same requests and etcdctl commands to Quorate and to etcd, and compares the results. */
import { toJson } from '../../../src/interfaces/etcd/messages/json.ts';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import type { Draft, MessageType } from '../../../src/interfaces/etcd/messages/schema.ts';
import { checkTxn } from '../../../src/interfaces/etcd/store/checks.ts';
import { errorMessage } from '../../../src/base/error-message.ts';
import { SeededRandom } from '../../../src/base/random.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { LEASES, RandomRequests } from '../../support/etcd-requests.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import { eventually } from '../../support/system.ts';
import { addressesOf, killLeader, run } from './suite.ts';
import type { Suite } from './suite.ts';

const REQUESTS = 5000;
const IDENTITY = new Set(['cluster_id', 'member_id', 'raft_term']);
const textOf = (json: unknown): string =>
  JSON.stringify(json, (name, value: unknown) => (IDENTITY.has(name) ? undefined : value));

/** Quorate rejects a few transactions in which etcd overlooks that they change a key twice. */
function validTxn(requests: RandomRequests): api.TxnRequest {
  for (;;) {
    const txn = requests.txn();
    try {
      checkTxn(txn);
      return txn;
    } catch {
      continue;
    }
  }
}

export async function compareRequests(suite: Suite): Promise<void> {
  const [cluster, etcd] = [await suite.quorate(), await suite.etcd()];
  const ports = [cluster.members[0]!.etcdPort, Number((await etcd.members())[0]!.address.split(':')[1])];
  const clients = ports.map((port) => new EtcdClient(port));
  suite.cleanups.push(() => clients.forEach(({ session }) => session.destroy()));
  const watches = clients.map((client) => client.watch('\0', '\0', { startRevision: 1 }));
  const requests = new RandomRequests(new SeededRandom(1));
  let [differences, errors] = [0, 0];
  async function both<Request extends object, Response extends { readonly header: api.Header | null }>(
    path: string,
    types: readonly [MessageType<Request>, MessageType<Response>],
    request: Draft<Request>,
  ): Promise<void> {
    const answer = async (client: EtcdClient): Promise<string> => {
      const response = await client.call(path, types, request);
      requests.revision = response.header?.revision ?? 0;
      return textOf(toJson(types[1], response as Draft<Response>));
    };
    const [ours, theirs] = await Promise.all(clients.map(async (client) => answer(client).catch(errorMessage)));
    if (!theirs?.startsWith('{')) errors += 1;
    if (ours !== theirs && (differences += 1) <= 3)
      console.log(textOf(toJson(types[0], request)), `\nQuorate: ${ours}\netcd:    ${theirs}`);
  }
  for (let count = 0; count < REQUESTS; count += 1) {
    const id = requests.pick(LEASES);
    if (requests.oneIn(20)) await both('Lease/LeaseGrant', [api.LeaseGrantRequest, api.LeaseResponse], { id, ttl: 3600 });
    else if (requests.oneIn(50)) await both('Lease/LeaseRevoke', [api.LeaseId, api.EmptyResponse], { id });
    else if (requests.oneIn(100))
      await both('KV/Compact', [api.CompactionRequest, api.EmptyResponse], { revision: requests.nearRevision() });
    else if (requests.oneIn(3)) await both('KV/Range', [api.RangeRequest, api.RangeResponse], requests.range());
    else await both('KV/Txn', [api.TxnRequest, api.TxnResponse], validTxn(requests));
  }
  suite.report(
    'Responses that differ from those of etcd',
    `${differences} of ${REQUESTS}, of which ${errors} are errors`,
    differences === 0,
  );
  const eventsOf = ({ responses }: (typeof watches)[number]): api.Event[] => responses.flatMap(({ events }) => events);
  await eventually('the watches are up to date', () =>
    watches.every((watch) => eventsOf(watch).at(-1)?.kv?.modRevision === requests.revision),
  );
  const [ours, theirs] = watches.map((watch) => textOf(eventsOf(watch).map((event) => toJson(api.Event, event))));
  suite.report(
    'Events of a watch of all keys',
    `${eventsOf(watches[0]!).length}, ${ours === theirs ? 'the same as in' : 'unlike'} etcd`,
    ours === theirs,
  );
}

const TXN = 'mod("a") > "0"\n\nput c 3\nget a\n\ndel a\n\n';
/** LEASE stands for the ID of the last lease. */
const COMMANDS =
  `put a 1; put a 2 --prev-kv; put b/1 x; put b/2 y; get a; get a --rev 2; get a --rev 99; get b --prefix; get b --prefix --keys-only
  get a --from-key --limit 2; get b --prefix --order DESCEND --sort-by MODIFY; get a --consistency s; txn; del b --prefix --prev-kv; del none
  lease grant 600; put d 4 --lease LEASE; put d 5 --ignore-lease; lease keep-alive --once LEASE; lease list; lease revoke LEASE; get d
  lease timetolive LEASE; put d 6 --lease LEASE; lock mutex echo locked; compaction 4 --physical; get a --rev 2; compaction 4; watch a --rev 2
  alarm list; alarm disarm`.split(/[;\n]\s*/);

export async function compareCommands(suite: Suite): Promise<void> {
  const [cluster, etcd] = [await suite.quorate({ hasPassword: true }), await suite.etcd()];
  const ours = ['--endpoints', addressesOf(cluster).join(), '--user', `default:${PASSWORD}`];
  const theirs = ['--endpoints', (await etcd.members()).map(({ address }) => address).join()];
  const transcripts: string[][] = [];
  for (const target of [ours, theirs]) {
    let lease = 'none';
    const transcript: string[] = [];
    for (const command of COMMANDS) {
      const words = command.replace('LEASE', lease).split(' ');
      // A serializable read on another member may be outdated.
      if (command.includes('consistency')) await run(suite.tool('etcdctl'), [...target, 'endpoint', 'health']);
      const { ok, output } = await run(suite.tool('etcdctl'), [...target, ...words], { input: TXN });
      lease = /^lease (\w+) granted/.exec(output)?.[1] ?? lease;
      transcript.push(`${ok} ${output.replaceAll(lease, 'LEASE').replace(/^\{"level".*\n/gm, '')}`);
    }
    transcripts.push(transcript);
  }
  const different = COMMANDS.filter((_, at) => transcripts[0]?.[at] !== transcripts[1]?.[at]);
  for (const command of different)
    console.log(
      command,
      transcripts.map((each) => each[COMMANDS.indexOf(command)]),
    );
  suite.report(
    'Commands with the same output as with etcd',
    `${COMMANDS.length - different.length} of ${COMMANDS.length}`,
    different.length === 0,
  );
  for (const command of ['member list', 'endpoint status --cluster', 'endpoint health --cluster', 'defrag --cluster']) {
    const { ok, output } = await run(suite.tool('etcdctl'), [...ours, ...command.split(' ')]);
    const isGood = ok && addressesOf(cluster).every((address) => output.includes(address));
    suite.report(`\`${command}\``, isGood ? 'succeeds and names all members' : output.replaceAll('\n', ' '), isGood);
  }
  const holder = suite.start('lock', suite.tool('etcdctl'), [...ours, 'lock', '--ttl', '5', 'held']);
  const holders = async (): Promise<string> =>
    (await run(suite.tool('etcdctl'), [...ours, 'get', '--prefix', '--keys-only', 'held/'])).output.trim();
  await eventually('the lock is held', async () => (await holders()) !== '');
  const before = await holders();
  for (let count = 0; count < 3; count += 1) await killLeader(cluster);
  const isHeld = holder.exitCode === null && (await holders()) === before;
  suite.report('A lock with a TTL of 5 s, through 3 leader kills', isHeld ? 'still held' : 'lost', isHeld);
  holder.kill('SIGKILL');
  const { ok } = await run(suite.tool('etcdctl'), [...ours, 'lock', 'held', 'true'], { timeout: 30_000 });
  suite.report('The next client, after the holder is killed', ok ? 'gets the lock' : 'does not get the lock', ok);
}
