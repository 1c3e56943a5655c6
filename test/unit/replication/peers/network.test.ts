import { once } from 'node:events';
import { connect, createServer, Socket } from 'node:net';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import {
  AnswerAssembler,
  answerFrames,
  decodeForwardRequests,
  forwardRequestFrame,
} from '../../../../src/member/writes/forwarding.ts';
import { bulkReply } from '../../../../src/base/reply.ts';
import { FIRST_GENERATION, parseClusterId, parseMemberId } from '../../../../src/base/ids.ts';
import type { Clock } from '../../../../src/base/clock.ts';
import type { MemberId } from '../../../../src/base/ids.ts';
import { systemClock } from '../../../../src/system/clock.ts';
import { systemRandom } from '../../../../src/system/random.ts';
import { present } from '../../../../src/base/assert.ts';
import type { Lane, PeerFrame } from '../../../../src/replication/peers/frame.ts';
import { STALE_CONNECTION_AGE_MS, STALL_MS } from '../../../../src/replication/peers/connection.ts';
import { encodeHello, encodeHelloAnswer, generateNonce } from '../../../../src/replication/peers/handshake.ts';
import type { PeerIdentity, AcknowledgedPosition } from '../../../../src/replication/peers/handshake.ts';
import { FrameSplitter, lengthPrefixed } from '../../../../src/replication/peers/length-prefix.ts';
import { UNAUTHENTICATED_CONNECTIONS_MAX } from '../../../../src/replication/peers/network.ts';
import type { MemberNetwork } from '../../../../src/replication/peers/network.ts';
import type { PeerAddress, PeerHandler } from '../../../../src/replication/peers/peer-network.ts';
import { openTcpNetwork } from '../../../../src/replication/peers/tcp-transport.ts';
import { eventually } from '../../../support/system.ts';
import { CATALOG } from '../../../../src/catalog.ts';

const CLUSTER = present(parseClusterId('orders'), 'a cluster id');

function memberId(digit: string): MemberId {
  return present(parseMemberId(digit.repeat(16)), 'a member id');
}

class TestPeer implements PeerHandler {
  readonly frames: { from: PeerAddress; frame: PeerFrame; sentAtMs: number }[] = [];
  readonly refusals: string[] = [];
  readonly remembers = new Map<MemberId, AcknowledgedPosition>();
  readonly heard: { from: MemberId; remembered: AcknowledgedPosition | null; framesBefore: number }[] = [];
  readonly unreachable: MemberId[] = [];
  readonly inboundClosed: MemberId[] = [];
  readonly gone: MemberId[] = [];
  readonly alive: MemberId[] = [];
  readonly self: PeerIdentity;
  network: MemberNetwork | null = null;
  isBusyLeader: (id: MemberId) => boolean = () => false;

  readonly onShardLink = (): never => {
    throw new Error('these tests have one shard');
  };

  constructor(digit: string, overrides: Partial<PeerIdentity> = {}) {
    const levels = { featureLevelMin: 1, featureLevelMax: 5, featureLevel: 5 };
    this.self = {
      clusterId: CLUSTER,
      generation: FIRST_GENERATION,
      id: memberId(digit),
      name: `member-${digit}`,
      ...levels,
      ...overrides,
    };
  }

  identity(): PeerIdentity {
    return this.self;
  }
  remembered(id: MemberId): AcknowledgedPosition | null {
    return this.remembers.get(id) ?? null;
  }
  onAcknowledgedPosition(from: PeerAddress, remembered: AcknowledgedPosition | null): void {
    this.heard.push({ from: from.id, remembered, framesBefore: this.frames.length });
  }
  onFrame(from: PeerAddress, frame: PeerFrame, sentAtMs: number): void {
    this.frames.push({ from, frame: 'bytes' in frame ? { ...frame, bytes: Buffer.from(frame.bytes) } : frame, sentAtMs });
  }
  onUnreachable(id: MemberId): void {
    this.unreachable.push(id);
  }
  onInboundClosed(id: MemberId): void {
    this.inboundClosed.push(id);
  }
  onSignOfLife(id: MemberId): void {
    this.alive.push(id);
  }
  onExited(id: MemberId): void {
    this.gone.push(id);
  }
  onRefused(_peer: { readonly name: string }, code: string): void {
    this.refusals.push(code);
  }
}

const open: MemberNetwork[] = [];
const ports = new Map<string, number>();

