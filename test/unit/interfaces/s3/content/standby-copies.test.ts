/** The background work of a member of a standby, with files that only exist in a map. */
import { afterEach, expect, jest, test } from '@jest/globals';
import { SeededRandom } from '../../../../../src/base/random.ts';
import type { InterfaceParts } from '../../../../../src/member/interface.ts';
import { SpaceService } from '../../../../../src/member/spaces/space-service.ts';
import type { Chunk } from '../../../../../src/interfaces/s3/chunks/blocks.ts';
import { ChunkError } from '../../../../../src/interfaces/s3/chunks/blocks.ts';
import type { ChunkStore } from '../../../../../src/interfaces/s3/chunks/chunk-store.ts';
import { ChunkCopies } from '../../../../../src/interfaces/s3/content/chunk-copies.ts';
import { describeObjects } from '../../../../../src/interfaces/s3/content/copies-report.ts';
import { ObjectActivity } from '../../../../../src/interfaces/s3/content/object-metrics.ts';
import { Upkeep } from '../../../../../src/interfaces/s3/content/upkeep.ts';
import { systemClock } from '../../../../../src/system/clock.ts';
import { eventually } from '../../../../support/system.ts';

const [FIRST, SECOND] = ['a'.repeat(32), 'b'.repeat(32)];
let upkeep: Upkeep | undefined;

afterEach(() => {
  upkeep?.stop();
  jest.restoreAllMocks();
});

/** Its clock stands still, so no pass follows because of a timer. It can't copy from the other members. */
function startMember(files: Map<string, 'intact' | 'damaged' | 'missing'>) {
  const rows = (table: string): readonly (readonly [string, unknown])[] => {
    if (table === 'groups') return [['group', { holders: [], chunks: files.size, bytes: 0 }]];
    return table === 'blobs' ? [...files.keys()].map((id) => [id, [5000]]) : [];
  };
  const range = (table: string, from: Buffer) =>
    rows(table).flatMap(([key, value]) =>
      key < String(from) ? [] : { key: Buffer.from(key), value: Buffer.from(JSON.stringify(value)) },
    );
  const view = {
    bytes: 1,
    table: (name: string) => ({
      size: 0,
      range: (from: Buffer) => range(name, from),
      get: (key: Buffer) => range(name, key).find((row) => row.key.equals(key))?.value,
    }),
  };
  const status = { configuration: { members: [{ id: 'own', role: 'voter' }] }, committedConfiguration: { index: 1 } };
  const clock = { wallMs: () => 0, monotonicMs: () => 0, schedule: (_: number, act: () => void) => systemClock.schedule(1, act) };
  const node = {
    ...{ ports: { clock, random: new SeededRandom(1) }, config: { limits: { chunkScrubBytesPerSecond: 1e9 } } },
    ...{ dataFolder: { identity: { memberId: 'own' } }, readiness: () => ({ ready: true }) },
    serving: { replica: { status, state: { isStandby: true, spaces: { view: () => view } } } },
  };
  jest.spyOn(SpaceService.prototype, 'read').mockResolvedValue({ type: 'replied', value: undefined } as never);
  const [activity, say] = [new ObjectActivity(), (): void => undefined];
  const copies = new ChunkCopies({ node, log: { warn: say, error: say } } as unknown as InterfaceParts, activity);
  jest.spyOn(copies, 'holdersOf').mockReturnValue([]);
  jest.spyOn(copies.siteFiles, 'prune').mockResolvedValue(0);
  jest.spyOn(copies, 'store').mockResolvedValue({
    ...{ memberId: 'own', hasRoom: async () => true, adopt: async () => false },
    write: () => Promise.reject(new ChunkError('disk-full', 'the disk is full')),
    hasFile: async ({ blob }: Chunk) => files.get(blob) !== 'missing',
    damageOf: async ({ blob }: Chunk) => (files.get(blob) === 'intact' ? null : 'unreadable'),
  } as unknown as ChunkStore);
  upkeep = new Upkeep(copies);
  upkeep.start();
  return { status, copies, missing: () => describeObjects(copies.node, activity)?.missingChunks };
}

test.each([false, true])(
  'S26: after a change of the members, only a new pass says what a member lacks; scrubbed: %s',
  async (isScrubbed) => {
    const files = new Map<string, 'intact' | 'missing'>([[FIRST, 'intact']]);
    const { status, copies, missing } = startMember(files);
    await eventually('it lacks nothing', async () => missing() === 0);
    files.set(SECOND, 'missing');
    if (isScrubbed) copies.markDamaged(SECOND, 'unreadable');
    status.committedConfiguration = { index: 2 };
    expect(missing()).toBe(2);
    await eventually('it has made a new pass', async () => missing() === 1);
  },
);

test('a member that lacks one blob still finds damage in the others', async () => {
  const { copies } = startMember(
    new Map([
      [FIRST, 'missing'],
      [SECOND, 'damaged'],
    ]),
  );
  await eventually('it has scrubbed', async () => copies.activity.scrubPasses === 1);
  expect([...copies.damaged]).toEqual([SECOND]);
});
