/** Which commands a run (storage/keyspace/commands/run.ts) can hold, and how it reads them and encodes their replies. */
import { BlockPool } from '../../base/block-pool.ts';
import type { Words } from '../../base/words.ts';
import { fitsArity } from '../../storage/keyspace/commands/command.ts';
import type { RunDefinition, RunSyntax } from '../../storage/keyspace/commands/run.ts';
import { commandTable, directCommandOf } from './command-table.ts';
import { ReplyEncoder } from './resp/encoder.ts';
import { wholeCommandAt } from './resp/whole-command.ts';

const NAME_BYTES_MAX = 32;
const BUCKETS = 1024;

function lowerCase(byte = 0): number {
  return byte >= 0x41 && byte <= 0x5a ? byte | 0x20 : byte;
}

function bucketOf(bytes: Buffer, start: number, end: number): number {
  let hash = 0;
  for (let at = start; at < end; at += 1) hash = (hash * 31 + lowerCase(bytes[at])) % BUCKETS;
  return hash;
}

/** By the hash of their name, which needs no string. */
const buckets = Array.from({ length: BUCKETS }, (): RunDefinition[] => []);
for (const general of commandTable.values()) {
  const { name, nameBytes, flags, firstKey, findKeys } = general;
  const isWrite = flags.includes('write');
  if (firstKey === 1 && !findKeys && (isWrite || flags.includes('readonly')) && !flags.includes('blocking'))
    buckets[bucketOf(nameBytes, 0, nameBytes.length)]?.push({ general, direct: directCommandOf(name), isWrite });
}

function isNamed({ general: { nameBytes } }: RunDefinition, bytes: Buffer, start: number, end: number): boolean {
  if (nameBytes.length !== end - start) return false;
  for (let at = start; at < end; at += 1) if (lowerCase(bytes[at]) !== nameBytes[at - start]) return false;
  return true;
}

function definitionOf(words: Words): RunDefinition | null {
  const { bytes, count } = words;
  if (count < 2 || words.lengthOf(0) > NAME_BYTES_MAX) return null;
  const start = words.startOf(0);
  const end = words.endOf(0);
  for (const definition of buckets[bucketOf(bytes, start, end)] ?? []) {
    if (!isNamed(definition, bytes, start, end)) continue;
    const { arity, lastKey } = definition.general;
    // DEL and its like have one key only if they have one argument.
    return fitsArity(arity, count) && (lastKey < 0 ? count + lastKey : lastKey) === 1 ? definition : null;
  }
  return null;
}

const blocks = new BlockPool(1);
const outputs = { 2: new ReplyEncoder(blocks, 2), 3: new ReplyEncoder(blocks, 3) };

export const RUN_SYNTAX: RunSyntax = { commandAt: wholeCommandAt, definitionOf, outputFor: (protocol) => outputs[protocol] };
