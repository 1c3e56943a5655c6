/**
 * Rule S17: commands read and hold only what they need. Every command of the table runs on cold values that are eight times as large
 * as the working memory. A call that isn't listed here may only read a few pages.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { beforeAll, expect, test } from '@jest/globals';
import { itemsOf, releaseReply } from '../../../../src/base/reply.ts';
import { MemoryPageFile } from '../../../../src/replication/log/memory-page-file.ts';
import { Attempts } from '../../../../src/storage/pages/attempts.ts';
import { PAGE_BYTES } from '../../../../src/storage/pages/layout.ts';
import { PageStore } from '../../../../src/storage/pages/page-store.ts';
import { Pages } from '../../../../src/storage/pages/pages.ts';
import { commandTable } from '../../../../src/interfaces/redis/command-table.ts';
import type { Command } from '../../../../src/storage/keyspace/commands/command.ts';
import {
  NO_MEMORY_FOR_VALUE,
  NO_MEMORY_TO_SORT,
  REPLY_TOO_LONG,
  NOT_A_FLOAT,
  NOT_AN_INTEGER,
} from '../../../../src/storage/keyspace/commands/errors.ts';
import { STREAMED } from '../../../../src/storage/keyspace/limits.ts';
import { UNSUPERVISED } from '../../../../src/storage/keyspace/budgets/pace.ts';
import { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { commandOf } from '../../../support/commands.ts';
import { commandsOf, CROWD_CALLS, CROWD_SETUP, dataWith } from '../../../support/crowd-commands.ts';
import type { Words } from '../../../support/soak/load-client.ts';
import { Driver, show, stateAt } from '../../storage/keyspace/driver.ts';
import type { Reply } from '../../../../src/base/reply.ts';

const MIB = 1024 * 1024;
const WORKING_BYTES = 2 * MIB;
const CACHE_BYTES = 2 * MIB;
/** The pages of a full reply fit into the half of it that one command may load. */
const ROOMY_CACHE_BYTES = 8 * MIB;
const ELEMENTS = Array.from({ length: 1000 }, (_, at) => String(at).padEnd(16_000, '-'));
/** The cache starts empty, so it counts too. */
const HELD_BYTES_MAX = CACHE_BYTES + 2 * WORKING_BYTES;
const SAMPLE_BYTES = 7 * MIB;

/** Options that the crowd doesn't use, and that change how much a command needs. */
const OTHER_CALLS = `
hkeys hash; hscan hash 0 COUNT 1000 NOVALUES; hscan hash 0 COUNT 1000 MATCH f77*; hrandfield hash 999; hrandfield hash 999 WITHVALUES
spop set 999; srandmember set 999; zrandmember zset 999; keys text; dump hash; lcs text new; increx text; incr text; incrbyfloat text 1
sort list ALPHA LIMIT 0 10; sort set BY nosort LIMIT 0 10; sort list BY nosort LIMIT 900 10; sort zset BY nosort DESC LIMIT 900 10
sort list ALPHA; sort list BY nosort STORE new; geosearch geo FROMMEMBER a BYRADIUS 1 km COUNT 10
sinterstore new set set; zinterstore new 2 zset zset; zinter 2 zset zset; xtrim stream MAXLEN ~ 10
xclaim stream g c 0 <ids> JUSTID; xautoclaim stream g c 0 0 COUNT 1000 JUSTID; xreadgroup GROUP g c CLAIM 0 STREAMS stream >
json.get json $.a[*]; json.strlen json $.a[*]; json.type json $.a[*]; json.del json $.a[*]`
  .trim()
  .split(/; |\n/);

const CALLS = [...CROWD_CALLS, ...OTHER_CALLS].filter(
  (call) => commandTable.has(call.split(' ')[0] ?? '') && !call.includes('&'),
);

const FEW_PAGES_MIB = 0.5;
/** A reply may take half of the working memory. */
const FULL_REPLY_MIB = 1.6;
/** Each element takes five pages. */
const WHOLE_VALUE_MIB = 21;

