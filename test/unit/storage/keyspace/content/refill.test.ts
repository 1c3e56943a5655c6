/** Rule S32: a damaged member gets its ranges back from the excerpts of others, exactly, or changes nothing. */
import { expect, test } from '@jest/globals';
import { present } from '../../../../../src/base/assert.ts';
import { runAtOnce } from '../../../../../src/base/steps.ts';
import { CATALOG } from '../../../../../src/catalog.ts';
import { MemoryPageFile } from '../../../../../src/replication/log/memory-page-file.ts';
import { openCheckpoint } from '../../../../../src/storage/keyspace/checkpoint.ts';
import { Excerpt } from '../../../../../src/storage/keyspace/content/excerpt.ts';
import { surveyDamage } from '../../../../../src/storage/keyspace/content/find-loss.ts';
import { refill } from '../../../../../src/storage/keyspace/content/refill.ts';
import { walkContent } from '../../../../../src/storage/keyspace/content/walk.ts';
import { rangesAround } from '../../../../../src/storage/keyspace/content/wanted.ts';
import type { Wanted } from '../../../../../src/storage/keyspace/content/wanted.ts';
import type { Keyspace } from '../../../../../src/storage/keyspace/keyspace.ts';
import { keyspaceChunks } from '../../../../../src/storage/keyspace/snapshot/writer.ts';
import { StateMachine } from '../../../../../src/storage/keyspace/state-machine.ts';
import { PageStore } from '../../../../../src/storage/pages/page-store.ts';
import { Pages } from '../../../../../src/storage/pages/pages.ts';
import { reachableFrom } from '../../../../../src/storage/pages/references.ts';
import { readAtOnce } from '../../../../../src/storage/pages/walk-reads.ts';
import { noiseOf } from '../../../../support/noise.ts';
import { coolAll, LIMITS } from '../../layers/model.ts';
import { Driver, keyOf, restore, snapshotOf, stateAt } from '../driver.ts';

const CACHE = { bytesMax: 2 ** 24 };
const KEYS = 60;
const valueOf = (key: number): string => `value-${key}.${noiseOf(key, 700)}`;

/** With `isLayered`, it also has layers, long values, a large hash, deadlines and rows. */
async function saved(isLayered: boolean) {
  const file = new MemoryPageFile();
  const driver = new Driver(stateAt(6, new Pages(new PageStore(file, CACHE))));
  const { state } = driver;
  for (let key = 0; key < KEYS; key += 1) driver.line(`SET k${key} ${valueOf(key)}`);
  if (isLayered) {
    driver.line(`SET cold ${noiseOf(1, 9000)} EX 500`);
    await coolAll(state, { ...LIMITS, rangeBytesMax: 2 ** 15 });
    for (let key = 0; key < KEYS; key += 4) driver.line(key % 8 === 0 ? `DEL k${key}` : `SET k${key} ${valueOf(-key)} EX 900`);
    driver.line(`SET long ${noiseOf(2, 18_000)}`);
    for (let at = 0; at < 12; at += 1) {
      driver.line(`HSET hash f${at} ${valueOf(at)}`);
      state.offlineKeyspace.spaces
        .table('etcd', 'rows')
        .set(Buffer.from(`r${at}`), Buffer.from(noiseOf(at, at === 5 ? 5000 : 900)));
    }
  }
  const checkpoint = state.checkpoint();
  await state.pages.store.background.flush(Infinity, () => true);
  const bytes = Buffer.concat([...checkpoint.chunks()]);
  const numbers = [...reachableFrom(state.pages, state.trees)].map(({ number }) => number);
  const pageOf = (key: number): number =>
    present(
      numbers.find((number) => file.pages.get(number)?.includes(`value-${key}.`)),
      'it is in the top',
    );
  const openWithout = (...damaged: number[]): StateMachine => {
    const copy = new MemoryPageFile();
    for (const [number, page] of file.pages) if (!damaged.includes(number)) copy.write(number, [page]);
    return new StateMachine(openCheckpoint(CATALOG, new PageStore(copy, CACHE), bytes).keyspace);
  };
  return { driver, numbers, pageOf, openWithout };
}

function excerptOf(source: StateMachine, wanted: Wanted, payloads: readonly Buffer[] = []): Keyspace {
  const fork = source.fork();
  const excerpt = new Excerpt(fork, wanted);
  readAtOnce(fork.pages, excerpt.read());
  runAtOnce(excerpt.advance(payloads.map((payload, index) => ({ index, payload }))));
  expect(excerpt.keyspace.link).toEqual(wanted.link);
  return restore(Buffer.concat([...keyspaceChunks(excerpt.keyspace, false)]), 2 ** 20).offlineKeyspace;
}

