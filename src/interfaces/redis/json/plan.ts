/** Collects the edits of a JSON command. Nothing changes until all of them are known and fit, so a command that fails changes nothing. */
import { argumentAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { CommandArguments, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { OUT_OF_MEMORY } from '../../../storage/keyspace/commands/errors.ts';
import { treeBytesOf } from '../../../storage/keyspace/json/branch.ts';
import { childOf, kindOf, valueAt } from '../../../storage/keyspace/json/nodes.ts';
import { parseJson, TOO_DEEP, TOO_LARGE } from '../../../storage/keyspace/json/parser.ts';
import type { ParsedJson } from '../../../storage/keyspace/json/parser.ts';
import { JsonError } from '../../../storage/keyspace/json/text.ts';
import type { Step } from '../../../storage/keyspace/json/text.ts';
import type { Key } from '../../../storage/keyspace/keys/key.ts';
import { JSON_BYTES_MAX, JSON_DEPTH_MAX } from '../../../storage/keyspace/limits.ts';
import { JsonValue } from '../../../storage/keyspace/values/json.ts';
import type { JsonEdit } from '../../../storage/keyspace/values/json.ts';
import { documentAt } from './replies.ts';
import { stepsTo } from './search.ts';
import type { Match } from './search.ts';

/** Parsing a text longer than this needs free memory of a multiple of its length. */
const LONG_TEXT_BYTES_MIN = 1024 * 1024;
const PARSING_FACTOR = 8;

export function jsonAt({ budget }: KeyspaceWriter, command: CommandArguments, at: number): ParsedJson {
  const bytes = argumentAt(command, at);
  const parsedBytes = bytes.length > LONG_TEXT_BYTES_MIN && bytes.length <= JSON_BYTES_MAX ? PARSING_FACTOR * bytes.length : 0;
  if (parsedBytes > 0 && (!budget.hasRoom(parsedBytes) || budget.hasMemory?.(parsedBytes) === false))
    throw new JsonError(budget.noRoomForResult);
  return parseJson(bytes, () => budget.spendElements(1));
}

export interface Target extends Match {
  readonly path: readonly Step[];
  /** Its index among the matches. */
  readonly rank: number;
}

/** Descendants come before their ancestors, and later elements before earlier ones. So no edit moves the place of a following one. */
export function inEditOrder(matches: readonly Match[]): readonly Target[] {
  return matches
    .map((match, rank) => ({ ...match, path: stepsTo(match), rank }))
    .sort(({ path: left }, { path: right }) => {
      for (const [at, step] of left.entries()) {
        const other = right[at];
        if (other !== undefined && other !== step) return step < other ? 1 : -1;
      }
      return right.length - left.length;
    });
}

export function isWithin(path: readonly Step[], outer: readonly Step[]): boolean {
  return outer.every((step, at) => path[at] === step);
}

/** Leaves out repeated matches, and those inside of another one. */
export function outermost(matches: readonly Match[]): readonly Target[] {
  const kept: Target[] = [];
  for (const target of inEditOrder(matches).toReversed()) {
    const outer = kept.at(-1);
    if (!outer || !isWithin(target.path, outer.path)) kept.push(target);
  }
  return kept.reverse();
}

export class Plan {
  readonly #writer: KeyspaceWriter;
  readonly #key: Key;
  readonly #edits: JsonEdit[] = [];
  /** An upper bound for the growth of the document. */
  bytes = 0;

  constructor(writer: KeyspaceWriter, key: Key) {
    this.#writer = writer;
    this.#key = key;
  }

  get isEmpty(): boolean {
    return this.#edits.length === 0;
  }

  /** False if it is empty, or if another plan has since removed the parent of a value that it sets. */
  get hasItsPlaces(): boolean {
    const root = documentAt(this.#writer, this.#key)?.root;
    const exists = ({ path }: JsonEdit): boolean => {
      const parent = root && valueAt(root, path.slice(0, -1));
      const last = path.at(-1);
      if (last === undefined || parent === undefined) return last === undefined;
      return typeof last === 'string' ? kindOf(parent) === 'object' : childOf(parent, last) !== undefined;
    };
    return !this.isEmpty && this.#edits.every(exists);
  }

  set(path: readonly Step[], value: ParsedJson): void {
    const name = path.at(-1);
    this.#count(path.length, value, typeof name === 'string' ? treeBytesOf(name) + name.length : 0);
    this.#edits.push({ path, text: value.text });
  }

  /** For a scalar, or an empty array or object, in place of one that is about as long or longer. */
  replace(path: readonly Step[], text: string): void {
    this.#edits.push({ path, text });
  }

  remove(path: readonly Step[]): void {
    this.#edits.push({ path, text: null });
  }

  splice(path: readonly Step[], start: number, removed: number, inserted: readonly ParsedJson[] = []): void {
    for (const value of inserted) this.#count(path.length + 1, value, 0);
    if (removed + inserted.length > 0) this.#edits.push({ path, start, removed, inserted: inserted.map(({ text }) => text) });
  }

  #count(levels: number, { text, depth }: ParsedJson, nameBytes: number): void {
    if (levels + depth > JSON_DEPTH_MAX) throw new JsonError(TOO_DEEP);
    const bytes = treeBytesOf(text) + nameBytes;
    this.bytes += bytes;
    this.#writer.budget.spendElements(1 + (bytes >>> 8));
    if (this.bytes > JSON_BYTES_MAX) throw new JsonError(TOO_LARGE);
  }

  /** @param plannedBytes what earlier plans of the command add. @throws JsonError if the edits don't fit */
  check(plannedBytes = 0): this {
    if (this.bytes === 0) return this;
    const keptBytes = this.#newRoot === null ? (documentAt(this.#writer, this.#key)?.length ?? 0) : 0;
    if (keptBytes + this.bytes > JSON_BYTES_MAX) throw new JsonError(TOO_LARGE);
    if (!this.#writer.budget.hasRoom(plannedBytes + this.bytes)) throw new JsonError(OUT_OF_MEMORY);
    return this;
  }

  /** The text that replaces the whole document, if any. */
  get #newRoot(): string | null {
    const last = this.#edits.at(-1);
    return last?.path.length === 0 && 'text' in last ? last.text : null;
  }

  /** @param event the name of the keyspace notification */
  apply(event: string): void {
    if (this.isEmpty) return;
    const [writer, key, root] = [this.#writer, this.#key, this.#newRoot];
    const onRecord = (): boolean => writer.budget.spendElements(2);
    const stored = root === null ? documentAt(writer, key) : null;
    const document = stored ? writer.changeable(stored) : JsonValue.of(writer.pages, root ?? 'null', onRecord);
    if (stored) document.edit(this.#edits, onRecord);
    writer.put(key, document, writer.find(key)?.deadlineMs ?? null);
    writer.notify('d', event, key);
  }
}
