/** Calls that a member sends to all members to publish a message, or to reach their subscriptions, clients or scripts, and their results. */
import { ByteReader, ByteWriter, MalformedBytesError } from '../../base/bytes.ts';
import type { Watchdog } from '../replica/watchdog.ts';
import { readPosition, writePosition } from './message-streams.ts';
import type { Position } from './message-streams.ts';
import type { Subscriptions } from './subscriptions.ts';

/** The request number of a frame whose calls get no answer. */
export const UNANSWERED = 0;

interface Message {
  readonly channel: Buffer;
  readonly message: Buffer;
  /** The position of its sender's stream before it. Releases before 0.7.0 send none, and ignore it. */
  readonly previous?: Position;
}

/** Returns the number of receivers. */
export type MessageCall =
  | (Message & { readonly type: 'publish'; readonly isSharded: boolean })
  /** A keyspace notification from another shard. As in Redis Cluster, cluster clients only get those of the shard that they are connected to. */
  | (Message & { readonly type: 'event' });

export type ChannelCall =
  | MessageCall
  /** Returns the number of subscribers of each channel. */
  | { readonly type: 'count'; readonly isSharded: boolean; readonly channels: readonly Buffer[] }
  /** Returns the channels with subscribers. */
  | { readonly type: 'channels'; readonly isSharded: boolean; readonly pattern: Buffer | null }
  /** Returns the patterns with subscribers. */
  | { readonly type: 'patterns' }
  /** See delivery-watch.ts. It is sent as a `clients` call without an origin, which release 0.6.0 passes on and ignores. */
  | { readonly type: 'positions'; readonly bytes: Buffer }
  /** Returns the number of scripts that were stopped. It is sent as a `clients` call without words. */
  | { readonly type: 'kill-scripts' }
  | ClientsCall;

/** CLIENT KILL or UNBLOCK, which return a count, or CLIENT LIST, which returns the lines of each member as one name. */
export interface ClientsCall {
  readonly type: 'clients';
  /** `ClientRegistry.identity` of the caller's member. */
  readonly origin: string;
  readonly words: readonly Buffer[];
}

export function isListing({ words }: ClientsCall): boolean {
  return words[1]?.toString('latin1', 0, 8).toLowerCase() === 'list';
}

/** Whether the answer can be long, because it may list all clients, channels or patterns of a member. */
export function mayListAll({ type }: ChannelCall): boolean {
  return type === 'clients' || type === 'channels' || type === 'patterns';
}

export interface ChannelResult {
  readonly counts: readonly number[];
  readonly names: readonly Buffer[];
  /** Some member didn't answer in time, or couldn't be reached. */
  readonly isPartial?: boolean;
  /** Only for a message of this member: no majority has it, so its loss could go unnoticed (rule S36). */
  readonly isUnconfirmed?: boolean;
}

/** Stands for an answer that is missing. */
export const NO_RESULT: ChannelResult = { counts: [], names: [], isPartial: true };

const TYPES = ['publish', 'count', 'channels', 'patterns', 'event', 'clients'] as const;

const NO_ORIGIN = Buffer.alloc(0);
const POSITIONS_WORDS = [Buffer.from('client'), Buffer.from('positions')];
/** The flags of an encoded result. */
const PARTIAL = 1;
const UNCONFIRMED = 2;

export function encodeCalls(calls: readonly ChannelCall[]): Buffer {
  const writer = new ByteWriter(1024).uint32(calls.length);
  for (const call of calls) {
    const type = call.type === 'kill-scripts' || call.type === 'positions' ? 'clients' : call.type;
    writer.uint8(TYPES.indexOf(type)).boolean('isSharded' in call && call.isSharded);
    const parts = partsOf(call);
    writer.uint32(parts.length);
    for (const part of parts) writer.bytes(part);
  }
  return writer.view();
}

/** The length of a call in `encodeCalls`. */
export function callBytes(call: ChannelCall): number {
  return partsOf(call).reduce((sum, part) => sum + 4 + part.length, 6);
}

function partsOf(call: ChannelCall): readonly Buffer[] {
  switch (call.type) {
    case 'publish':
    case 'event':
      return [call.channel, call.message, ...(call.previous ? [writePosition(new ByteWriter(32), call.previous).view()] : [])];
    case 'positions':
      return [NO_ORIGIN, ...POSITIONS_WORDS, call.bytes];
    case 'count':
      return call.channels;
    case 'channels':
      return call.pattern ? [call.pattern] : [];
    case 'patterns':
      return [];
    case 'kill-scripts':
      return [NO_ORIGIN];
    case 'clients':
      return [Buffer.from(call.origin), ...call.words];
  }
}

