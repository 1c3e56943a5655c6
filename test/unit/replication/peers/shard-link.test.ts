import { connect } from 'node:net';
import { afterEach, describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { ByteWriter, PartsWriter } from '../../../../src/base/bytes.ts';
import { FIRST_GENERATION, parseClusterId, parseMemberId } from '../../../../src/base/ids.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { systemRandom } from '../../../../src/system/random.ts';
import { lengthPrefixed } from '../../../../src/replication/peers/length-prefix.ts';
import type { MemberNetwork } from '../../../../src/replication/peers/network.ts';
import type { PeerHandler } from '../../../../src/replication/peers/peer-network.ts';
import { SHARD_HELLO } from '../../../../src/replication/peers/shard-link.ts';
import { openTcpNetwork } from '../../../../src/replication/peers/tcp-transport.ts';
import { eventually } from '../../../support/system.ts';

interface Member {
  readonly network: MemberNetwork;
  readonly shardMessages: readonly string[];
}

const open: MemberNetwork[] = [];
const ports = new Map<string, number>();

async function listen(name: string, secret = 'a shared secret'): Promise<Member> {
  const shardMessages: string[] = [];
  const ignore = (): null => null;
  const ids = {
    clusterId: present(parseClusterId(name), 'a cluster ID'),
    id: present(parseMemberId('1'.repeat(16)), 'a member ID'),
  };
  const handler: PeerHandler = {
    ...{ remembered: ignore, onAcknowledgedPosition: ignore, onFrame: ignore, onUnreachable: ignore },
    ...{ onInboundClosed: ignore, onExited: ignore, onRefused: ignore },
    identity: () => ({ ...ids, name, generation: FIRST_GENERATION, featureLevelMin: 1, featureLevelMax: 5, featureLevel: 5 }),
    onShardLink: (link) => {
      link.send(Buffer.from('welcome'));
      return { onMessage: (message) => shardMessages.push(message.toString()), onClosed: ignore };
    },
  };
  const host = '127.0.0.1';
  const resolve = (other: string): { host: string; port: number } => ({ host, port: ports.get(other) ?? 0 });
  const options = { host, port: 0, resolve, secret: () => secret, clock: systemClock, random: systemRandom };
  const { network, port } = await openTcpNetwork(options, handler);
  ports.set(name, port);
  open.push(network);
  return { network, shardMessages };
}

afterEach(() => Promise.all(open.splice(0).map((network) => network.close())));

describe('a link to a member of another shard', () => {
  async function dial(secret: string, name = 'member-2'): Promise<{ readonly events: string[]; readonly acceptor: Member }> {
    const acceptor = await listen('member-2');
    ports.set(name, ports.get('member-2') ?? 0);
    const events: string[] = [];
    const link = (await listen('member-1', secret)).network.dialShard(name, {
      onMessage: (message) => {
        events.push(message.toString());
        link?.send(Buffer.from('thanks'));
      },
      onClosed: () => events.push('closed'),
    });
    await eventually('the link has an event', () => events.length > 0);
    return { events, acceptor };
  }

  test('carries a message in parts, and frees none that is shared', async () => {
    const acceptor = await listen('member-2');
    const value = Buffer.alloc(5_000_000, 'abc');
    const link = (await listen('member-1')).network.dialShard('member-2', {
      onMessage: () => {
        link?.sendParts(new PartsWriter().raw(Buffer.from('<')).raw(value).raw(Buffer.from('>')).finish());
        link?.send(Buffer.from('after'));
      },
      onClosed: () => undefined,
    });
    await eventually('both messages have arrived', () => acceptor.shardMessages.length === 2);
    expect([acceptor.shardMessages[0] === `<${value.toString()}>`, acceptor.shardMessages[1]]).toEqual([true, 'after']);
  });

  test('carries messages in both directions', async () => {
    const { events, acceptor } = await dial('a shared secret');
    await eventually('the answer has arrived', () => acceptor.shardMessages.length > 0);
    expect([events, acceptor.shardMessages]).toEqual([['welcome'], ['thanks']]);
  });

  test('S19: is closed if the secrets differ, or if another member has the address', async () => {
    expect((await dial('another secret')).events).toEqual(['closed']);
    expect((await dial('a shared secret', 'member-3')).events).toEqual(['closed']);
  });

  test('S19: a dialer that ignores the proof of the other member and sends a wrong one gets nothing', async () => {
    const acceptor = await listen('member-2');
    const socket = connect(ports.get('member-2') ?? 0, '127.0.0.1');
    socket.write(
      lengthPrefixed(new ByteWriter().uint8(SHARD_HELLO).text('member-1').text('member-2').bytes(Buffer.alloc(16)).view()),
    );
    const received: Buffer[] = [];
    socket.once('data', () => socket.write(Buffer.concat([Buffer.alloc(32), Buffer.from('command')].map(lengthPrefixed))));
    socket.on('data', (bytes: Buffer) => received.push(bytes));
    await new Promise((resolve) => socket.on('close', resolve));
    expect([Buffer.concat(received).includes('welcome'), acceptor.shardMessages]).toEqual([false, []]);
  });
});
