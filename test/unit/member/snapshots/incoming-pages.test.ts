/** Rule S40: whenever the receiver of pages crashes, it has either its own data or all of the copy. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../src/base/assert.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { CATALOG } from '../../../../src/catalog.ts';
import { MemberPages } from '../../../../src/member/cache/member-pages.ts';
import { IncomingPages } from '../../../../src/member/snapshots/incoming-pages.ts';
import { outgoingPages } from '../../../../src/member/snapshots/outgoing-pages.ts';
import { EMPTY_CONFIGURATION } from '../../../../src/replication/consensus/configuration.ts';
import { adoptCopy } from '../../../../src/replication/log/copied-pages.ts';
import { openDataFolder, readIdentity } from '../../../../src/replication/log/data-folder.ts';
import { writeDurably } from '../../../../src/replication/log/durable-file.ts';
import { SavedStates } from '../../../../src/replication/log/saved-states.ts';
import type { StateMachine } from '../../../../src/storage/keyspace/state-machine.ts';
import { EMPTY_BLOB, writeBlob } from '../../../../src/storage/pages/blob.ts';
import { commandOf } from '../../../support/commands.ts';
import { SMALL_CACHE_BYTES } from '../../../support/memory-pages.ts';
import { SimulatedDisk } from '../../../support/simulated-disk.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';
import { Driver, snapshotOf, stateAt } from '../../storage/keyspace/driver.ts';

const [random, clock] = [new SeededRandom(1), new VirtualTime()];
const atOnce = { hop: async () => undefined };
const NOTE = 'current/pages-damaged';
const adopt = (disk: SimulatedDisk): Promise<boolean> => adoptCopy(disk, () => disk.remove(NOTE));

function stateOf(letter: string, keys: number): StateMachine {
  const driver = new Driver(stateAt(6));
  for (let key = 0; key < keys; key += 1) driver.apply(commandOf('SET', `k${key}`, letter.repeat(9000), 'EX', '100'));
  driver.apply(commandOf('DEL', 'k1', 'k3'), commandOf('ZADD', letter.repeat(2000), '1', letter.repeat(5000)));
  return driver.state;
}

const [OWN, OTHER] = [stateOf('a', 5), stateOf('b', 24)];
const CONTENTS = Object.entries({ own: snapshotOf(OWN), other: snapshotOf(OTHER) });

async function receive(disk: SimulatedDisk, state: StateMachine, index: number, chunkBytes = 100_000): Promise<void> {
  const base = { index, term: 1, configuration: EMPTY_CONFIGURATION };
  const outgoing = await outgoingPages(state.pages.store, state.checkpoint('reader'), base, random);
  const incoming = new IncomingPages({ disk, catalog: CATALOG, clock }, present(outgoing.offer.pages, 'it offers pages'));
  while (!incoming.isComplete) await incoming.write(await outgoing.read(chunkBytes));
  await incoming.complete();
}

async function diskWithOwn(): Promise<SimulatedDisk> {
  const disk = new SimulatedDisk(atOnce);
  await openDataFolder(disk, random);
  await receive(disk, OWN, 10);
  await adopt(disk);
  await writeDurably(disk, 'current', 'pages-damaged', Buffer.alloc(1));
  return disk;
}

async function contentOf(disk: SimulatedDisk): Promise<string> {
  const saved = await SavedStates.open(disk, () => undefined);
  const parts = { disk, clock, random, saved, catalog: CATALOG, cache: { bytesMax: SMALL_CACHE_BYTES }, failed: () => undefined };
  const { state, source } = await MemberPages.open(parts);
  const content = snapshotOf(state);
  const name = CONTENTS.find(([, each]) => each.equals(content))?.[0];
  return `${name ?? 'mixed'} at ${source?.header.base.index ?? 0}`;
}

async function afterStart(disk: SimulatedDisk): Promise<string> {
  await openDataFolder(disk, random);
  await adopt(disk);
  expect(disk.listing().join()).not.toContain('copied');
  const content = await contentOf(disk);
  expect(await disk.exists(NOTE)).toBe(content.startsWith('own'));
  return content;
}

test.each([777, 4096, 1_000_000])('pages arrive whole in chunks of %i bytes', async (chunkBytes) => {
  const disk = await diskWithOwn();
  await receive(disk, OTHER, 20, chunkBytes);
  expect(await afterStart(disk.afterCrash(random, 'lose-all', atOnce))).toBe('other at 20');
});

test('a crash at any step leaves the own data or the copy, and tools refuse what is in between', async () => {
  const crashed: SimulatedDisk[] = [];
  const beforeOperation = (): void => {
    crashed.push(disk.fork(atOnce));
    for (const mode of ['lose-all', 'tear', 'random'] as const) crashed.push(disk.afterCrash(random, mode, atOnce));
  };
  const disk: SimulatedDisk = (await diskWithOwn()).fork({ ...atOnce, beforeOperation });
  await receive(disk, OTHER, 20);
  await adopt(disk);
  const [started, offline] = [new Set<string>(), new Set<string>()];
  for (const each of crashed) {
    offline.add((await readIdentity(each)).ok ? await contentOf(each.fork(atOnce)) : 'refused');
    started.add(await afterStart(each));
  }
  expect([started, offline]).toEqual([new Set(['own at 10', 'other at 20']), new Set(['own at 10', 'refused', 'other at 20'])]);
});

test('pages whose checkpoint cannot be opened are unusable, so that the leader tries another sender', async () => {
  const parts = { disk: await diskWithOwn(), catalog: CATALOG, clock };
  const incoming = new IncomingPages(parts, { notesBytes: 100, fileBytes: 4096 });
  await expect(incoming.write(Buffer.alloc(100))).rejects.toMatchObject({ code: 'PAGES_FLAWED' });
});

test('a copy is dropped if the member has a later checkpoint', async () => {
  const disk = await diskWithOwn();
  await receive(disk, OTHER, 9);
  expect(await afterStart(disk)).toBe('own at 10');
});

test('a copy is dropped if both files of its checkpoint are damaged', async () => {
  const disk = await diskWithOwn();
  await receive(disk, OTHER, 20);
  for (const name of await disk.list('current/snapshots'))
    if (name.endsWith('.copied')) disk.flipBit(`current/snapshots/${name}`, 99, 1);
  expect(await afterStart(disk)).toBe('own at 10');
});

test("the sender's garbage arrives with its pages", async () => {
  const state = stateOf('b', 24);
  const { pages } = state;
  const { root } = writeBlob(pages, EMPTY_BLOB, { offset: 0, bytes: Buffer.alloc(9000), length: 9000, isShadowed: false });
  state.workInBackground();
  // Only a page that isn't cached stays on the list.
  await pages.store.background.flush(pages.store.lastStamp, () => true);
  pages.cache.drop(root.number);
  pages.detach(root.number, root.stamp);
  const disk = await diskWithOwn();
  await receive(disk, state, 20);
  expect([pages.garbage.count > 0, await afterStart(disk)]).toEqual([true, 'other at 20']);
});
