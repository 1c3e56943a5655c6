/** CLUSTER COUNTKEYSINSLOT and GETKEYSINSLOT, and CLUSTERSCAN. They are built on SCAN, whose cursor runs through the slots in order. */
import { present } from '../../../base/assert.ts';
import { asBuffer } from '../../../base/bytes.ts';
import { arrayReply, bulkReply, errorReply, integerReply, materialize } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { SLOTS } from '../../../base/slots.ts';
import type { Outcome } from '../../../member/calls/command-service.ts';
import { outcomeReply } from '../../../member/calls/outcome-reply.ts';
import { optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { positionOfSlot, slotAt, slotOf } from '../../../storage/keyspace/keys/key.ts';
import { prepareCommand } from '../command-table.ts';
import { NOT_AN_INTEGER, parseInteger, SYNTAX_ERROR } from './local-command.ts';
import type { LocalContext } from './local-command.ts';

const PAGE_KEYS = 1000;
/** For GETKEYSINSLOT, whose reply is built in memory. */
const LISTED_BYTES_MAX = 16 * 1024 * 1024;

const INVALID_SLOT = errorReply('ERR Invalid slot');

interface Page {
  /** 0 after the last one. */
  readonly next: number;
  readonly keys: readonly Buffer[];
}

function parseSlot(word: Buffer | undefined): number | Reply {
  const slot = word ? parseInteger(word) : null;
  if (slot === null) return NOT_AN_INTEGER;
  return slot >= 0 && slot < SLOTS ? slot : INVALID_SLOT;
}

/** Any member scans any shard. @param slot ends the scan after this one; null for all */
async function scan(
  { client, environment }: LocalContext,
  cursor: Buffer,
  options: readonly Buffer[],
  slot: number | null,
): Promise<Page | Reply> {
  const command = prepareCommand([Buffer.from('scan'), cursor, ...options], 1, client.database);
  if (command.type !== 'command') return command.reply;
  const cluster = present(environment.service.cluster, 'only cluster clients get here');
  const reply = outcomeReply(await new Promise<Outcome>((done) => cluster.readAllShards(command, done)));
  const [position, found] = reply.type === 'array' ? reply.items.map(materialize) : [];
  if (position?.type !== 'bulk' || found?.type !== 'array') return reply;
  const next = Number(asBuffer(position.bytes).toString());
  const keys = found.items.flatMap((key) => (key.type === 'bulk' ? [asBuffer(key.bytes)] : []));
  return slot === null
    ? { next, keys }
    : { next: slotAt(next) === slot ? next : 0, keys: keys.filter((key) => slotOf(key) === slot) };
}

/** Passes the keys of a slot to `take` until it returns false. Returns the error, if there is one. */
async function walkSlot(context: LocalContext, slot: number, take: (key: Buffer) => boolean): Promise<Reply | null> {
  const options = ['COUNT', String(PAGE_KEYS)].map((word) => Buffer.from(word));
  let cursor = positionOfSlot(slot);
  do {
    const page = await scan(context, Buffer.from(String(cursor)), options, slot);
    if ('type' in page) return page;
    cursor = page.keys.every(take) ? page.next : 0;
  } while (cursor > 0);
  return null;
}

export async function countKeysInSlot(context: LocalContext, words: readonly Buffer[]): Promise<Reply> {
  const slot = parseSlot(words[2]);
  let count = 0;
  return typeof slot === 'number' ? ((await walkSlot(context, slot, () => ++count > 0)) ?? integerReply(count)) : slot;
}

export async function keysInSlot(context: LocalContext, words: readonly Buffer[]): Promise<Reply> {
  const [slot, count] = [parseSlot(words[2]), words[3] ? parseInteger(words[3]) : null];
  if (count === null || slot === NOT_AN_INTEGER) return NOT_AN_INTEGER;
  if (typeof slot !== 'number' || count < 0) return errorReply('ERR Invalid slot or number of keys');
  const keys: Reply[] = [];
  let bytes = 0;
  const take = (key: Buffer): boolean =>
    keys.length < count && (bytes += key.length + 64) <= LISTED_BYTES_MAX && keys.push(bulkReply(Buffer.from(key))) < count;
  const error = await walkSlot(context, slot, take);
  if (bytes > LISTED_BYTES_MAX) return errorReply(`ERR the keys exceed ${LISTED_BYTES_MAX} bytes; use CLUSTERSCAN with SLOT`);
  return error ?? arrayReply(keys);
}

/** Its cursor is that of SCAN, so it is valid on every member, and after slots have moved. */
export async function clusterScan(context: LocalContext, words: readonly Buffer[]): Promise<Reply> {
  const at = words.findIndex((_, index) => index > 0 && index % 2 === 0 && optionAt(words, index) === 'SLOT');
  if (at === words.length - 1) return SYNTAX_ERROR;
  const slot = at < 0 ? null : parseSlot(words[at + 1]);
  if (slot !== null && typeof slot !== 'number') return slot;
  const given = present(words[1], 'the arity was checked');
  const cursor = slot !== null && parseInteger(given) === 0 ? Buffer.from(String(positionOfSlot(slot))) : given;
  const page = await scan(context, cursor, (at < 0 ? words : words.toSpliced(at, 2)).slice(2), slot);
  return 'type' in page ? page : arrayReply([bulkReply(String(page.next)), arrayReply(page.keys.map(bulkReply))]);
}
