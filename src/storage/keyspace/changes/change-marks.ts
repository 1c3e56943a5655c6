/**
 * Which recent entries have changed what, so that a read waits only for changes that concern it (rule S39). Keys share a small table, so
 * a read can also match the change of another key. It then waits without need.
 */
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { SpaceName } from '../../../base/space.ts';
import type { Command, CommandDefinition } from '../commands/command.ts';
import type { Run } from '../commands/run.ts';
import type { ChangeReader } from './bytes.ts';
import { decodeChange, skipEdits } from './decode.ts';
import { changesOf } from './entry.ts';
import { CHANGE } from './kinds.ts';

/** A power of two. The low bits of a position are a hash. */
const PLACES = 8192;

/** These change nothing that a read of named keys can see. Any other change without a key concerns every read. */
const UNSEEN_KINDS: readonly number[] = [
  ...[CHANGE.nextRevision, CHANGE.outcome, CHANGE.announce, CHANGE.putRow, CHANGE.removeRow, CHANGE.copyRow],
  ...[CHANGE.putWaiter, CHANGE.removeWaiter, CHANGE.slotWrites, CHANGE.touchMissing, CHANGE.notifiedEvents],
  ...[CHANGE.putScript, CHANGE.removeScript, CHANGE.removeLibrary],
];

export class ChangeMarks {
  /** The number of the newest entry. Its owner raises it before each one. A read that doesn't name its keys depends on this. */
  latest = 0;
  #everything = 0;
  readonly #keys = new Float64Array(PLACES);
  readonly #spaces: Record<SpaceName, number> = { etcd: 0, objects: 0 };

  markKey(position: number): void {
    this.#keys[position & (PLACES - 1)] = this.latest;
  }

  markSpace(space: SpaceName): void {
    this.#spaces[space] = this.latest;
  }

  /** For a change without a key. */
  markKind(kind: number): void {
    if (!UNSEEN_KINDS.includes(kind)) this.#everything = this.latest;
  }

  /** Marks all changes of an entry in the log. */
  markPayload(payload: Uint8Array): void {
    try {
      const reader = changesOf(payload);
      while (reader && !reader.isAtEnd) if (!this.#markNext(reader)) break;
      if (reader?.isAtEnd !== true) this.#everything = this.latest;
    } catch (error) {
      // Applying the entry reports that.
      if (!(error instanceof MalformedBytesError)) throw error;
      this.#everything = this.latest;
    }
  }

  /** False if the end of the change is unknown. */
  #markNext(reader: ChangeReader): boolean {
    const kind = reader.input[reader.offset] ?? 0;
    const change = decodeChange(reader, null);
    if (change.kind === 'put') this.markKey(change.position);
    else if ('key' in change) this.markKey(change.key.position);
    else if ('space' in change) this.markSpace(change.space);
    else if ('to' in change) for (const { position } of [change.from, change.to]) this.markKey(position);
    else this.markKind(kind);
    return skipEdits(change, reader);
  }

  /** The newest entry that may have changed the reply to a read. */
  ofCommand({ action, keys, definition }: Command): number {
    if (action.type !== 'read' || action.wholeKeyspace || keys.length === 0 || readsUnnamedKeys(definition)) return this.latest;
    let newest = this.#everything;
    for (const { position } of keys) newest = Math.max(newest, this.#keys[position & (PLACES - 1)] ?? 0);
    return newest;
  }

  ofRun({ commands }: Run): number {
    let newest = this.#everything;
    for (const { definition, position } of commands) {
      if (readsUnnamedKeys(definition.general)) return this.latest;
      newest = Math.max(newest, this.#keys[position & (PLACES - 1)] ?? 0);
    }
    return newest;
  }

  ofSpace(space: SpaceName): number {
    return Math.max(this.#everything, this.#spaces[space]);
  }
}

function readsUnnamedKeys({ isScript, patternOptionOf }: CommandDefinition): boolean {
  return isScript || patternOptionOf !== undefined;
}
