/** Streaming a snapshot between two members (Raft paper §7; thesis §5): chunks, rate limit, and resuming an interrupted stream. */
import { describe, expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { encodeBatch } from '../../../../src/storage/keyspace/commands/batch-codec.ts';
import {
  CHUNK_BYTES,
  CHUNKS_IN_FLIGHT_MAX,
  PARTIAL_AGE_MS_MAX,
  SnapshotSender,
  TRANSFER_STALL_MS,
} from '../../../../src/member/snapshots/sender.ts';
import { SnapshotReceiver } from '../../../../src/member/snapshots/receiver.ts';
import type { ReceivedSnapshot } from '../../../../src/member/snapshots/receiver.ts';
import type { PeerFrame, SnapshotChunk } from '../../../../src/replication/peers/frame.ts';
import { idOf } from '../../../support/raft-member.ts';
import { settle, VirtualTime } from '../../../support/virtual-time.ts';
import { commandOf } from '../../../support/commands.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { memoryPages } from '../../../support/memory-pages.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { outgoingStream } from '../../../../src/member/snapshots/outgoing.ts';
import { IncomingSnapshot } from '../../../../src/member/snapshots/incoming.ts';
import { deflateOf } from '../../../../src/member/ports.ts';

const ignore = (): void => undefined;
const SENDER = { id: idOf(1), name: 'm-1' };
const RECEIVER = { id: idOf(2), name: 'm-2', role: 'voter' } as const;

function stateOf(...values: string[]): StateMachine {
  const state = StateMachine.empty(CATALOG, memoryPages());
  values.forEach((value, position) => {
    const operations = [commandOf('SET', `k${position}`, value)];
    state.apply(position + 1, encodeBatch({ timeMs: 1, operations }));
  });
  return state;
}

class Stream {
  readonly time = new VirtualTime();
  /** While set, the receiver waits for this promise before it saves its checkpoint. */
  held: Promise<null> | null = null;
  readonly chunks: SnapshotChunk[] = [];
  readonly outcomes: { readonly index: number; readonly delivered: boolean }[] = [];
  readonly received: ReceivedSnapshot[] = [];
  /** Returns false to drop the frame. */
  passes: (frame: PeerFrame) => boolean = () => true;
  sender: SnapshotSender;
  receiver: SnapshotReceiver;
  /** What the sender offers next. */
  source: { readonly state: StateMachine; readonly index: number };

  constructor(state: StateMachine, bytesPerSecond = 1e9) {
    this.source = { state, index: 10 };
    const random = new SeededRandom(1);
    this.sender = new SnapshotSender({
      open: async () => {
        const { stateHash, featureLevel } = this.source.state;
        const base = { index: this.source.index, term: 2, configuration: { index: 0, members: [RECEIVER], removed: [] } };
        return outgoingStream({
          fork: this.source.state.fork(),
          header: { base, featureLevel },
          stateHash,
          pageBytes: 0,
          random,
        });
      },
      network: () => ({
        send: (_to, _lane, frame) => this.#toReceiver(frame),
        dialShard: () => null,
        flush: () => undefined,
        supportedLevels: () => null,
        setPeers: () => undefined,
        close: async () => undefined,
      }),
      clock: this.time,
      bytesPerSecond,
      finished: ({ index, state: outcome }) => void this.outcomes.push({ index, delivered: outcome === 'delivered' }),
    });
    const pages = { store: memoryPages().store, save: async () => this.held };
    this.receiver = new SnapshotReceiver({
      accept: async () =>
        new IncomingSnapshot({ pages, catalog: CATALOG, clock: this.time, deflate: deflateOf({}), roomBytes: () => Infinity }),
      clock: this.time,
      reply: (_to, receipt) => {
        if (this.passes(receipt)) this.time.schedule(1, () => this.sender.onReceipt(RECEIVER.id, receipt));
        return true;
      },
      received: async ({ base, state: loaded }, from, leaderTerm) => {
        this.received.push({ from, leaderTerm, base, state: present(loaded, 'a snapshot is loaded') });
        return true;
      },
      log: { debug: ignore, info: ignore, warn: ignore, error: ignore },
    });
  }

  #toReceiver(frame: PeerFrame): boolean {
    if (frame.type === 'snapshot-chunk') this.chunks.push({ ...frame, bytes: Buffer.from(frame.bytes) });
    if (!this.passes(frame) || (frame.type !== 'snapshot-chunk' && frame.type !== 'snapshot-offer')) return true;
    const kept = frame.type === 'snapshot-chunk' ? { ...frame, bytes: Buffer.from(frame.bytes) } : frame;
    this.time.schedule(1, () => this.receiver.onFrame(SENDER, kept));
    return true;
  }

  async start(term = 3): Promise<void> {
    void this.sender.send({ to: RECEIVER, term, indexMin: this.source.index }, false);
    await settle();
  }

  async until(holds: () => boolean): Promise<void> {
    for (let step = 0; !holds(); step += 1) {
      if (step > 20_000) throw new Error('timed out');
      await this.time.advance(1);
    }
  }

  get offsets(): number[] {
    return this.chunks.map(({ offset }) => offset);
  }
}

