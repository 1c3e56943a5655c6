/**
 * Rule S17: no command builds its reply ahead. The replies of a crowd together are larger than the memory that a member has left, and
 * many times its room for unread replies. So a member that builds them ahead exceeds its memory, or has to disconnect clients.
 */
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { catalogue } from '../../../src/interfaces/redis/server-commands/local-commands.ts';
import { commandsOf, CROWD_CALLS, CROWD_DATA, CROWD_SETUP } from '../../support/crowd-commands.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { takePeakMib } from '../../support/memory-peaks.ts';
import { buildProgram } from '../../support/program.ts';
import { LoadClient } from '../../support/soak/load-client.ts';

type Role = 'leader' | 'follower';

const MIB = 1024 * 1024;
const LIMIT_MIB = 320;
/** The rest is for the pages of Node.js and for the kernel. A member without clients takes about 110 MiB of this. */
const PEAK_MIB_MAX = 256;
const CLIENTS = { long: 170, logged: 50, short: 10 };
/** Each of these calls adds megabytes to the log, which takes most of its time. Their replies are still twice the room. */
const LOGGED_CALLS = /^(getset|b?lmove|b?rpoplpush|xreadgroup|xclaim|xautoclaim) /;
const LONG_REPLY_BYTES = 32 * 1024;
/** All calls go to a follower. What the leader does for its own clients only depends on the kind of call, so it gets one of each. */
const LEADER_CALLS = /^(get|getrange|mget|keys|hgetall|getex|getset|hgetex|blmove|xread|evalsha|evalsha_ro|publish|multi|incr) /;
const CROWDS = CROWD_CALLS.flatMap((call): [Role, string][] =>
  (LEADER_CALLS.test(call) ? (['leader', 'follower'] as const) : (['follower'] as const)).map((role) => [role, call]),
);

const program = buildProgram();
const ports = { leader: 0, follower: 0 };
/** The keys of CROWD_DATA that no call has changed since their creation. */
const intact = new Set<string>();
const clients: LoadClient[] = [];
const errors: string[] = [];
let cluster: LocalCluster;

function connect(role: Role): LoadClient {
  const client = new LoadClient({ host: '127.0.0.1', port: ports[role] }, PASSWORD, (error) => errors.push(error));
  clients.push(client);
  return client;
}

async function createKeys(call: string): Promise<void> {
  const onlyReads = commandsOf(call).every(([name]) => catalogue.get(String(name))?.flags.includes('readonly') === true);
  for (const key of new Set(call.split(' ').slice(1))) {
    if (CROWD_DATA[key] && !intact.has(key)) await connect('leader').run([['DEL', key], ...CROWD_DATA[key]]);
    if (onlyReads) intact.add(key);
    else intact.delete(key);
  }
}

beforeAll(async () => {
  const limits = { segmentBytes: 16 * MIB, unreadBytesMax: 20 * MIB };
  cluster = await LocalCluster.create({ program, memoryLimit: `${LIMIT_MIB}Mi`, limits });
  const leader = await cluster.leader();
  const follower = cluster.members.find((member) => member !== leader);
  [ports.leader, ports.follower] = [leader.clientPort, present(follower, 'a follower').clientPort];
  await connect('leader').run(CROWD_SETUP);
}, 120_000);
afterEach(() => {
  for (const { socket } of clients.splice(0)) socket.destroy();
  errors.length = 0;
});
afterAll(() => cluster.stop());

test.each(CROWDS)(
  'a crowd on the %s gets all replies within the memory: %s',
  async (role, call) => {
    await createKeys(call);
    const [first, commands] = [connect(role), commandsOf(call)];
    await first.run(commands);
    expect(errors).toEqual([]);
    const length = CLIENTS[first.socket.bytesRead <= LONG_REPLY_BYTES ? 'short' : LOGGED_CALLS.test(call) ? 'logged' : 'long'];
    const crowd = Array.from({ length }, () => connect(role));
    await Promise.all(crowd.map((client) => client.run([['PING']])));
    const answered = await Promise.all(crowd.map((client) => client.run(commands)));
    expect(takePeakMib(cluster)).toBeLessThan(PEAK_MIB_MAX);
    expect(errors.filter((error) => !(call.startsWith('rename') && error === 'ERR no such key'))).toEqual([]);
    if (call !== 'quit') expect(answered.filter(Boolean).length).toBe(length);
  },
  180_000,
);
