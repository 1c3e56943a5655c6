/**
 * `make bench-stages`: measures the CPU time that each stage of a write uses on a member's only thread, in µs. Processes batches
 * of 800 pipelined SETs with 256-byte values, as a busy leader with 50 connections does. Sockets and the disk are not included.
 */
import { encodeRaftMessage, decodeRaftMessage } from '../src/consensus/raft/codec.ts';
import type { Entry } from '../src/consensus/core.ts';
import { encodeBatch } from '../src/keyspace/batch-codec.ts';
import { prepareCommand } from '../src/keyspace/command-table.ts';
import type { Command } from '../src/keyspace/command.ts';
import { StateMachine } from '../src/keyspace/state-machine.ts';
import { present } from '../src/shared/assert.ts';
import { encodeBatch as encodeLogBatch, recordEntries } from '../src/wal/batch.ts';
import { decodeFrame, encodeFrameStart } from '../src/wire/peer/frame.ts';
import { ReplyEncoder } from '../src/wire/resp/encoder.ts';
import { RespParser } from '../src/wire/resp/parser.ts';

const KEYS = Number(process.argv[2] ?? 100_000);
const COMMANDS = 800;
const ROUNDS = 600;
const WARM_UP = 200;
const VALUE = 'v'.repeat(256);
const HARD_STATE = { term: 1, vote: null };

const costs = new Map<string, number[]>();

/** Runs one stage for a whole batch. */
function stage<Result>(name: string, run: () => Result): Result {
  const before = process.cpuUsage();
  const result = run();
  const { user, system } = process.cpuUsage(before);
  const measured = costs.get(name) ?? [];
  measured.push((user + system) / COMMANDS);
  costs.set(name, measured);
  return result;
}

function requests(round: number): Buffer {
  const text = Array.from({ length: COMMANDS }, (_, at) => {
    const key = `key:${String(((round * COMMANDS + at) * 7919) % KEYS).padStart(12, '0')}`;
    return `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$${VALUE.length}\r\n${VALUE}\r\n`;
  });
  return Buffer.from(text.join(''));
}

function parse(parser: RespParser, bytes: Buffer): Buffer[][] {
  parser.push(bytes);
  const commands: Buffer[][] = [];
  for (let next = parser.next(); next.ok && next.value; next = parser.next()) commands.push(next.value);
  return commands;
}

function prepare(words: Buffer[]): Command {
  const prepared = prepareCommand(words, 1);
  if (prepared.type !== 'command') throw new Error(`SET is ${prepared.type}`);
  return prepared;
}

const parser = new RespParser();
parser.authenticated = true;
const leader = new StateMachine();
const follower = new StateMachine();
for (let index = 1; index <= ROUNDS; index += 1) {
  const input = requests(index);
  const words = stage('Leader: parse the requests', () => parse(parser, input));
  const operations = stage('Leader: check the commands, hash the keys', () => words.map(prepare));
  const batch = { timeMs: index, dataBytesMax: Number.MAX_SAFE_INTEGER, operations };
  const payload = stage('Leader: encode the entry', () => encodeBatch(batch));
  const entry: Entry = { index, term: 1, kind: 'command', payload };
  const previous = { term: 1, index: index - 1 };
  const parts = stage('Leader: encode the message to a follower', () => {
    const bytes = encodeRaftMessage({ type: 'append-request', term: 1, previous, commit: index - 1, entries: [entry] });
    return [encodeFrameStart({ type: 'protocol', since: 0, bytes }, 1, 0), bytes];
  });
  const frame = Buffer.concat(parts);
  const received = stage('Follower: decode it', () => {
    const message = decodeFrame(frame.subarray(4)).frame;
    const decoded = message.type === 'protocol' ? decodeRaftMessage(message.bytes) : null;
    return present(decoded?.type === 'append-request' ? decoded.entries[0] : undefined, 'the entry arrives').payload;
  });
  stage('Each member: encode it for the disk, with checksums', () => {
    const header = { sequence: index, syncedThrough: index - 1, hardState: HARD_STATE };
    return encodeLogBatch(Buffer.alloc(8), header, recordEntries([entry]));
  });
  const replies = stage('Leader: apply', () => leader.apply(index, payload, true, [], batch));
  stage('Follower: apply', () => follower.apply(index, received));
  stage('Leader: encode the replies', () => {
    const encoder = new ReplyEncoder();
    for (const reply of replies) encoder.write(reply, 2);
    return encoder.take();
  });
}

console.log(`µs per SET, median of ${ROUNDS - WARM_UP} batches, ${KEYS} keys`);
for (const [name, measured] of costs) {
  const sorted = measured.slice(WARM_UP).toSorted((left, right) => left - right);
  console.log(`${name.padEnd(54)} ${(sorted[sorted.length >>> 1] ?? 0).toFixed(2)}`);
}