/** How far the members' clocks are ahead of the machine's clock. */
let aheadMs = 0;
/** While true, the members' timers don't fire, so no member reconnects by itself. */
let isFrozen = false;
let stallMs = STALL_MS;
const clock: Clock = {
  ...systemClock,
  monotonicMs: () => systemClock.monotonicMs() + aheadMs,
  schedule: (delayMs, callback) =>
    isFrozen ? () => undefined : systemClock.schedule(delayMs === STALL_MS ? stallMs : delayMs, callback),
};

async function listen(peer: TestPeer, secret: string | (() => string | null) = 'a shared secret'): Promise<MemberNetwork> {
  const resolve = (name: string): { host: string; port: number } | null => {
    const port = ports.get(name);
    return port === undefined ? null : { host: '127.0.0.1', port };
  };
  const { network, port } = await openTcpNetwork(
    {
      host: '127.0.0.1',
      port: 0,
      resolve,
      secret: typeof secret === 'string' ? () => secret : secret,
      clock,
      random: systemRandom,
    },
    peer,
  );
  peer.network = network;
  ports.set(peer.self.name, port);
  open.push(network);
  return network;
}

afterEach(async () => {
  await Promise.all(open.splice(0).map((network) => network.close()));
  ports.clear();
  aheadMs = 0;
  isFrozen = false;
  stallMs = STALL_MS;
});

function protocol(text: string): PeerFrame {
  return { type: 'protocol', since: 0, bytes: Buffer.from(text) };
}

/** Returns a port that refuses connections. */
async function closedPort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', () => resolve()));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  return typeof address === 'object' && address ? address.port : 0;
}

async function sendUntilTaken(from: TestPeer, to: TestPeer, frame: PeerFrame, lane: Lane = 'control'): Promise<void> {
  await eventually('the frame is taken', () => from.network?.send({ id: to.self.id, name: to.self.name }, lane, frame) ?? false);
}

