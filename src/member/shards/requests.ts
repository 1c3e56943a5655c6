/** What a member asks of a shard, its own or another one, and the messages for that. */
import type { ZoneList } from '../../api/zones.ts';
import { decodeBatch, writeSingleBatch } from '../../storage/keyspace/commands/batch-codec.ts';
import type { KeyNames } from '../../storage/keyspace/listeners/changed-keys.ts';
import { mayWait, readWaitOf, waitOf } from '../../storage/keyspace/commands/command.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { slotAt } from '../../storage/keyspace/keys/key.ts';
import type { Key } from '../../storage/keyspace/keys/key.ts';
import { REPLY_BYTES_MAX } from '../../storage/keyspace/limits.ts';
import type { Operation, ShardOperation } from '../../storage/keyspace/commands/operation.ts';
import { NO_SLOT, slotOfKeys, slotOfOperation } from '../../storage/keyspace/shard/refusals.ts';
import { ByteReader, MalformedBytesError, parseJson, PartsWriter } from '../../base/bytes.ts';
import type { BytePart, ByteWriter } from '../../base/bytes.ts';
import type { SlotClaim } from '../../base/slots.ts';
import { decodeCalls, encodeCalls } from '../channels/channel-call.ts';
import type { ChannelCall } from '../channels/channel-call.ts';
import type { OrderedRun, Outcome, ReadAfterWrite, ReadRun, Write } from '../calls/command-service.ts';
import { readOutcome, writeOutcome } from '../writes/forwarding.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import type { Run } from '../../storage/keyspace/commands/run.ts';
import { readRun, writeRun } from '../runs/sent-run.ts';

export type ShardRequest =
  | Write
  | ReadAfterWrite
  | OrderedRun
  | ReadRun
  | { readonly type: 'read'; readonly command: Command; readonly replyBytesMax?: (() => number) | undefined }
  | { readonly type: 'last-touches'; readonly keys: readonly Key[] }
  /** A command for all keys of the shard. The reply has the slots that it covered, as JSON, and the command's own reply. */
  | { readonly type: 'covering'; readonly command: Command }
  | { readonly type: 'replicas'; readonly count: number; readonly timeoutMs: number }
  /** The reply has the encoded result. */
  | { readonly type: 'channels'; readonly call: ChannelCall }
  /** Has no effect, except that the leader and the slots of the shard are known afterwards. */
  | { readonly type: 'describe' }
  /** Answered once a majority has it on disk. */
  | ShardOperation;

/** Nothing was done, and the request should be sent again, possibly to another shard. */
export interface Deferred {
  readonly type: 'deferred';
  /** Replaces a blocked XREAD, so that it misses no entries in between. */
  readonly repeated?: Command | undefined;
}

export type ShardOutcome = Outcome | Deferred;
/** See `OutcomeCallback`. */
export type ShardCallback = (outcome: ShardOutcome, part?: Run) => void;

export const DEFERRED: Deferred = { type: 'deferred' };

/** The requests of one client to one member. They take effect in order. */
export interface Stream {
  /**
   * Gives each command one outcome, never synchronously.
   *
   * @param round once a request is deferred, so are all later ones of the same round, to keep the order
   */
  send(request: ShardRequest, round: number, done: ShardCallback): void;
  stopWaiting(reply: 'timeout' | 'error'): void;
  close(): void;
}

export function runOf(request: ShardRequest): Run | undefined {
  return request.type === 'run' || request.type === 'read-run' ? request.run : undefined;
}

/** The slot of all its keys, NO_SLOT or SEVERAL_SLOTS. For a run, that of its first command. */
export function slotOfRequest(request: ShardRequest): number {
  switch (request.type) {
    case 'command':
    case 'transaction':
      return slotOfOperation(request);
    case 'read':
    case 'read-after-write':
      return slotOfKeys(request.command.keys);
    case 'run':
    case 'read-run':
      return slotAt(request.run.first.position);
    case 'last-touches':
      return slotOfKeys(request.keys);
    default:
      return NO_SLOT;
  }
}

/** What a member tells those that are connected to it: first, and whenever it changes. */
export interface Notice {
  readonly shard: number;
  readonly leader: string | null;
  /** The member accepts no further requests. */
  readonly isStopping: boolean;
  /** Empty if they haven't changed. */
  readonly claims: readonly SlotClaim[];
  /** Only for release 0.6.0, which would otherwise use neither `watch-changes` nor runs (rule S16). */
  readonly sendsChanges: true;
  readonly takesRuns: true;
  /** It knows the message `probe`, unlike release 0.6.0. */
  readonly sendsProbes?: boolean;
  /** Of the members of that shard. Absent if the sender wasn't told any. */
  readonly zones?: ZoneList | undefined;
}

