/** The start of a snapshot or checkpoint: the format version, and all of the state that isn't in pages. */
import { ByteReader, ByteWriter, MalformedBytesError } from '../../../base/bytes.ts';
import { primarySiteFrom } from '../../../base/primary-site.ts';
import { decodeBatch, encodeBatch } from '../commands/batch-codec.ts';
import { EvictionSettings } from '../eviction/settings.ts';
import type { Keyspace } from '../keyspace.ts';
import { NotifiedEvents } from '../listeners/notifications.ts';
import { SCRIPT_KINDS } from '../commands/scripts.ts';
import { ShardState } from '../shard/shard-state.ts';
import { SlotWrites } from '../shard/slot-writes.ts';
import { StateHash } from '../changes/state-hash.ts';

/** The settings are followed by the link to the last entry of changes, and the parts of an unfinished one. */
export const STATE_FORMAT_VERSION = 4;
/** Earlier releases wrote it at feature level 1. */
export const FORMAT_WITHOUT_LINK = 3;

/** Where the feature level is. */
export const LEVEL_OFFSET = 1 + 8 + 8 + 8;
/** What comes before the settings. */
export const HEADER_BYTES = LEVEL_OFFSET + 4 + 4 + 4 + 1;
export const LINK_BYTES = 8 + 8 + 4;

/** All up to the parts. @param sections how many follow those */
export function encodeHead(keyspace: Keyspace, sections: number, partCount = keyspace.parts.length): Buffer {
  const { hash, featureLevel, link } = keyspace;
  const writer = new ByteWriter().uint8(STATE_FORMAT_VERSION);
  writer.uint53(keyspace.nowMs).uint53(keyspace.index).uint53(keyspace.revision).uint32(featureLevel);
  writer.uint32(hash.first).uint32(hash.second).uint8(sections).bytes(encodeSettings(keyspace));
  return writer.uint53(link.term).uint53(link.count).uint32(partCount).view();
}

/** Reads the header and the settings into an empty keyspace. Returns the number of sections. */
export function decodeHeader(reader: ByteReader, keyspace: Keyspace): number {
  reader.uint8();
  [keyspace.nowMs, keyspace.index, keyspace.revision] = [reader.uint53(), reader.uint53(), reader.uint53()];
  keyspace.featureLevel = reader.uint32();
  keyspace.hash = new StateHash(reader.uint32(), reader.uint32());
  // The next entry finds out whether keys have expired.
  keyspace.expiry.reset();
  const sections = reader.uint8();
  decodeSettings(Buffer.from(reader.bytes()), keyspace);
  return sections;
}

/** Returns the number of parts. */
export function decodeLink(reader: ByteReader, keyspace: Keyspace): number {
  keyspace.link = { term: reader.uint53(), count: reader.uint53() };
  return reader.uint32();
}

/** Settings, blocked commands, scripts, function libraries and slots. */
function encodeSettings(keyspace: Keyspace): Buffer {
  const {
    notifiedEvents,
    eviction: { text },
    scripts,
    waiters,
    shard,
    primarySite,
  } = keyspace;
  const waiting = [...waiters.all()];
  const blocked = waiting.map(({ id, command }) => ({ type: 'blocking', waiter: id, command }) as const);
  const eviction = text === EvictionSettings.none.text ? [] : [{ type: 'eviction', text } as const];
  const site = primarySite
    ? [{ type: 'primary-site', text: JSON.stringify(primarySite), payload: Buffer.alloc(0) } as const]
    : [];
  const operations = [{ type: 'notify-events', flags: notifiedEvents.text } as const, ...eviction, ...site, ...blocked];
  const writer = new ByteWriter().bytes(encodeBatch({ timeMs: 0, operations }));
  for (const { deadlineMs } of waiting) writer.uint53(deadlineMs === null ? 0 : deadlineMs + 1);
  const stored = scripts.stored();
  writer.uint32(stored.length);
  for (const { kind, source } of stored) writer.uint8(SCRIPT_KINDS.indexOf(kind)).bytes(source);
  if (shard) keyspace.slotWrites.write(writer.bytes(Buffer.from(shard.toText())));
  return writer.view();
}

function decodeSettings(bytes: Buffer, keyspace: Keyspace): void {
  const reader = new ByteReader(bytes);
  for (const operation of decodeBatch(reader.bytes(), keyspace.catalog).operations) {
    if (operation.type === 'notify-events') {
      keyspace.notifiedEvents = NotifiedEvents.parse(operation.flags) ?? NotifiedEvents.none;
    } else if (operation.type === 'eviction') {
      const settings = keyspace.eviction.with(operation.text);
      if (!settings) throw new MalformedBytesError('a state has unsupported settings for eviction');
      keyspace.eviction = settings;
    } else if (operation.type === 'primary-site') {
      keyspace.primarySite = primarySiteFrom(operation.text);
    } else if (operation.type === 'blocking') {
      const deadline = reader.uint53();
      const waiter = {
        id: operation.waiter,
        command: operation.command.kept(),
        deadlineMs: deadline === 0 ? null : deadline - 1,
      };
      keyspace.waiters.add(waiter);
    }
  }
  for (let left = reader.uint32(); left > 0; left -= 1) {
    const kind = SCRIPT_KINDS[reader.uint8()];
    if (!kind) throw new MalformedBytesError('a state has a script of an unknown kind');
    keyspace.scripts.restore(kind, reader.bytes());
  }
  if (reader.remaining > 0) {
    keyspace.shard = ShardState.fromText(reader.bytes().toString());
    keyspace.slotWrites = SlotWrites.read(reader);
  }
  reader.end();
}