interface Need {
  readonly calls: readonly RegExp[];
  readonly readMibMax?: number;
  readonly error?: Reply;
}

/** The first row that matches a call counts. */
const NEEDS: readonly Need[] = [
  // These only need names, or a short range.
  { calls: [/NOVALUES|MATCH|JUSTID|LIMIT 900/] },
  // These fail before they read the value.
  {
    error: REPLY_TOO_LONG,
    calls: [/^(getex|getdel|getset|set|hmget|hgetdel|hgetex|sunion|sinter|sdiff) /, /^z(union|inter|diff) 1/],
  },
  { error: NO_MEMORY_FOR_VALUE, calls: [/^(bitop|copy) /, /store new (set|1 zset)$/] },
  { error: NOT_AN_INTEGER, calls: [/^incr(ex)? text/] },
  { error: NOT_A_FLOAT, calls: [/^incrbyfloat text/] },
  // These read the value once, without holding it.
  {
    readMibMax: WHOLE_VALUE_MIB,
    calls: [
      /^(get|digest|bitcount|hgetall|hvals|lrange|smembers|[sz]intercard|[xz](rev)?range(byscore|bylex)?) /,
      /text 0 -1|^hkeys wide|LIMIT 0 10$|km COUNT 10$/,
      /^json\.(arrindex|debug)|^json\.(strlen|type) .*\*/,
    ],
  },
  // Without COUNT, a part of the pending entries would look like all of them.
  { readMibMax: FULL_REPLY_MIB, error: REPLY_TOO_LONG, calls: [/^xreadgroup GROUP g c STREAMS stream 0$/] },
  // These stop once the reply or the result is full. An intersection also looks up each member in each source.
  { readMibMax: FULL_REPLY_MIB, calls: [/^(xread|xreadgroup|xautoclaim) | item /] },
  { readMibMax: FULL_REPLY_MIB, error: NO_MEMORY_TO_SORT, calls: [/^geosearchstore|^sort list ALPHA$/] },
  { readMibMax: 3, error: NO_MEMORY_FOR_VALUE, calls: [/^(zrangestore|sinterstore) |STORE new|^json\.del .*\*/] },
  { readMibMax: 6, error: NO_MEMORY_FOR_VALUE, calls: [/^zinterstore /] },
  { readMibMax: 11, error: REPLY_TOO_LONG, calls: [/^zinter /] },
  {
    readMibMax: FULL_REPLY_MIB,
    error: REPLY_TOO_LONG,
    calls: [
      /^(dump|eval|fcall|sort|georadius|geosearch|xclaim|xinfo)|WITHVALUES/,
      /^([hsz]scan|[lrs]pop|b?[lz]mpop|zpopmin|zpopmax|[sz]randmember) /,
      /^json\.(get|mget|resp|objkeys) /,
    ],
  },
  // These read the 2,000 short keys. A streamed KEYS counts them first.
  { readMibMax: 7, calls: [/^(mget <|keys \*|scan|flush)/] },
];

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