export type Message =
  | { readonly type: 'ping' }
  /** The member that has connected sends it back (rule S35). It sends number 0 unasked, to say that it will. */
  | { readonly type: 'probe'; readonly number: number }
  | {
      readonly type: 'request';
      readonly id: number;
      readonly stream: number;
      readonly round: number;
      readonly request: ShardRequest;
    }
  | { readonly type: 'stop-waiting'; readonly stream: number; readonly reply: 'timeout' | 'error' }
  | { readonly type: 'close'; readonly stream: number }
  | { readonly type: 'answer'; readonly id: number; readonly outcome: ShardOutcome }
  /** The answer for a part of a run: see `spanOf`. */
  | { readonly type: 'part'; readonly id: number; readonly outcome: ShardOutcome; readonly span: number }
  | { readonly type: 'notice'; readonly notice: Notice }
  /** Starts or ends the messages `changes`. They cover all that later requests don't see yet. */
  | { readonly type: 'watch-changes'; readonly isWanted: boolean }
  | { readonly type: 'changes'; readonly names: KeyNames };

/** The order defines their codes. */
const MESSAGES = [
  'ping',
  'request',
  'stop-waiting',
  'close',
  'answer',
  'notice',
  'watch-changes',
  'changes',
  'part',
  'probe',
] as const;
const REQUESTS = [
  'command',
  'transaction',
  'notify-events',
  'shard',
  'read-after-write',
  'read',
  'last-touches',
  'covering',
  'replicas',
  'channels',
  'describe',
  'eviction',
  'run',
  'read-run',
] as const;

/** The encoded message. It refers to long arguments and values. */
export function messageParts(message: Message): BytePart[] {
  const writer = new PartsWriter().uint8(MESSAGES.indexOf(message.type));
  switch (message.type) {
    case 'ping':
      break;
    case 'request':
      writeRequest(writer.uint53(message.id).uint53(message.stream).uint53(message.round), message.request);
      break;
    case 'stop-waiting':
      writer.uint53(message.stream).boolean(message.reply === 'error');
      break;
    case 'probe':
      writer.uint53(message.number);
      break;
    case 'close':
      writer.uint53(message.stream);
      break;
    case 'answer': {
      const { id, outcome } = message;
      writer.uint53(id).boolean(outcome.type === 'deferred');
      if (outcome.type !== 'deferred') writeOutcome(writer, outcome);
      else if (outcome.repeated) writeSingleBatch(writer, outcome.repeated);
      break;
    }
    case 'part':
      writer
        .uint53(message.id)
        .uint32(message.span)
        .boolean(message.outcome.type === 'deferred');
      if (message.outcome.type !== 'deferred') writeOutcome(writer, message.outcome);
      break;
    case 'notice':
      writer.text(JSON.stringify(message.notice));
      break;
    case 'watch-changes':
      writer.boolean(message.isWanted);
      break;
    case 'changes':
      writer.boolean(message.names === null);
      for (const name of message.names ?? []) writer.bytes(Buffer.from(name, 'latin1'));
      break;
  }
  return writer.finish();
}

/** The result refers to the bytes. @throws MalformedBytesError */
export function decodeMessage(bytes: Buffer, catalog: Catalog): Message {
  const reader = new ByteReader(bytes);
  const type = MESSAGES[reader.uint8()];
  switch (type) {
    case 'ping':
      return { type };
    case 'request':
      return {
        type,
        id: reader.uint53(),
        stream: reader.uint53(),
        round: reader.uint53(),
        request: readRequest(reader, bytes, catalog),
      };
    case 'stop-waiting':
      return { type, stream: reader.uint53(), reply: reader.boolean() ? 'error' : 'timeout' };
    case 'probe':
      return { type, number: reader.uint53() };
    case 'close':
      return { type, stream: reader.uint53() };
    case 'answer': {
      const id = reader.uint53();
      if (!reader.boolean()) return { type, id, outcome: readOutcome(reader) };
      return {
        type,
        id,
        outcome: reader.remaining > 0 ? { type: 'deferred', repeated: readCommand(reader, catalog) } : DEFERRED,
      };
    }
    case 'part':
      return { type, id: reader.uint53(), span: reader.uint32(), outcome: reader.boolean() ? DEFERRED : readOutcome(reader) };
    case 'notice':
      return { type, notice: parseJson(reader.bytes()) as Notice };
    case 'watch-changes':
      return { type, isWanted: reader.boolean() };
    case 'changes': {
      if (reader.boolean()) return { type, names: null };
      const names: string[] = [];
      while (reader.remaining > 0) names.push(reader.bytes().toString('latin1'));
      return { type, names };
    }
    default:
      throw new MalformedBytesError('a message from another shard is of an unknown kind');
  }
}

