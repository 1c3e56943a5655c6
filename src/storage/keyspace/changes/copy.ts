/**
 * Entries that replace the state of a standby with that of the other site. The first one marks the data as incomplete. The last one gives
 * it the link and the hash of the source, so that the source's own entries continue it.
 */
import type { PrimarySite } from '../../../base/primary-site.ts';
import { SPACE_NAMES } from '../../../base/space.ts';
import { Collection } from '../values/collection.ts';
import { Key } from '../keys/key.ts';
import { Keyspace } from '../keyspace.ts';
import { sealEntry } from './entry.ts';
import type { ChainLink } from './entry.ts';
import { CHANGE } from './kinds.ts';
import { ChangeRecorder } from './recorder.ts';

/** Applying an entry of this size takes a few milliseconds. A single value may be longer. */
const ENTRY_BYTES = 128 * 1024;
const PAYLOAD_BYTES_MAX = 1024 * 1024;

export interface CopyStart {
  /** That of the standby. */
  readonly link: ChainLink;
  /** Differs for each attempt, so that late entries of another one have no effect. */
  readonly attempt: number;
  /** The log time of the standby now. A restore from its archive to an earlier time must stop before these entries. */
  readonly timeMs: number;
  /** For the record of the standby. By default, it keeps what it has. */
  readonly awaits?: PrimarySite['awaits'];
}

/** Yields the payloads. @param source it must not change meanwhile */
export function* copyEntries(source: Keyspace, { link, attempt, timeMs, awaits }: CopyStart): Generator<Buffer, void, undefined> {
  const [chain, recorder] = [new Keyspace(source.catalog, source.pages), new ChangeRecorder()];
  chain.link = link;
  chain.advanceTime(timeMs);
  const seal = (): readonly Buffer[] => {
    const payloads = sealEntry(chain, attempt, recorder.out, PAYLOAD_BYTES_MAX);
    recorder.out.clear();
    recorder.record(CHANGE.nextRevision);
    return payloads;
  };
  const incomplete: PrimarySite = { history: '', epoch: 0, site: null, cluster: null, isCopying: true };
  recorder.record(CHANGE.nextRevision);
  recorder.text(CHANGE.primarySite, JSON.stringify(incomplete));
  recorder.record(CHANGE.featureLevel, source.featureLevel);
  recorder.record(CHANGE.clear);
  yield* seal();
  const data = recordData(source, recorder);
  while (data.next().done !== true) if (recorder.out.length >= ENTRY_BYTES) yield* seal();
  recordEnd(source, recorder, awaits);
  yield* seal();
}

/** Pauses between changes. Keys that have expired are included, because the source's entries still have to remove them. */
function* recordData(source: Keyspace, recorder: ChangeRecorder): Generator<void, void, undefined> {
  for (const database of source.databases) {
    for (const { key: bytes, position, value, deadlineMs } of database.entries()) {
      const key = new Key(bytes, database.number, position);
      if (value instanceof Collection && !value.packed) yield* recorder.putInSlices(key, value, deadlineMs, ENTRY_BYTES);
      else recorder.put(key, undefined, value, deadlineMs);
      yield;
    }
  }
  for (const { space, name, tree } of source.spaces.stored())
    for (const { key, value } of tree.from()) {
      recorder.row(space, name, key, value);
      yield;
    }
  for (const { kind, source: text } of source.scripts.stored()) {
    recorder.putScript(kind, text);
    yield;
  }
  for (const waiter of source.waiters.all()) {
    recorder.putWaiter(waiter);
    yield;
  }
}

function recordEnd(source: Keyspace, recorder: ChangeRecorder, awaits: PrimarySite['awaits']): void {
  const { notifiedEvents, eviction, shard, primarySite, nowMs, link, hash } = source;
  recorder.text(CHANGE.notifiedEvents, notifiedEvents.text);
  recorder.text(CHANGE.eviction, eviction.text);
  if (shard) recorder.text(CHANGE.shard, shard.toText());
  recorder.text(CHANGE.primarySite, JSON.stringify(primarySite && { ...primarySite, awaits }));
  for (const space of SPACE_NAMES) recorder.announce({ type: 'space', space });
  recorder.record(CHANGE.resume, nowMs, link.term, link.count, hash.first, hash.second);
}
