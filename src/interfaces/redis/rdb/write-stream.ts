/** Writes a stream as Redis 7.0 does. streams.ts reads it, and describes the format. */
import { ByteWriter } from '../../../base/bytes.ts';
import { FIRST_ID, millisecondsOf, sequenceOf } from '../../../storage/keyspace/values/stream-id.ts';
import type { StreamId } from '../../../storage/keyspace/values/stream-id.ts';
import { NO_CONSUMER } from '../../../storage/keyspace/values/consumer-groups.ts';
import type { ConsumerGroups, Group } from '../../../storage/keyspace/values/consumer-groups.ts';
import { NODE_BYTES_MAX, NODE_ENTRIES_MAX } from '../../../storage/keyspace/values/stream-nodes.ts';
import type { StreamValue } from '../../../storage/keyspace/values/stream.ts';
import type { RdbOutput } from './output.ts';
import type { Writing } from './write-value.ts';

const SAME_FIELDS = 2;
/** Counting this many nodes takes about a millisecond. */
const NODES_PER_PAUSE = 16;
const PENDING_PER_PAUSE = 1024;
const NO_NAME = Buffer.alloc(0);

interface Message {
  readonly id: StreamId;
  readonly fields: readonly Buffer[];
}

type Node = readonly [Message, ...Message[]];

export function* writeStream(out: RdbOutput, stream: StreamValue): Writing {
  let nodes = 0;
  for (const _node of nodesOf(stream)) if (++nodes % NODES_PER_PAUSE === 0) yield;
  out.number(nodes);
  for (const node of nodesOf(stream)) {
    out.string(node[0].id).string(packOf(node));
    if (out.isFull) yield;
  }
  const { lastId, maxDeletedId, entriesAdded } = stream.summary;
  out.number(stream.size);
  for (const id of [lastId, stream.first?.id ?? FIRST_ID, maxDeletedId]) writeId(out, id);
  out.number(BigInt.asUintN(64, entriesAdded)).number(stream.groups.count);
  for (const group of stream.groups.all()) yield* writeGroup(out, stream.groups, group);
}

function writeId(out: RdbOutput, id: StreamId): RdbOutput {
  return out.number(millisecondsOf(id)).number(sequenceOf(id));
}

/** In this format, every pending entry has a consumer. Those that XNACK has released go to the one with an empty name. */
function* writeGroup(out: RdbOutput, groups: ConsumerGroups, group: Group): Writing {
  writeId(out.string(group.name), group.lastId).number(BigInt.asUintN(64, group.entriesRead));
  out.number(groups.pendingCount(group));
  const unnamed = groups.consumer(group, NO_NAME);
  const isUnnamed = (consumer: number): boolean => consumer === NO_CONSUMER || consumer === unnamed?.number;
  let unnamedCount = 0;
  for (const { id, consumer, deliveredMs, deliveries } of groups.pendingFrom(group, FIRST_ID)) {
    out.raw(id).time(deliveredMs).number(BigInt.asUintN(64, deliveries));
    if (isUnnamed(consumer)) unnamedCount += 1;
    if (out.isFull) yield;
  }
  out.number(groups.consumerCount(group) + (!unnamed && unnamedCount > 0 ? 1 : 0));
  if (unnamed || unnamedCount > 0) {
    out.string(NO_NAME).time(unnamed?.seenMs ?? 0);
    out.number(unnamedCount);
    let scanned = 0;
    for (const { id, consumer } of groups.pendingFrom(group, FIRST_ID)) {
      if (isUnnamed(consumer)) out.raw(id);
      if (++scanned % PENDING_PER_PAUSE === 0) yield;
    }
  }
  for (const consumer of groups.consumers(group)) {
    if (consumer.name.length === 0) continue;
    out.string(consumer.name).time(consumer.seenMs).number(groups.pendingCountOf(consumer));
    for (const { id } of groups.pendingFrom(group, FIRST_ID, consumer)) if (out.raw(id).isFull) yield;
    if (out.isFull) yield;
  }
  if (out.isFull) yield;
}

function* nodesOf(stream: StreamValue): Generator<Node, void, undefined> {
  let node: [Message, ...Message[]] | null = null;
  let nodeBytes = 0;
  for (const entry of stream.entriesFrom(0)) {
    const message = { id: entry.id, fields: [...entry.fields] };
    const bytes = message.fields.reduce((sum, { length }) => sum + length + 2, 0);
    if (node && node.length < NODE_ENTRIES_MAX && nodeBytes + bytes < NODE_BYTES_MAX) node.push(message);
    else {
      if (node) yield node;
      [node, nodeBytes] = [[message], 0];
    }
    nodeBytes += bytes;
  }
  if (node) yield node;
}

function packOf(node: Node): Buffer {
  const [first] = node;
  const names = first.fields.filter((_word, at) => at % 2 === 0);
  const pack = new Listpack().integer(node.length).integer(0).integer(names.length);
  for (const name of names) pack.string(name);
  pack.integer(0);
  for (const { id, fields } of node) {
    const isSame = fields.length === 2 * names.length && names.every((name, at) => fields[2 * at]?.equals(name));
    pack.integer(isSame ? SAME_FIELDS : 0);
    for (const half of [millisecondsOf, sequenceOf]) pack.integer(BigInt.asIntN(64, half(id) - half(first.id)));
    if (!isSame) pack.integer(fields.length / 2);
    for (const [at, word] of fields.entries()) if (!isSame || at % 2 === 1) pack.string(word);
    pack.integer(isSame ? names.length + 3 : fields.length + 4);
  }
  return pack.finish();
}

/** The largest length of an element that fits into one, two, three and four bytes behind it. Redis 7.0 expects one more byte for the last three. */
const BACK_LENGTHS_MAX = [2 ** 7 - 1, 2 ** 14 - 1, 2 ** 21 - 1, 2 ** 28 - 1];
const UNKNOWN_COUNT = 0xffff;

class Listpack {
  readonly #out = new ByteWriter().zeros(6);
  #count = 0;

  integer(value: number | bigint): this {
    const start = this.#out.length;
    if (value >= 0 && value < 2 ** 7) this.#out.uint8(Number(value));
    else if (value >= -(2 ** 15) && value < 2 ** 15) this.#out.uint8(0xf1).uint16(Number(value) & 0xffff);
    else {
      const bits = BigInt.asUintN(64, BigInt(value));
      this.#out.uint8(0xf4).uint32(Number(bits & 0xffff_ffffn));
      this.#out.uint32(Number(bits >> 32n));
    }
    return this.#endElement(start);
  }

  string(bytes: Buffer): this {
    const [start, { length }] = [this.#out.length, bytes];
    if (length < 2 ** 6) this.#out.uint8(0x80 | length);
    else if (length < 2 ** 12) this.#out.uint8(0xe0 | (length >> 8)).uint8(length & 0xff);
    else this.#out.uint8(0xf0).uint32(length);
    this.#out.raw(bytes);
    return this.#endElement(start);
  }

  finish(): Buffer {
    const bytes = this.#out.uint8(0xff).view();
    bytes.writeUInt16LE(Math.min(this.#count, UNKNOWN_COUNT), bytes.writeUInt32LE(bytes.length));
    return bytes;
  }

  #endElement(start: number): this {
    const length = this.#out.length - start;
    const highest = BACK_LENGTHS_MAX.filter((lengthMax) => length > lengthMax).length;
    for (let at = highest; at >= 0; at -= 1) this.#out.uint8(((length >>> (7 * at)) & 0x7f) | (at === highest ? 0 : 0x80));
    this.#count += 1;
    return this;
  }
}