function writeRequest(writer: ByteWriter, request: ShardRequest): void {
  writer.uint8(REQUESTS.indexOf(request.type));
  switch (request.type) {
    case 'run':
      writeRun(writer, request.run);
      break;
    case 'read':
    case 'read-run':
      // The reply comes back in one message, so it can't be streamed.
      writer.uint53(Math.floor(Math.min(request.replyBytesMax?.() ?? Infinity, REPLY_BYTES_MAX)));
      if (request.type === 'read') writeSingleBatch(writer, request.command);
      else writeRun(writer, request.run);
      break;
    case 'read-after-write':
    case 'covering':
      writeSingleBatch(writer, request.command);
      break;
    case 'last-touches':
      writeSingleBatch(writer, {
        type: 'transaction',
        watches: request.keys.map((key) => ({ key, modRevision: 0 })),
        commands: [],
      });
      break;
    case 'replicas':
      writer.float64(request.count).float64(request.timeoutMs);
      break;
    case 'channels':
      writer.bytes(encodeCalls([request.call]));
      break;
    case 'describe':
      break;
    default:
      writeSingleBatch(writer, request);
      break;
  }
}

function readRequest(reader: ByteReader, bytes: Buffer, catalog: Catalog): ShardRequest {
  const type = REQUESTS[reader.uint8()];
  switch (type) {
    case 'run':
      return { type, run: readRun(reader, bytes, catalog.runs) };
    case 'read-run': {
      const replyBytesMax = reader.uint53();
      return { type, run: readRun(reader, bytes, catalog.runs), replyBytesMax: () => replyBytesMax };
    }
    case 'read': {
      const replyBytesMax = reader.uint53();
      return { type, command: readCommand(reader, catalog), replyBytesMax: () => replyBytesMax };
    }
    case 'read-after-write':
    case 'covering':
      return { type, command: readCommand(reader, catalog) };
    case 'last-touches':
      return { type, keys: readOperation(reader, catalog, 'transaction').watches.map(({ key }) => key) };
    case 'replicas':
      return { type, count: reader.float64(), timeoutMs: reader.float64() };
    case 'channels': {
      const [call] = decodeCalls(reader.bytes());
      if (call) return { type, call };
      break;
    }
    case 'describe':
      return { type };
    case undefined:
      break;
    default:
      return readOperation(reader, catalog, type);
  }
  throw new MalformedBytesError('a request from another shard is of an unknown kind');
}

function readOperation<Type extends Operation['type']>(
  reader: ByteReader,
  catalog: Catalog,
  type: Type,
): Extract<Operation, { readonly type: Type }> {
  const [operation] = decodeBatch(reader.bytes(), catalog).operations;
  if (operation?.type !== type) throw new MalformedBytesError('a request from another shard has the wrong operation');
  return operation as Extract<Operation, { readonly type: Type }>;
}

function readCommand(reader: ByteReader, catalog: Catalog): Command {
  return readOperation(reader, catalog, 'command');
}

export function isBlocking(request: ShardRequest): boolean {
  return request.type === 'command' ? mayWait(request) : request.type === 'read' && mayWait(request.command);
}

/** Whether the request changes nothing, so that it can be sent again after an unknown outcome. */
export function isRepeatable(request: ShardRequest): boolean {
  if (request.type === 'run' || request.type === 'read-run') return request.run.writes === 0;
  if (request.type === 'covering') return request.command.action.type !== 'write';
  return ['read', 'read-after-write', 'last-touches', 'replicas', 'describe'].includes(request.type);
}

/** The timeout of a blocking request; 0 if it has none. */
export function waitMsOf(request: ShardRequest): number {
  if (request.type === 'command') return waitOf(request).timeoutMs;
  return request.type === 'read' ? readWaitOf(request.command).timeoutMs : 0;
}