/** @throws MalformedBytesError */
export function decodeCalls(bytes: Uint8Array): readonly ChannelCall[] {
  const reader = new ByteReader(bytes);
  const calls: ChannelCall[] = [];
  for (let left = reader.uint32(); left > 0; left -= 1) {
    const type = TYPES[reader.uint8()];
    const isSharded = reader.boolean();
    const parts: Buffer[] = [];
    for (let count = reader.uint32(); count > 0; count -= 1) parts.push(reader.bytes());
    const [first, second, third, fourth] = parts;
    if (type === 'publish' && first && second) calls.push({ type, isSharded, ...messageOf(first, second, third) });
    else if (type === 'count') calls.push({ type, isSharded, channels: parts });
    else if (type === 'channels') calls.push({ type, isSharded, pattern: first ?? null });
    else if (type === 'event' && first && second) calls.push({ type, ...messageOf(first, second, third) });
    else if (type === 'patterns') calls.push({ type });
    else if (type === 'clients' && parts.length === 1) calls.push({ type: 'kill-scripts' });
    else if (type === 'clients' && first?.length === 0 && fourth) calls.push({ type: 'positions', bytes: fourth });
    else if (type === 'clients' && first) calls.push({ type, origin: first.toString(), words: parts.slice(1) });
    else throw new MalformedBytesError('a call about channels is of an unknown kind');
  }
  reader.end();
  return calls;
}

function messageOf(channel: Buffer, message: Buffer, previous: Buffer | undefined): Message {
  return previous ? { channel, message, previous: readPosition(new ByteReader(previous)) } : { channel, message };
}

export function encodeResults(results: readonly ChannelResult[]): Buffer {
  const writer = new ByteWriter(256).uint32(results.length);
  for (const { counts, names, isPartial, isUnconfirmed } of results) {
    writer.uint8((isPartial ? PARTIAL : 0) | (isUnconfirmed ? UNCONFIRMED : 0)).uint32(counts.length);
    for (const count of counts) writer.uint53(count);
    writer.uint32(names.length);
    for (const name of names) writer.bytes(name);
  }
  return writer.view();
}

/** @throws MalformedBytesError */
export function decodeResults(bytes: Uint8Array): readonly ChannelResult[] {
  const reader = new ByteReader(bytes);
  const results: ChannelResult[] = [];
  for (let left = reader.uint32(); left > 0; left -= 1) {
    const flags = reader.uint8();
    const counts: number[] = [];
    for (let count = reader.uint32(); count > 0; count -= 1) counts.push(reader.uint53());
    const names: Buffer[] = [];
    for (let count = reader.uint32(); count > 0; count -= 1) names.push(Buffer.from(reader.bytes()));
    results.push({ counts, names, ...flagsOf((flags & PARTIAL) > 0, (flags & UNCONFIRMED) > 0) });
  }
  reader.end();
  return results;
}

/** Answers a call for the clients of this member. */
export function answerCall(
  subscriptions: Subscriptions,
  call: ChannelCall,
  scripts?: Pick<Watchdog, 'killScripts'>,
): ChannelResult {
  if ('previous' in call) subscriptions.delivery?.onMessage(call.previous);
  switch (call.type) {
    case 'positions':
      subscriptions.delivery?.onReport(call.bytes);
      return { counts: [], names: [] };
    case 'kill-scripts':
      return { counts: [scripts?.killScripts() ?? 0], names: [] };
    case 'publish':
      return { counts: [subscriptions.publish(call.channel, call.message, call.isSharded)], names: [] };
    case 'count': {
      const kind = call.isSharded ? 'shard' : 'channel';
      return { counts: call.channels.map((channel) => subscriptions.count(kind, channel)), names: [] };
    }
    case 'channels':
      return { counts: [], names: subscriptions.names(call.isSharded ? 'shard' : 'channel', call.pattern) };
    case 'patterns':
      return { counts: [], names: subscriptions.names('pattern') };
    case 'event':
      return { counts: [subscriptions.publish(call.channel, call.message, false, true)], names: [] };
    case 'clients':
      return subscriptions.answerClientsCall(call);
  }
}

/** Adds the answers of two members. */
export function mergeResults(left: ChannelResult, right: ChannelResult): ChannelResult {
  const names = new Map([...left.names, ...right.names].map((name) => [name.toString('latin1'), name]));
  const longer = left.counts.length >= right.counts.length ? left : right;
  const counts = longer.counts.map((_, at) => (left.counts[at] ?? 0) + (right.counts[at] ?? 0));
  const flags = flagsOf(
    left.isPartial === true || right.isPartial === true,
    left.isUnconfirmed === true || right.isUnconfirmed === true,
  );
  return { counts, names: [...names.values()], ...flags };
}

/** Only those that are set. */
export function flagsOf(isPartial: boolean, isUnconfirmed: boolean): Pick<ChannelResult, 'isPartial' | 'isUnconfirmed'> {
  return { ...(isPartial && { isPartial }), ...(isUnconfirmed && { isUnconfirmed }) };
}