function heldBytes(): number {
  // The second collection waits until the first one has freed its buffers.
  collectGarbage();
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

class WatchedFile extends MemoryPageFile {
  onRead: (() => void) | null = null;

  override read(...parts: Parameters<MemoryPageFile['read']>): void {
    super.read(...parts);
    this.onRead?.();
  }
}

const file = new WatchedFile();
const store = new PageStore(file, { bytesMax: CACHE_BYTES });
const loaded = new Driver(stateAt(5, new Pages(store)));
const prepared = (words: Words): Command => commandOf(...words.map((word) => (typeof word === 'number' ? String(word) : word)));

beforeAll(() => {
  for (const words of [...CROWD_SETUP, ...Object.values(dataWith(ELEMENTS)).flat()]) loaded.apply(prepared(words));
  loaded.state.workInBackground();
}, 300_000);

/** Takes the whole reply as a client would, and returns it if it is an error. */
function errorOf(state: StateMachine, command: Command): string | null {
  if (command.action.type === 'write') {
    const [reply] = new Driver(state, loaded.timeMs, loaded.index).apply(command);
    return typeof reply === 'string' && reply.startsWith('-') ? reply : null;
  }
  const reply = state.read(command, loaded.timeMs, STREAMED);
  if (reply.type === 'lazy') for (const item of itemsOf(reply)) if (item.type === 'error') return String(show(item));
  releaseReply(reply);
  return reply.type === 'error' ? String(show(reply)) : null;
}

/** Runs a call on a cold fork of the data. A command can't hold more than it has read, so memory is only sampled if `readsAll`. */
function measure(
  call: string,
  readsAll: boolean,
): { readonly error: string | null; readonly readBytes: number; readonly peakBytes: number } {
  const fork = loaded.state.fork();
  const state = new StateMachine(fork);
  state.superviseBy({ ...UNSUPERVISED, commandBytes: () => WORKING_BYTES }, Number.MAX_SAFE_INTEGER);
  for (const bytes of [0, CACHE_BYTES]) store.cache.resize(bytes);
  const totalBytes = (): number => (store.cache.counts.misses + store.cache.counts.readAhead) * PAGE_BYTES;
  const [readBefore, heldBefore] = [totalBytes(), readsAll ? heldBytes() : 0];
  let [sampledAt, peakBytes] = [readBefore, 0];
  file.onRead = () => {
    if (!readsAll || totalBytes() < sampledAt + SAMPLE_BYTES) return;
    [sampledAt, peakBytes] = [totalBytes(), Math.max(peakBytes, heldBytes() - heldBefore)];
  };
  try {
    const error = errorOf(state, prepared(commandsOf(call).flat()));
    return { error, readBytes: totalBytes() - readBefore, peakBytes };
  } finally {
    file.onRead = null;
    fork.end();
  }
}

const needOf = (call: string): Need | undefined => NEEDS.find(({ calls }) => calls.some((each) => each.test(call)));

test.each(CALLS)(
  '%s reads and holds only what it needs',
  (call) => {
    const { readMibMax = FEW_PAGES_MIB, error = null } = needOf(call) ?? {};
    const measured = measure(call, readMibMax === WHOLE_VALUE_MIB);
    expect(measured.error?.replace(/ script: .*/, '') ?? null).toBe(error && show(error));
    expect(measured.readBytes / MIB).toBeLessThan(readMibMax);
    expect(measured.peakBytes).toBeLessThan(HELD_BYTES_MAX);
  },
  60_000,
);

/** Runs a call on a cold fork as a member does, and returns the number of pages that it has read with the thread blocked. */
async function blockingReadsOf(call: string): Promise<number> {
  const command = prepared(commandsOf(call).flat());
  const { timeMs, index, dataBytesMax } = loaded;
  const fork = loaded.state.fork();
  const state = new StateMachine(fork);
  state.superviseBy({ ...UNSUPERVISED, commandBytes: () => WORKING_BYTES }, dataBytesMax);
  const isWrite = command.action.type === 'write';
  if (isWrite) state.drafts.begin({ term: 1, timeMs, dataBytesMax, hasTick: false });
  for (const bytes of [0, ROOMY_CACHE_BYTES]) store.cache.resize(bytes);
  const { misses } = store.cache.counts;
  const run = (attempts?: Attempts): Reply | Attempts | null =>
    state.readAhead.patiently(attempts, () => {
      if (!isWrite) return state.read(command, timeMs, STREAMED);
      return state.readAhead.hasKeys(command) ? state.drafts.run(command) : null;
    });
  try {
    let reply = run();
    for (; reply instanceof Attempts; reply = run(reply)) await reply.load();
    if (reply) releaseReply(reply);
    if (isWrite) for (const payload of state.drafts.seal(Infinity).payloads) state.apply(index + 1, payload);
    return store.cache.counts.misses - misses;
  } finally {
    fork.end();
  }
}

test.each(CALLS.filter((call) => (needOf(call)?.readMibMax ?? FEW_PAGES_MIB) <= FULL_REPLY_MIB))(
  '%s reads no page with the thread blocked',
  async (call) => {
    expect(await blockingReadsOf(call)).toBe(0);
  },
  60_000,
);
