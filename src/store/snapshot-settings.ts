/** The part of a snapshot that belongs to no database: settings, blocked commands, scripts, function libraries and slots. */
import { ByteReader, ByteWriter, MalformedBytesError } from '../base/bytes.ts';
import { decodeBatch, encodeBatch } from './batch-codec.ts';
import type { Keyspace } from './keyspace.ts';
import { NotifiedEvents } from './notifications.ts';
import { SCRIPT_KINDS } from './scripts.ts';
import { ShardState } from './shard/shard-state.ts';
import { SlotWrites } from './shard/slot-writes.ts';

export function encodeSettings(keyspace: Keyspace): Buffer {
  const { notifiedEvents, scripts, waiters, shard } = keyspace;
  const waiting = [...waiters.all()];
  const blocked = waiting.map(({ id, command }) => ({ type: 'blocking', waiter: id, command }) as const);
  const writer = new ByteWriter();
  writer.bytes(encodeBatch({ timeMs: 0, operations: [{ type: 'notify-events', flags: notifiedEvents.text }, ...blocked] }));
  for (const { deadlineMs } of waiting) writer.uint53(deadlineMs === null ? 0 : deadlineMs + 1);
  const stored = scripts.stored();
  writer.uint32(stored.length);
  for (const { kind, source } of stored) writer.uint8(SCRIPT_KINDS.indexOf(kind)).bytes(source);
  if (shard) keyspace.slotWrites.write(writer.bytes(Buffer.from(shard.toText())));
  return writer.view();
}

export function decodeSettings(bytes: Buffer, keyspace: Keyspace): void {
  const reader = new ByteReader(bytes);
  for (const operation of decodeBatch(reader.bytes(), keyspace.catalog).operations) {
    if (operation.type === 'notify-events') {
      keyspace.notifiedEvents = NotifiedEvents.parse(operation.flags) ?? NotifiedEvents.none;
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
