/** Rule S17: no command builds its reply ahead. The replies of each crowd together are larger than the memory that a member has left. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { catalogue } from '../../../src/redis/server-commands/local-commands.ts';
import { commandsOf, CROWD_CALLS, CROWD_DATA, CROWD_SETUP } from '../../support/crowd-commands.ts';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { takePeakMib } from '../../support/memory-peaks.ts';
import { buildProgram } from '../../support/program.ts';
import { LoadClient } from '../../support/soak/load-client.ts';

const LIMIT_MIB = 256;
const CLIENTS = { long: 250, short: 10 };
const LONG_REPLY_BYTES = 32 * 1024;
const program = buildProgram();

describe.each(['leader', 'follower'])('a crowd on the %s', (role) => {
  let cluster: LocalCluster;
  let port = 0;
  let errors: string[] = [];
  let clients: LoadClient[] = [];
  const connect = (): LoadClient => {
    const client = new LoadClient({ host: '127.0.0.1', port }, PASSWORD, (error) => errors.push(error));
    clients.push(client);
    return client;
  };

  beforeAll(async () => {
    cluster = await LocalCluster.create({ program, memoryLimit: `${LIMIT_MIB}Mi`, limits: { segmentBytes: 16 * 1024 * 1024 } });
    const leader = await cluster.leader();
    port = present(
      cluster.members.find((member) => (member === leader) === (role === 'leader')),
      role,
    ).clientPort;
    await connect().run(CROWD_SETUP);
  }, 120_000);
  afterAll(() => cluster.stop());

  test.each(CROWD_CALLS)(
    'stays within the memory with %s',
    async (call) => {
      for (const { socket } of clients) socket.destroy();
      [clients, errors] = [[], []];
      for (const key of new Set(call.split(' ').slice(1)))
        if (CROWD_DATA[key]) await connect().run([['DEL', key], ...CROWD_DATA[key]]);
      const [first, commands] = [connect(), commandsOf(call)];
      await first.run(commands);
      expect(errors).toEqual([]);
      const crowd = Array.from({ length: first.socket.bytesRead > LONG_REPLY_BYTES ? CLIENTS.long : CLIENTS.short }, connect);
      await Promise.all(crowd.map((client) => client.run([['PING']])));
      const answered = await Promise.all(crowd.map((client) => client.run(commands)));
      expect(takePeakMib(cluster)).toBeLessThan(LIMIT_MIB);
      // Only a read can wait for room. Other replies end their clients if those fall too far behind.
      if (commands.every(([name]) => catalogue.get(String(name))?.flags.includes('readonly') === true))
        expect(answered.filter(Boolean).length).toBe(crowd.length);
    },
    180_000,
  );
});