describe('the network between members', () => {
  test('frames arrive complete and in order, with the sender and its time', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    await listen(b);
    await sendUntilTaken(a, b, protocol('first'), 'bulk');
    const big = Buffer.alloc(3 * 1024 * 1024, 7);
    a.network?.send({ id: b.self.id, name: b.self.name }, 'bulk', { type: 'protocol', since: 0, bytes: Buffer.from(big) });
    a.network?.send({ id: b.self.id, name: b.self.name }, 'bulk', { type: 'membership-query' });
    await eventually('all frames arrived', () => b.frames.length === 3);
    expect(b.frames.map(({ frame }) => frame.type)).toEqual(['protocol', 'protocol', 'membership-query']);
    expect(b.frames[0]).toMatchObject({ from: { id: a.self.id, name: 'member-a' } });
    const second = b.frames[1]?.frame;
    expect(second?.type === 'protocol' && Buffer.compare(second.bytes, big)).toBe(0);
    expect(Math.abs((b.frames[0]?.sentAtMs ?? 0) - systemClock.wallMs())).toBeLessThan(60_000);
  });

  test('a flushed frame leaves before the end of the turn', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    const network = await listen(a);
    await listen(b);
    await sendUntilTaken(a, b, protocol('first'));
    network.send(b.self, 'control', protocol('flushed'));
    network.flush();
    // This discards whatever hasn't left.
    network.setPeers([]);
    await eventually('both frames arrived', () => b.frames.length === 2);
  });

  test('S18: a sign of life counts only while the connection that it names is open', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    const network = await listen(a);
    await listen(b);
    await sendUntilTaken(a, b, protocol('first'));
    const signs = network.signsOfLife();
    expect(signs).toMatchObject([{ host: '127.0.0.1', port: ports.get('member-b'), usesTls: false }]);
    const { hex, port } = signs[0]!;
    const send = (text: string) => new Promise((done) => connect(port, '127.0.0.1').on('close', done).write(text, 'hex'));
    await send(`${hex.slice(0, -1)}${hex.endsWith('0') ? 1 : 0}`);
    expect(b.alive).toEqual([]);
    await send(hex);
    expect(b.alive).toEqual([a.self.id]);
    network.setPeers([]);
    await eventually('it no longer counts', async () => {
      const { length } = b.alive;
      await send(hex);
      return b.alive.length === length;
    });
    expect(b.refusals).toEqual([]);
  });

  test('S12: before the first frame, both sides learn what the other remembers of them', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    a.remembers.set(b.self.id, { term: 7, position: { term: 6, index: 42 } });
    b.remembers.set(a.self.id, { term: 3, position: { term: 2, index: 9 } });
    await listen(a);
    await listen(b);
    await sendUntilTaken(a, b, protocol('x'));
    await eventually('the frame arrived', () => b.frames.length === 1);
    expect(b.heard[0]).toEqual({ from: a.self.id, remembered: { term: 7, position: { term: 6, index: 42 } }, framesBefore: 0 });
    expect(a.heard[0]).toMatchObject({ from: b.self.id, remembered: { term: 3, position: { term: 2, index: 9 } } });
  });

  test('S12: once a member has connected again, the connection of its earlier process is ignored', async () => {
    const [a, before, after] = [new TestPeer('a'), new TestPeer('b'), new TestPeer('b')];
    await listen(a);
    await listen(before);
    await sendUntilTaken(before, a, protocol('from the one before'));
    await eventually('it arrived', () => a.frames.length === 1);
    await listen(after);
    await sendUntilTaken(after, a, protocol('from the one after'));
    await eventually('the connection of the one before is closed', () => before.unreachable.includes(a.self.id));
  });

  test('a member that returns with another address gets messages there, even if the old connection is open', async () => {
    const [a, before, after] = [new TestPeer('a'), new TestPeer('b'), new TestPeer('b')];
    await listen(a);
    await listen(before);
    await sendUntilTaken(a, before, protocol('to the one before'));
    await eventually('it arrived', () => before.frames.length === 1);
    aheadMs += STALE_CONNECTION_AGE_MS;
    await listen(after);
    await sendUntilTaken(after, a, protocol('after the restart'));
    await eventually('the old connection is given up', () => a.unreachable.includes(after.self.id));
    await sendUntilTaken(a, after, protocol('to the one after'));
    await eventually('it arrived at the new address', () => after.frames.length === 1);
    // The connection that the new member opened is recent, so it stays open.
    expect(after.unreachable).toEqual([]);
  });

  test('S19: frames of a peer without the secret are rejected', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a, 'one secret');
    await listen(b, 'another secret');
    a.network?.send({ id: b.self.id, name: b.self.name }, 'control', protocol('x'));
    await eventually('the dialer found out', () => a.refusals.includes('wrong-secret'));
    expect(b.frames).toEqual([]);
    expect(b.heard).toEqual([]);
  });

  test('S19: both sides of a connection must prove that they know the secret', async () => {
    const honest = new TestPeer('b');
    await listen(honest);
    const socket = connect(present(ports.get('member-b'), 'b listens'), '127.0.0.1');
    await new Promise<void>((resolve) => socket.once('connect', () => resolve()));
    socket.write(Buffer.from([5, 0, 0, 0, 1, 2, 3, 4, 5]));
    await new Promise<void>((resolve) => socket.once('close', () => resolve()));
    expect(honest.frames).toEqual([]);
    expect(honest.refusals).toEqual(['not-serving']);
  });

  test.each([
    ['another cluster', { clusterId: present(parseClusterId('payments'), 'id') }, 'other-cluster'],
    ['a higher generation (S5)', { generation: { number: 2, id: 'f'.repeat(16) } }, 'higher-generation'],
    ['a lower generation (S5)', { generation: { number: 0, id: 'f'.repeat(16) } }, 'lower-generation'],
    ['the same generation number with another id (S5)', { generation: { number: 1, id: 'f'.repeat(16) } }, 'other-generation'],
    ['an active feature level that we do not support (S16)', { featureLevelMax: 6, featureLevel: 6 }, 'feature-level'],
    ['support only for feature levels below 5 (S16)', { featureLevelMax: 4, featureLevel: 4 }, 'feature-level'],
  ])('a member with %s is rejected with this reason', async (_what, overrides, code) => {
    const [a, b] = [new TestPeer('a', overrides), new TestPeer('b')];
    await listen(a);
    await listen(b);
    a.network?.send({ id: b.self.id, name: b.self.name }, 'control', protocol('x'));
    await eventually('the acceptor refused', () => b.refusals.includes(code));
    expect(b.frames).toEqual([]);
  });

  test("S5: members of two generations learn each other's and exchange no frames", async () => {
    const [old, recovered] = [new TestPeer('a'), new TestPeer('b', { generation: { number: 2, id: 'e'.repeat(16) } })];
    await listen(old);
    await listen(recovered);
    // Either side may dial, and the id that the dialer expects doesn't matter.
    old.network?.send({ id: memberId('c'), name: 'member-b' }, 'control', protocol('x'));
    await eventually('both report the other generation', () => old.refusals.length > 0 && recovered.refusals.length > 0);
    recovered.network?.send({ id: old.self.id, name: 'member-a' }, 'control', protocol('x'));
    const [before, beforeRecovered] = [old.refusals.length, recovered.refusals.length];
    await eventually(
      'both report the other generation again',
      () => old.refusals.length > before && recovered.refusals.length > beforeRecovered,
    );
    expect(new Set(old.refusals)).toEqual(new Set(['higher-generation']));
    expect(new Set(recovered.refusals)).toEqual(new Set(['lower-generation']));
    expect([...old.frames, ...recovered.frames]).toEqual([]);
  });

  test('S5, S19: without the secret, neither a client nor a server can claim a higher generation', async () => {
    const [member, stranger] = [new TestPeer('a'), new TestPeer('b', { generation: { number: 9, id: 'e'.repeat(16) } })];
    await listen(member, 'the secret');
    await listen(stranger, 'a guess');
    stranger.network?.send({ id: member.self.id, name: 'member-a' }, 'control', protocol('x'));
    await eventually('the unauthenticated client was rejected', () => stranger.refusals.includes('wrong-secret'));
    member.network?.send({ id: stranger.self.id, name: 'member-b' }, 'control', protocol('x'));
    await eventually('the member was rejected', () => member.refusals.includes('wrong-secret'));
    // A rejection proves nothing either, because the server has not shown that it knows the secret.
    const liar = createServer((socket) => {
      const message = 'believe me';
      socket.on('error', () => undefined);
      socket.resume();
      socket.end(lengthPrefixed(encodeHelloAnswer({ type: 'refused', code: 'higher-generation', message })));
    });
    await new Promise<void>((resolve) => liar.listen(0, '127.0.0.1', () => resolve()));
    const address = liar.address();
    ports.set('member-c', typeof address === 'object' && address ? address.port : 0);
    member.network?.send({ id: memberId('c'), name: 'member-c' }, 'control', protocol('x'));
    await eventually('the member received the false claim', () => member.refusals.includes('not-serving'));
    expect(member.refusals).not.toContain('higher-generation');
    await new Promise((resolve) => liar.close(resolve));
  });

  test('S2: a peer with the expected name but another id is rejected', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    await listen(b);
    a.network?.send({ id: memberId('c'), name: 'member-b' }, 'control', protocol('x'));
    await eventually('the dialer got the reason', () => a.refusals.includes('other-member'));
    expect(b.frames).toEqual([]);
  });

  test('S19: what a rejected peer sends afterwards is not stored', async () => {
    const [member, stranger] = [new TestPeer('a'), new TestPeer('b')];
    await listen(member);
    const socket = connect({ port: present(ports.get('member-a'), 'a listens'), host: '127.0.0.1', allowHalfOpen: true });
    socket.on('error', () => undefined);
    const hello = {
      identity: stranger.self,
      lane: 'control',
      expected: memberId('c'),
      nonce: generateNonce(systemRandom),
    } as const;
    socket.write(lengthPrefixed(encodeHello(hello)));
    await eventually('the peer is rejected', () => member.refusals.includes('other-member'));
    const push = jest.spyOn(FrameSplitter.prototype, 'push');
    await new Promise((resolve) => socket.write(Buffer.alloc(16 * 1024 * 1024), resolve));
    socket.destroy();
    const { length } = push.mock.calls;
    push.mockRestore();
    expect(length).toBe(0);
  });

  test('a frame above the limit ends the connection before it is stored', async () => {
    const b = new TestPeer('b');
    await listen(b);
    const socket = connect(present(ports.get('member-b'), 'b listens'), '127.0.0.1');
    const header = Buffer.alloc(4);
    header.writeUInt32LE(0x4000_0000, 0);
    socket.write(header);
    await new Promise<void>((resolve) => socket.once('close', () => resolve()));
    expect(b.refusals).toEqual(['not-serving']);
  });

  test('a request and an answer longer than the queue arrive, with the frames after them, and their value stays intact', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    const network = await listen(a);
    await listen(b);
    await sendUntilTaken(a, b, protocol('first'), 'bulk');
    const value = Buffer.alloc(101 * 1024 * 1024, 'abcdefg');
    const exchange = async (frames: readonly PeerFrame[]): Promise<PeerFrame[]> => {
      await eventually('earlier frames have arrived', () => b.frames.length > 0);
      b.frames.length = 0;
      const all = [...frames, protocol('after')];
      expect(all.map((frame) => network.send(b.self, 'bulk', frame))).not.toContain(false);
      await eventually('all frames have arrived', () => b.frames.length === all.length);
      return b.frames.map(({ frame }) => frame);
    };
    const operation = { type: 'shard', step: { type: 'any' } as never, payload: value } as const;
    const [request] = await exchange([forwardRequestFrame(3, [{ request: 1, operation }])]);
    const arrived =
      request?.type === 'forward-request' ? decodeForwardRequests(request.bytes, CATALOG).requests[0]?.operation : null;
    expect(arrived?.type === 'shard' && arrived.payload.equals(value)).toBe(true);

    const frames = await exchange([...answerFrames([{ request: 1, outcome: { type: 'replied', reply: bulkReply(value) } }])]);
    const assembler = new AnswerAssembler();
    const outcome = frames.flatMap((frame) => (frame.type === 'forward-answer' ? assembler.push(frame) : []))[0]?.outcome;
    expect(outcome?.type === 'replied' && outcome.reply.type === 'bulk' && value.equals(outcome.reply.bytes)).toBe(true);
    expect(value.length).toBe(101 * 1024 * 1024);
  });

  test('S18: a connection that takes no bytes is closed, but not while it leads to a busy leader', async () => {
    stallMs = 20;
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    const network = await listen(a);
    await listen(b);
    const [port, sockets] = [ports.get(b.self.name)!, [] as Socket[]];
    const relay = createServer((socket) => {
      const onward = connect(port, '127.0.0.1');
      for (const each of [socket, onward]) sockets.push(each.on('error', () => undefined));
      socket.pipe(onward).pipe(socket);
    });
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    ports.set(b.self.name, (relay.address() as AddressInfo).port);
    try {
      await sendUntilTaken(a, b, protocol('first'), 'bulk');
      await eventually('it has arrived', () => b.frames.length > 0);
      let stalls = 0;
      a.isBusyLeader = (id) => id === b.self.id && (stalls += 1) <= 5;
      for (const socket of sockets) socket.unpipe().pause();
      for (let left = 40; left > 0; left -= 1) network.send(b.self, 'bulk', protocol('x'.repeat(1_000_000)));
      await eventually('the connection is closed', () => a.unreachable.length > 0);
      expect(stalls).toBe(6);
    } finally {
      for (const socket of sockets) socket.destroy();
      relay.close();
    }
  });

  test('S17: a backlog of short frames reaches the socket in parts, because TLS copies each write twice', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    const network = await listen(a);
    await listen(b);
    await sendUntilTaken(a, b, protocol('first'), 'bulk');
    let mostBytes = 0;
    const writev = Reflect.get(Socket.prototype, '_writev')!;
    const spy = jest.spyOn(Socket.prototype as Required<Socket>, '_writev').mockImplementation(function (this: Socket, ...call) {
      mostBytes = Math.max(mostBytes, this.writableLength);
      writev.apply(this, call);
    });
    const texts = Array.from({ length: 300 }, (_, at) => String(at).padEnd(100_000));
    for (const text of texts) network.send(b.self, 'bulk', protocol(text));
    await eventually('all frames have arrived', () => b.frames.length > texts.length).finally(() => spy.mockRestore());
    expect(mostBytes / 2 ** 20).toBeCloseTo(2, 0);
    expect(b.frames.slice(1).every(({ frame }, at) => 'bytes' in frame && String(frame.bytes) === texts[at])).toBe(true);
  });

  test('S17: frames that nobody waits for take one queue for all members, and leave room for others', async () => {
    const [a, others] = [new TestPeer('a'), ['b', 'c', 'd', 'e'].map((name) => new TestPeer(name))];
    const network = await listen(a);
    for (const peer of others) {
      await listen(peer);
      await sendUntilTaken(a, peer, protocol('first'), 'bulk');
    }
    const frame = { type: 'channel-calls', request: 1, afterIndex: 0, bytes: Buffer.alloc(2 ** 20) } as const;
    let mib = 0;
    for (const peer of others) while (network.send(peer.self, 'bulk', { ...frame, isUnawaited: true })) mib += 1;
    expect(mib).toBe(96);
    expect(others.map((peer) => network.send(peer.self, 'bulk', frame))).not.toContain(false);
  });

  test('a peer whose process has ended is gone as soon as its machine refuses a connection', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    const ended = await listen(b);
    await sendUntilTaken(a, b, protocol('x'));
    await sendUntilTaken(b, a, protocol('y'));
    await ended.close();
    await eventually('a noticed', () => a.gone.includes(b.self.id));
  });

  test('a peer that refuses connections but still sends is not gone', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    await listen(b);
    await sendUntilTaken(b, a, protocol('x'));
    await eventually('it arrived', () => a.frames.length === 1);
    ports.set('member-b', await closedPort());
    a.network?.setPeers([{ id: b.self.id, name: b.self.name }]);
    await expect(eventually('a considers b gone', () => a.gone.length > 0, 500)).rejects.toThrow();
    await b.network?.close();
    await eventually('a noticed', () => a.gone.includes(b.self.id));
  });

  test('a peer that refused connections before it started is not gone when its connections break later', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    ports.set('member-b', await closedPort());
    a.network?.setPeers([{ id: b.self.id, name: b.self.name }]);
    await eventually('a was refused', () => a.gone.length > 0);
    await listen(b);
    await sendUntilTaken(a, b, protocol('x'));
    await sendUntilTaken(a, b, protocol('x'), 'bulk');
    await sendUntilTaken(b, a, protocol('first'));
    await eventually('it arrived', () => a.frames.length === 1);
    a.gone.length = 0;
    b.network?.setPeers([]);
    await sendUntilTaken(b, a, protocol('second'));
    await eventually('it arrived on another connection', () => a.frames.length === 2);
    expect(a.gone).toEqual([]);
  });

  test('an unreachable peer is contacted as soon as it connects to us', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    isFrozen = true;
    a.network?.setPeers([{ id: b.self.id, name: b.self.name }]);
    await listen(b);
    b.network?.setPeers([{ id: a.self.id, name: a.self.name }]);
    await sendUntilTaken(a, b, protocol('x'));
  });

  test('S19: unauthenticated connections, however many, do not keep members out', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    await listen(b);
    const port = present(ports.get('member-a'), 'a listens');
    let isOn = true;
    const strangers = new Set<Socket>();
    const connectStranger = (): void => {
      if (!isOn) return;
      const socket = connect(port, '127.0.0.1');
      strangers.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => {
        strangers.delete(socket);
        setImmediate(connectStranger);
      });
    };
    for (let count = 0; count < UNAUTHENTICATED_CONNECTIONS_MAX + 12; count += 1) connectStranger();
    await eventually('the limit of connections is reached', () => strangers.size >= UNAUTHENTICATED_CONNECTIONS_MAX);
    await sendUntilTaken(b, a, protocol('x'));
    await eventually('it arrived', () => a.frames.length === 1);
    isOn = false;
    for (const socket of strangers) socket.destroy();
  });

  test('S19: while the secret cannot be read, handshakes are rejected; afterwards they succeed', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    const secrets = new Map<TestPeer, string | null>([
      [a, null],
      [b, 'a shared secret'],
    ]);
    for (const peer of [a, b]) await listen(peer, () => secrets.get(peer) ?? null);
    a.network?.setPeers([{ id: b.self.id, name: b.self.name }]);
    b.network?.setPeers([{ id: a.self.id, name: a.self.name }]);
    await eventually('both refused', () => a.refusals.includes('not-serving') && b.refusals.includes('not-serving'));
    expect([...a.heard, ...b.heard]).toEqual([]);
    secrets.set(a, 'a shared secret');
    await sendUntilTaken(a, b, protocol('x'));
    await sendUntilTaken(b, a, protocol('y'));
  });

  test("a member learns that a peer's incoming connection was closed, even if it can still reach the peer", async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    await listen(b);
    await sendUntilTaken(a, b, protocol('x'), 'bulk');
    await sendUntilTaken(b, a, protocol('y'), 'bulk');
    await eventually('both arrived', () => a.frames.length + b.frames.length === 2);
    expect(b.inboundClosed).toEqual([]);
    a.network?.setPeers([]);
    await eventually('b noticed', () => b.inboundClosed.length > 0);
    expect(b.inboundClosed).toEqual([a.self.id]);
    expect(b.unreachable).toEqual([]);
  });

  test('a peer that disconnects is reported as unreachable, and contacted again', async () => {
    const [a, b] = [new TestPeer('a'), new TestPeer('b')];
    await listen(a);
    const first = await listen(b);
    await sendUntilTaken(a, b, protocol('x'));
    await first.close();
    await eventually('a noticed', () => a.unreachable.includes(b.self.id));
    const again = new TestPeer('b');
    await listen(again);
    await sendUntilTaken(a, again, protocol('y'));
    await eventually('the frame arrived', () => again.frames.length === 1);
    expect(a.network?.supportedLevels(b.self.id)).toEqual({ min: 1, max: 5 });
  });
});
