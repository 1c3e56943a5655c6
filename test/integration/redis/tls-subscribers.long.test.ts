import { createSecureContext } from 'node:tls';
import { expect, test } from '@jest/globals';
import { LocalCluster, PASSWORD } from '../../support/local-cluster.ts';
import { memoryMibOf } from '../../support/process-usage.ts';
import { buildProgram } from '../../support/program.ts';
import { LoadClient } from '../../support/soak/load-client.ts';
import { eventually } from '../../support/system.ts';
import { newTlsFiles } from '../../support/tls.ts';

const program = buildProgram();

test('S17: a long message for a thousand subscribers with TLS takes less memory than the pool has', async () => {
  const tls = newTlsFiles({ clients: 'AcceptBoth', members: 'Disabled', http: 'Disabled' });
  const cluster = await LocalCluster.create({ program, members: 1, memoryLimit: '512Mi', tls });
  const member = await cluster.leader();
  const context = createSecureContext({ ca: tls['ca.crt'] });
  const errors: string[] = [];
  const connect = () =>
    new LoadClient({ host: '127.0.0.1', port: member.clientPort }, PASSWORD, (error) => errors.push(error), context);
  try {
    const subscribers: LoadClient[] = [];
    while (subscribers.length < 1000) {
      const more = Array.from({ length: 20 }, connect);
      await Promise.all(more.map((client) => client.run([['SUBSCRIBE', 'news']])));
      subscribers.push(...more);
    }
    const beforeMib = memoryMibOf(cluster.processId(member), 'VmRSS');
    const message = Buffer.alloc(300_000, 'm');
    await connect().run([['PUBLISH', 'news', message]]);
    const hasMessage = ({ socket }: LoadClient) => socket.bytesRead > message.length;
    await eventually('the message is sent', () => subscribers.every((client) => client.socket.destroyed || hasMessage(client)));
    expect(memoryMibOf(cluster.processId(member), 'VmHWM') - beforeMib).toBeLessThan(100);
    expect({ errors, readers: subscribers.filter(hasMessage).length }).toEqual({ errors: [], readers: 1000 });
  } finally {
    await cluster.stop();
  }
}, 300_000);