const BIG = stateOf(...Array.from({ length: 10 }, (_, position) => String(position).repeat(200_000)));

describe('a snapshot in chunks', () => {
  test('§7: arrives complete and can be restored', async () => {
    const stream = new Stream(BIG);
    await stream.start();
    await stream.until(() => stream.outcomes.length === 1);
    expect(stream.outcomes).toEqual([{ index: 10, delivered: true }]);
    expect(stream.received[0]?.state.stateHash).toBe(BIG.stateHash);
    expect(stream.received[0]).toMatchObject({ leaderTerm: 3, base: { index: 10, term: 2 } });
    expect(new Set(stream.offsets).size).toBe(stream.offsets.length);
  });

  test('S18: only a few chunks are in flight', async () => {
    const stream = new Stream(BIG);
    stream.passes = ({ type }) => type !== 'snapshot-receipt' || stream.chunks.length === 0;
    await stream.start();
    await stream.time.advance(1000);
    expect(stream.chunks).toHaveLength(CHUNKS_IN_FLIGHT_MAX);
  });

  test('the rate is limited, however fast the receiver is', async () => {
    const stream = new Stream(BIG, CHUNK_BYTES);
    await stream.start();
    const startedMs = stream.time.monotonicMs();
    await stream.until(() => stream.outcomes.length === 1);
    const seconds = (stream.time.monotonicMs() - startedMs) / 1000;
    const dueSeconds = stream.chunks.reduce((sum, { bytes }) => sum + bytes.length, 0) / CHUNK_BYTES;
    expect(seconds).toBeGreaterThanOrEqual(dueSeconds - 1);
    expect(seconds).toBeLessThan(dueSeconds + 1);
  });

  test('an interrupted transfer of the same snapshot continues, even in a later term', async () => {
    const stream = new Stream(BIG);
    let passed = 0;
    stream.passes = ({ type }) => type !== 'snapshot-chunk' || (passed += 1) <= 3;
    await stream.start();
    await stream.time.advance(500);
    stream.sender.onUnreachable(RECEIVER.id);
    expect(stream.outcomes).toEqual([{ index: 10, delivered: false }]);
    stream.chunks.length = 0;
    stream.passes = () => true;
    await stream.start(4);
    await stream.until(() => stream.outcomes.length === 2);
    expect(stream.offsets[0]).toBe(3 * CHUNK_BYTES);
    expect(stream.received[0]).toMatchObject({ leaderTerm: 4 });
    expect(stream.received[0]?.state.stateHash).toBe(BIG.stateHash);
  });

  test('a transfer of another snapshot starts from the beginning', async () => {
    const stream = new Stream(BIG);
    stream.passes = ({ type }) => type !== 'snapshot-chunk' || stream.chunks.length <= 3;
    await stream.start();
    await stream.time.advance(500);
    stream.sender.onUnreachable(RECEIVER.id);
    const other = stateOf(...Array.from({ length: 10 }, (_, position) => String(9 - position).repeat(200_000)));
    stream.source = { state: other, index: 11 };
    stream.chunks.length = 0;
    stream.passes = () => true;
    await stream.start();
    await stream.until(() => stream.outcomes.length === 2);
    expect(stream.offsets[0]).toBe(0);
    expect(stream.received[0]?.state.stateHash).toBe(other.stateHash);
  });

  test('a lost chunk is requested again, but not those before it', async () => {
    const stream = new Stream(BIG);
    let lost = false;
    stream.passes = (frame) => {
      if (lost || frame.type !== 'snapshot-chunk' || frame.offset !== 2 * CHUNK_BYTES) return true;
      lost = true;
      return false;
    };
    await stream.start();
    await stream.until(() => stream.outcomes.length === 1);
    expect(stream.outcomes).toEqual([{ index: 10, delivered: true }]);
    expect(stream.offsets.filter((offset) => offset < 2 * CHUNK_BYTES)).toHaveLength(2);
    expect(stream.offsets.filter((offset) => offset === 2 * CHUNK_BYTES)).toHaveLength(2);
  });

  test('a transfer without progress is aborted, and its fork ended', async () => {
    const stream = new Stream(BIG);
    stream.passes = ({ type }) => type !== 'snapshot-offer';
    await stream.start();
    stream.sender.expire(TRANSFER_STALL_MS + 1);
    expect(stream.outcomes).toEqual([{ index: 10, delivered: false }]);
    expect(stream.sender.copies).toEqual([]);
  });

  test('the sender waits for a receiver that takes long to install the snapshot', async () => {
    const stream = new Stream(BIG);
    let release = (): void => undefined;
    stream.held = new Promise((resolve) => (release = () => resolve(null)));
    await stream.start();
    for (let waitedMs = 0; waitedMs < 3 * TRANSFER_STALL_MS; waitedMs += 1000) {
      await stream.time.advance(1000);
      stream.receiver.expire(stream.time.monotonicMs());
      stream.sender.expire(stream.time.monotonicMs());
    }
    expect(stream.outcomes).toEqual([]);
    release();
    await stream.until(() => stream.outcomes.length === 1);
    expect(stream.outcomes).toEqual([{ index: 10, delivered: true }]);
  });

  test('a partial snapshot is deleted if nobody continues it', async () => {
    const stream = new Stream(BIG);
    stream.passes = ({ type }) => type !== 'snapshot-chunk' || stream.chunks.length <= 3;
    await stream.start();
    await stream.time.advance(500);
    expect(stream.receiver.active).toBe(true);
    stream.receiver.expire(stream.time.monotonicMs() + PARTIAL_AGE_MS_MAX + 1);
    await settle();
    expect(stream.receiver.active).toBe(false);
  });

  test('an offer of an older term does not replace a newer one', async () => {
    const stream = new Stream(BIG);
    stream.passes = ({ type }) => type !== 'snapshot-chunk';
    await stream.start(5);
    await stream.time.advance(10);
    stream.sender.onUnreachable(RECEIVER.id);
    await stream.start(4);
    await stream.time.advance(10);
    expect(stream.outcomes).toHaveLength(2);
    expect(stream.received).toEqual([]);
  });

  test('but it does once the newer one has stalled, because its sender may be dead', async () => {
    const stream = new Stream(BIG);
    stream.passes = ({ type }) => type !== 'snapshot-chunk';
    await stream.start(5);
    await stream.until(() => stream.chunks.length > 0);
    await stream.time.advance(TRANSFER_STALL_MS + 100);
    stream.sender.onUnreachable(RECEIVER.id);
    stream.passes = () => true;
    await stream.start(4);
    await stream.until(() => stream.outcomes.length === 2);
    expect(stream.received).toHaveLength(1);
  });
});

test('a snapshot with a changed byte is refused', async () => {
  const stream = new Stream(BIG);
  stream.passes = (frame) => {
    if (frame.type === 'snapshot-chunk' && frame.offset === CHUNK_BYTES) frame.bytes.fill(0xff, 100, 101);
    return true;
  };
  await stream.start();
  await stream.until(() => stream.outcomes.length === 1);
  expect([stream.outcomes, stream.received]).toEqual([[{ index: 10, delivered: false }], []]);
});
