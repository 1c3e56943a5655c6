/** Logs with many short entries. They arise if a client writes one command at a time, and a snapshot is slow or fails. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { BLOCK_ENTRIES, EntryList, SHORT_PAYLOAD_BYTES_MAX } from '../../../../src/replication/consensus/common/entry-list.ts';
import type { Configuration, Entry, Event } from '../../../../src/replication/consensus/core.ts';
import { CORE_OPTIONS_DEFAULT } from '../../../../src/replication/consensus/options.ts';
import { PROTOCOLS } from '../../../../src/replication/consensus/protocols.ts';
import { present } from '../../../../src/base/assert.ts';
import { parseMemberId } from '../../../../src/base/ids.ts';
import { PROTOCOL_NAMES } from '../../../../src/base/protocol-name.ts';
import { SeededRandom } from '../../../../src/base/random.ts';

test.each(PROTOCOL_NAMES)('%s restarts with 300,000 committed entries, and applies them all', (name) => {
  const count = 300_000;
  const member = { id: present(parseMemberId('a'.repeat(16)), 'an id'), name: 'one' };
  const configuration: Configuration = { index: 0, members: [{ ...member, role: 'voter' }], removed: [] };
  const payload = Buffer.from('a command');
  const entries = Array.from({ length: count }, (_, at): Entry => ({ index: at + 1, term: 1, kind: 'command', payload }));
  const core = PROTOCOLS[name].createCore(
    { ...CORE_OPTIONS_DEFAULT, ...member },
    { hardState: { term: 1, vote: null }, base: { index: 0, term: 0, configuration }, entries, commitIndex: count },
    new SeededRandom(1),
  );
  const applied: Entry[] = [];
  const step = (event: Event): void => {
    const { committed, persist } = core.step(event);
    for (const entry of committed) if (entry.kind === 'command') applied.push(entry);
    if (persist) step({ type: 'persisted', sequence: persist.sequence });
  };
  for (let tick = 0; tick < 200; tick += 1) step({ type: 'tick' });
  expect(applied.length).toBe(count);
  expect(applied.findIndex((entry, at) => entry.index !== at + 1 || !payload.equals(entry.payload))).toBe(-1);
});

/** Mostly short commands, and some of everything that isn't packed. */
function entryAt(index: number, term: number): Entry {
  if (index % 41 === 0) return { index, term, kind: 'noop', payload: Buffer.alloc(0) };
  const bytes = index % 37 === 0 ? SHORT_PAYLOAD_BYTES_MAX + (index % 2) : index % 23;
  return { index, term, kind: 'command', payload: Buffer.alloc(bytes, `${index} in term ${term}`) };
}

function describeEntry({ index, term, kind, payload }: Entry): string {
  return `${index} ${term} ${kind} ${Buffer.from(payload).toString()}`;
}

test('packed entries behave like an array of entries', async () => {
  const counts = fc.oneof(
    fc.nat(4 * BLOCK_ENTRIES),
    fc.constantFrom(1, BLOCK_ENTRIES - 1, BLOCK_ENTRIES, BLOCK_ENTRIES + 1, 2 * BLOCK_ENTRIES),
  );
  const steps = fc.array(fc.tuple(fc.constantFrom('push', 'push', 'truncate', 'drop'), counts), { minLength: 8, maxLength: 16 });
  await fc.assert(
    fc.property(steps, (chosen) => {
      let firstIndex = 7;
      const list = new EntryList(firstIndex);
      const model: Entry[] = [];
      for (const [term, [step, count]] of chosen.entries()) {
        const removed = Math.min(count, model.length);
        if (step === 'push') {
          for (let left = count; left > 0; left -= 1) {
            const entry = entryAt(firstIndex + model.length, term);
            model.push(entry);
            list.push(entry);
          }
        } else if (step === 'drop') {
          model.splice(0, removed);
          firstIndex += removed;
          list.dropThrough(firstIndex - 1);
        } else if (removed > 0) {
          model.length -= removed;
          list.truncateFrom(firstIndex + model.length);
        }
        expect(list.lastIndex).toBe(firstIndex + model.length - 1);
        expect(
          model
            .map(({ index }) => `${describeEntry(list.at(index))} ${list.termAt(index)} ${list.payloadBytesAt(index)}`)
            .join('\n'),
        ).toBe(model.map((entry) => `${describeEntry(entry)} ${entry.term} ${entry.payload.length}`).join('\n'));
      }
    }),
  );
});
