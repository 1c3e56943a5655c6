/**
 * Finds out whether this member has missed a message (rule S36). Every sender numbers its messages, and members tell each other the highest
 * numbers that they know. So a loss shows even if it was the sender's last message, and the sender has failed since.
 */
import type { ByteReader, ByteWriter } from '../../base/bytes.ts';
import { MESSAGE_LATE_MS, TICK_MS } from '../settings/limits.ts';

/** The streams with the oldest last messages are forgotten first. */
const STREAMS_MAX = 1024;
/** For one stream. Further gaps count as lost at once. */
const GAPS_MAX = 1024;
/** The clock that has measured an age may run faster than this member's. */
const CERTAIN_AGE_SHARE = 3 / 4;

/** How far a stream of messages has got. */
export interface Position {
  readonly stream: number;
  /** The number of messages so far. */
  readonly count: number;
  /** The last one is at least this old. */
  readonly ageMs: number;
  /** The shard whose members get these messages from their log instead; null if there is none. */
  readonly skippedShard: number | null;
}

export function writePosition(writer: ByteWriter, { stream, count, ageMs, skippedShard }: Position): ByteWriter {
  return writer
    .uint53(stream)
    .uint53(count)
    .uint53(Math.max(0, Math.floor(ageMs)))
    .uint32(skippedShard === null ? 0 : skippedShard + 1);
}

/** @throws MalformedBytesError */
export function readPosition(reader: ByteReader): Position {
  const [stream, count, ageMs, shard] = [reader.uint53(), reader.uint53(), reader.uint53(), reader.uint32()];
  return { stream, count, ageMs, skippedShard: shard === 0 ? null : shard - 1 };
}

/** Messages that haven't arrived yet. Between shards, they can take different ways, so a later one proves no loss. */
interface Gap {
  first: number;
  last: number;
  /** They were published before this time. */
  beforeMs: number;
  ticks: number;
}

interface Stream {
  count: number;
  lastAtMs: number;
  readonly skippedShard: number | null;
  /** Oldest first. */
  gaps: Gap[];
}

export class MessageStreams {
  readonly #shard: number;
  readonly #onMissed: (beforeMs: number) => void;
  readonly #streams = new Map<number, Stream>();

  /** @param onMissed gets the time before which the lost messages were published */
  constructor(shard: number, onMissed: (beforeMs: number) => void) {
    this.#shard = shard;
    this.#onMissed = onMissed;
  }

  get isEmpty(): boolean {
    return this.#streams.size === 0;
  }

  positions(nowMs: number): readonly Position[] {
    return Array.from(this.#streams, ([id, stream]) => positionOf(id, stream, nowMs));
  }

  /** Numbers a message of this member. Returns the position before it. */
  send(id: number, skippedShard: number | null, nowMs: number): Position {
    const previous = positionOf(id, this.#streams.get(id) ?? this.#add(id, skippedShard, nowMs), nowMs);
    this.learn({ stream: id, count: previous.count + 1, ageMs: 0, skippedShard }, nowMs);
    return previous;
  }

  /** Makes up a message that never arrives, so that those who had subscribed by this time are disconnected. */
  announceLoss(id: number, skippedShard: number | null, atMs: number, nowMs: number): void {
    // The time is already the latest possible one, so it needs no allowance for clocks.
    this.learn({ stream: id, count: 1, ageMs: (nowMs - atMs) / CERTAIN_AGE_SHARE, skippedShard }, nowMs);
  }

  /** The message after this position has arrived. */
  receive(previous: Position, nowMs: number): void {
    const stream = this.learn(previous, nowMs);
    const number = previous.count + 1;
    if (number > stream.count) [stream.count, stream.lastAtMs] = [number, nowMs];
    else fill(stream.gaps, number);
  }

  /** All messages up to this position have to arrive soon, unless they already have. */
  learn({ stream: id, count, ageMs, skippedShard }: Position, nowMs: number): Stream {
    const known = this.#streams.get(id);
    const stream = known ?? this.#add(id, skippedShard, nowMs);
    if (count <= stream.count) return stream;
    // A member that has just started lacks all earlier messages, but later subscribers don't miss them.
    const beforeMs = known ? nowMs : nowMs - CERTAIN_AGE_SHARE * ageMs;
    const [first, newest] = [stream.count + 1, stream.gaps.at(-1)];
    [stream.count, stream.lastAtMs] = [count, nowMs - ageMs];
    if (skippedShard === this.#shard) return stream;
    if (newest?.ticks === 0 && newest.last + 1 === first && newest.beforeMs >= nowMs - TICK_MS)
      [newest.last, newest.beforeMs] = [count, beforeMs];
    else stream.gaps.push({ first, last: count, beforeMs, ticks: 0 });
    return stream;
  }

  /** Ticks stand still while this member is too busy to read messages. */
  tick(): void {
    for (const stream of this.#streams.values()) {
      const { gaps } = stream;
      if (gaps.length === 0) continue;
      for (const gap of gaps) gap.ticks += 1;
      const isLost = ({ ticks }: Gap): boolean => ticks * TICK_MS >= MESSAGE_LATE_MS || gaps.length > GAPS_MAX;
      stream.gaps = gaps.filter((gap) => !isLost(gap));
      for (const { beforeMs } of gaps.filter(isLost)) this.#onMissed(beforeMs);
    }
    if (this.#streams.size <= STREAMS_MAX) return;
    const newestFirst = [...this.#streams].sort(([, left], [, right]) => right.lastAtMs - left.lastAtMs);
    for (const [id, { gaps }] of newestFirst.slice(STREAMS_MAX)) if (gaps.length === 0) this.#streams.delete(id);
  }

  #add(id: number, skippedShard: number | null, nowMs: number): Stream {
    const stream = { count: 0, lastAtMs: nowMs, skippedShard, gaps: [] };
    this.#streams.set(id, stream);
    return stream;
  }
}

function positionOf(stream: number, { count, lastAtMs, skippedShard }: Stream, nowMs: number): Position {
  return { stream, count, ageMs: nowMs - lastAtMs, skippedShard };
}

function fill(gaps: Gap[], number: number): void {
  const at = gaps.findIndex(({ first, last }) => first <= number && number <= last);
  const gap = gaps[at];
  if (!gap) return;
  if (gap.first === gap.last) gaps.splice(at, 1);
  else if (gap.first === number) gap.first += 1;
  else if (gap.last === number) gap.last -= 1;
  else gaps.splice(at, 1, { ...gap, last: number - 1 }, { ...gap, first: number + 1 });
}
