/** A member with the settings of a pod is reachable over both IP families. On a machine without IPv6, it still serves IPv4. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { addressText } from '../../../src/base/address-book.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { describeReply, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';

const LOOPBACK_HOSTS = Object.values(networkInterfaces())
  .flatMap((addresses) => addresses ?? [])
  .map(({ address }) => address)
  .filter((address) => address === '127.0.0.1' || address === '::1');

async function accepts(host: string, port: number): Promise<boolean> {
  const socket = connect(port, host);
  await once(socket, 'connect');
  socket.destroy();
  return true;
}

test('all ports of a member accept each IP family of the machine, and clients are shown with their own', async () => {
  const program = buildProgram();
  const cluster = await LocalCluster.prepare({ program, members: 1 });
  const { name, folder, shard, ...ports } = cluster.member('member-1');
  const env = {
    QUORATE_NAME: name,
    QUORATE_DATA_FOLDER: folder,
    QUORATE_SHARD: String(shard),
    QUORATE_PEERS: '{name}.localhost',
    QUORATE_PEER_SECRET_FILE: join(cluster.folder, 'peer-secret'),
    QUORATE_ADMIN_TOKEN_FILE: join(cluster.folder, 'admin-token'),
    ...Object.fromEntries(
      Object.entries(ports).map(([key, port]) => [`QUORATE_${key.replace('Port', '_port').toUpperCase()}`, String(port)]),
    ),
  };
  const child = spawn(process.execPath, [program, 'node'], { env, stdio: 'ignore' });
  const exited = once(child, 'exit');
  try {
    await eventually('the member answers', async () => (await cluster.status(cluster.member(name))) !== null);
    await cluster.createCluster();
    expect(LOOPBACK_HOSTS).toContain('127.0.0.1');
    for (const host of LOOPBACK_HOSTS) {
      for (const port of Object.values(ports))
        await eventually(`${addressText({ host, port })} accepts`, () => accepts(host, port).catch(() => false));
      const client = await RespClient.connect({ host, port: ports.clientPort });
      const info = describeReply(await client.ask('CLIENT', 'INFO'));
      client.close();
      const shown = host === '::1' ? '[::1]' : host;
      expect(info).toContain(` addr=${shown}:`);
      expect(info).toContain(` laddr=${shown}:${ports.clientPort} `);
    }
  } finally {
    child.kill('SIGKILL');
    await exited;
    await cluster.stop();
  }
});
