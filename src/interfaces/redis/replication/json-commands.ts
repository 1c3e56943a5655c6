/** The commands for the edits of a large JSON document. The replica needs a JSON module. */
import { present } from '../../../base/assert.ts';
import type { Json } from '../../../storage/keyspace/json/branch.ts';
import { childOf, sizeOf, textOfJson, valueAt } from '../../../storage/keyspace/json/nodes.ts';
import type { Step } from '../../../storage/keyspace/json/text.ts';
import type { JsonValue } from '../../../storage/keyspace/values/json.ts';
import type { Words } from '../rdb/restore.ts';

/** The capability with which a replica says that it reads JSON documents. Redis and Valkey don't say so, but `quorate import` does. */
export const READS_JSON = 'quorate-json';

const bytesOf = (text: string): Buffer => Buffer.from(text, 'latin1');
const pathOf = (steps: readonly Step[]): Buffer => bytesOf(`$${steps.map((step) => `[${step}]`).join('')}`);
const childAt = (value: Json, step: Step): Json => present(childOf(value, step), 'the place of the last change exists');

/** The modules differ in how they read escapes in paths. */
const isPortable = (step: Step): boolean => typeof step === 'number' || (!step.includes('\\') && step !== '""');

/** A replica without the module would discard the whole transaction because of an unknown command. Like this, only that one fails. */
const CALL = 'redis.call(ARGV[1],KEYS[1],unpack(ARGV,2))';
/** Lua limits `unpack`. */
const INSERTED_VALUES_MAX = 1000;

/** Null if the whole document has to be sent. @param document after its edits */
export function jsonCommands(key: Buffer, document: JsonValue): readonly Words[] | null {
  if (!document.trees[0]?.edits) return [];
  const words = lastChangeOf(document);
  return words && [['EVAL', CALL, '1', key, ...words]];
}

/** A command without its key. */
function lastChangeOf(document: JsonValue): Words | null {
  const [path, first, removed = 0, inserted = 0] = document.lastChange;
  const unportable = path.findIndex((step) => !isPortable(step));
  const steps = unportable < 0 ? path : path.slice(0, unportable);
  const value = valueAt(document.root, steps);
  if (value === undefined) return null;
  const size = first === undefined || unportable >= 0 || !isPortable(first) ? 0 : sizeOf(value);
  // JSON.DEL would remove the key with the last child of the root.
  if (size > 0 && first !== undefined && removed === 1 && inserted === 0) return ['JSON.DEL', pathOf([...steps, first])];
  if (size > 0 && typeof first === 'number' && removed === 0 && inserted <= INSERTED_VALUES_MAX) {
    const values = Array.from({ length: inserted }, (_, at) => bytesOf(textOfJson(childAt(value, first + at))));
    const isAtEnd = first + inserted === size;
    return isAtEnd ? ['JSON.ARRAPPEND', pathOf(steps), ...values] : ['JSON.ARRINSERT', pathOf(steps), String(first), ...values];
  }
  if (size > 0 && inserted === 0 && (first === 0 || first === size)) {
    const start = first === 0 ? removed : 0;
    return ['JSON.ARRTRIM', pathOf(steps), String(start), String(start + size - 1)];
  }
  return steps.length === 0 ? null : ['JSON.SET', pathOf(steps), bytesOf(textOfJson(value))];
}