/** Returns how many gaps are left. */
function repair({ offlineKeyspace: keyspace, pages }: StateMachine, ...sources: StateMachine[]): number {
  const survey = readAtOnce(pages, surveyDamage(keyspace, Infinity));
  expect(survey.gaps.length).toBeGreaterThan(0);
  const wanted = { index: keyspace.index, link: keyspace.link, ...rangesAround(survey.gaps) };
  return (
    survey.gaps.length -
    refill(
      keyspace,
      survey,
      sources.map((source) => excerptOf(source, wanted)),
    )
  );
}

function contentOf({ pages, offlineKeyspace, keys, keysWithDeadline, dataBytes, stateHash }: StateMachine) {
  const digest = readAtOnce(pages, walkContent(offlineKeyspace));
  const revisions = Array.from(offlineKeyspace.databaseAt(0).entries(), ({ revision }) => revision);
  return { digest, keys, keysWithDeadline, dataBytes, stateHash, revisions };
}

test('whichever page is damaged, a member with another layout restores the content, the counts and the revisions', async () => {
  const { driver, numbers, openWithout } = await saved(true);
  const [expected, source] = [contentOf(driver.state), restore(snapshotOf(driver.state))];
  expect(numbers.length).toBeGreaterThan(25);
  for (const number of numbers) {
    const state = openWithout(number);
    expect([number, repair(state, source), contentOf(state)]).toEqual([number, 0, expected]);
  }
});

test('a member that is damaged in the same page restores nothing, and loses nothing', async () => {
  const { driver, numbers, openWithout } = await saved(true);
  const kinds = new Set<string | undefined>();
  for (const number of numbers) {
    const state = openWithout(number);
    const [gap] = readAtOnce(state.pages, surveyDamage(state.offlineKeyspace, Infinity)).gaps;
    if (repair(state, openWithout(number)) > 0) kinds.add(gap?.part.kind);
    expect([state.keys, state.dataBytes]).toEqual([driver.state.keys, driver.state.dataBytes]);
  }
  expect(kinds).toEqual(new Set(['keys', 'rows']));
});

test('the excerpts of two damaged members add up, and a page that all lack keeps no other from being restored', async () => {
  const { driver, pageOf, openWithout } = await saved(false);
  const byPosition = Array.from({ length: KEYS }, (_, key) => key).sort(
    (a, b) => keyOf(`k${a}`).position - keyOf(`k${b}`).position,
  );
  const [first = 0, last = 0] = [byPosition[0], byPosition.at(-1)];
  const [one, other] = [pageOf(first), pageOf(last)];
  const [whole, partial] = [openWithout(one, other), openWithout(one, other)];
  expect([repair(whole, openWithout(one), openWithout(other)), contentOf(whole)]).toEqual([0, contentOf(driver.state)]);
  expect(repair(partial, openWithout(one))).toBe(1);
  const replies = [first, last].map((key) => new Driver(partial).read(`GET k${key}`));
  expect(replies).toEqual([expect.stringContaining('damaged'), valueOf(last)]);
});

test('a member that has stopped applying sends keys as of the named entry, or not at all', async () => {
  const { driver, pageOf, openWithout } = await saved(false);
  const stopped = openWithout(pageOf(7));
  const isReadable = (key: number): boolean => new Driver(stopped).read(`GET k${key}`) === valueOf(key);
  const [a, b, c, d, e] = Array.from({ length: KEYS }, (_, key) => key).filter(isReadable);
  const long = noiseOf(3, 9000);
  const lines = [
    ...[
      `SETRANGE k7 5000 ${long}`,
      'SETRANGE k7 0 x',
      `SET k${a} new EX 50`,
      `DEL k${b}`,
      `RENAME k${c} moved`,
      `COPY k7 k${d} REPLACE`,
    ],
    ...[`SETRANGE k${e} 3000 ${long}`, `SETRANGE k${e} 1 x`, `RPUSH list ${long} ${long}`, 'LPOP list', 'SWAPDB 0 1'],
  ];
  const payloads = lines.flatMap((line) => (driver.line(line), driver.lastPayloads));
  const now = driver.state.offlineKeyspace;
  const entriesOf = (keyspace: Keyspace) =>
    new Map(
      Array.from(keyspace.databaseAt(1).entries(), ({ key, revision, length, deadlineMs }) => [
        key.toString(),
        { revision, length, deadlineMs },
      ]),
    );
  const wanted = { index: driver.index, link: now.link, positions: [{ first: 0, last: 2 ** 48 - 1 }], rows: [] };
  const [expected, sent] = [entriesOf(now), entriesOf(excerptOf(stopped, wanted, payloads))];
  expect([...sent]).toEqual([...expected].filter(([key]) => sent.has(key)));
  expect([`k${a}`, 'moved', `k${e}`, 'list', 'k7', `k${d}`].map((key) => sent.has(key))).toEqual([
    true,
    true,
    true,
    true,
    false,
    false,
  ]);
});
