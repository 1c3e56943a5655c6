/** `quorate check FOLDER`: walks through the data of a stopped member, and finds its damage and where its space goes. It changes nothing. */
import { MalformedBytesError } from '../../base/bytes.ts';
import { PAGES_FILE, SNAPSHOTS_FOLDER, WAL_FOLDER } from '../../replication/log/data-folder.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { readOwned } from '../../storage/pages/ownership.ts';
import { PageDamagedError } from '../../storage/pages/page-file.ts';
import { cutOut } from '../../storage/keyspace/content/salvage.ts';
import { describeGap, keyHeadOf, shownKey, walkContent } from '../../storage/keyspace/content/walk.ts';
import type { ContentGap } from '../../storage/keyspace/content/walk.ts';
import { KeyRecord } from '../../storage/keyspace/keys/entry.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { FolderReport } from '../recovery/folder-report.ts';
import { folderStateOfFormat1 } from '../../old-data/format-1/replay.ts';
import { CATALOG } from '../../catalog.ts';
import { inspectFolder } from '../recovery/inspect-folder.ts';
import type { FolderContent } from '../recovery/inspect-folder.ts';
import { savedState } from '../recovery/recover.ts';

const LARGEST_KEYS = 10;

export interface LargeKey {
  readonly database: number;
  /** Quoted and escaped. */
  readonly key: string;
  readonly type: string;
  readonly bytes: number;
}

export interface Finding {
  readonly problem: string;
  /** What can't be read because of it; null if that is nothing. */
  readonly missing: string | null;
}

export interface FolderCheck {
  readonly damage: readonly Finding[];
  /** Null if nothing can be read. */
  readonly content: {
    /** Of the last entry in it. Members with the same index have the same digest. */
    readonly index: number;
    readonly digest: string | null;
    readonly keys: number;
    readonly dataBytes: number;
    readonly largestKeys: readonly LargeKey[];
  } | null;
  /** Unreached pages lie below damaged ones, or below ones that were given up. */
  readonly space: Readonly<Record<`${'usedPage' | 'freePage' | 'unreachedPage' | 'log' | 'checkpoint'}Bytes`, number>>;
}

export interface CheckedFolder {
  readonly check: FolderCheck;
  readonly member: Extract<FolderReport, { type: 'member' }>;
  /** All that can be read. */
  readonly state: StateMachine | null;
}

/** Called very often. */
export type CheckProgress = (step: 'entries' | 'pages', done: number, total: number) => void;

/** @throws if the folder isn't that of a member */
export async function checkFolder(disk: Disk, path: string, progress: CheckProgress): Promise<CheckedFolder> {
  const { report: member, content } = await inspectFolder(disk, path);
  if (member.type !== 'member') throw new Error(`${path}: ${member.message}`);
  const damage: Finding[] = member.damagedSnapshots.map((problem) => ({ problem, missing: null }));
  if (member.log.type === 'damaged')
    damage.push({ problem: member.log.message, missing: content ? 'all later writes' : 'all data' });
  const pageBytes = (await disk.exists(PAGES_FILE)) ? await bytesOf(disk, PAGES_FILE) : null;
  const lacksPages = content?.isCheckpoint === true && pageBytes === null;
  if (lacksPages) damage.push({ problem: `${PAGES_FILE} does not exist`, missing: 'all data' });
  const found = content && !lacksPages ? await readContent(content, progress) : null;
  const usedPageBytes = found?.checkpointPageBytes ?? pageBytes ?? 0;
  const space = {
    usedPageBytes,
    freePageBytes: Math.max(0, (pageBytes ?? 0) - usedPageBytes),
    unreachedPageBytes: found?.unreachedPageBytes ?? 0,
    logBytes: await bytesIn(disk, WAL_FOLDER),
    checkpointBytes: await bytesIn(disk, SNAPSHOTS_FOLDER),
  };
  return {
    member,
    state: found?.state ?? null,
    check: { damage: [...damage, ...(found?.damage ?? [])], content: found?.content ?? null, space },
  };
}

interface ReadContent extends Pick<FolderCheck, 'damage' | 'content'> {
  readonly state: StateMachine;
  readonly checkpointPageBytes: number;
  readonly unreachedPageBytes: number;
}

/** An entry that fails leaves half of its changes, so each further attempt opens the data again. */
async function readContent(folder: FolderContent, progress: CheckProgress): Promise<ReadContent> {
  const lastIndex = folder.entries.at(-1)?.index ?? folder.snapshot?.header.base.index ?? 0;
  let state = await (folder.isFormat1 ? folderStateOfFormat1(CATALOG, folder) : savedState(folder));
  const checkpointPageBytes = folder.isCheckpoint ? state.pages.counts.own * PAGE_BYTES : 0;
  const blockedIndex = folder.isFormat1 ? null : replay(state, folder, lastIndex, progress);
  let [index, walked] = [lastIndex, blockedIndex === null ? walkAndCut(state, progress) : null];
  while (!walked) {
    state = await savedState(folder);
    const ofCheckpoint = walkAndCut(state, progress);
    const failedIndex = replay(state, folder, index, progress);
    if (failedIndex === null) walked = { ...ofCheckpoint, digest: null };
    else index = failedIndex - 1;
  }
  const { damage, digest, largestKeys, unreachedPageBytes } = walked;
  const missing = index < lastIndex ? `the writes of the entries from ${index + 1} to ${lastIndex}` : null;
  const ofLog = blockedIndex === null ? [] : [{ problem: `the member cannot apply entry ${blockedIndex}`, missing }];
  const content = { index, digest, keys: state.keys, dataBytes: state.dataBytes, largestKeys };
  return { state, content, damage: [...damage, ...ofLog], checkpointPageBytes, unreachedPageBytes };
}

/** Returns the index of the entry that has failed; null if none has. */
function replay(state: StateMachine, { entries }: FolderContent, throughIndex: number, progress: CheckProgress): number | null {
  for (const [at, { index, kind, payload }] of entries.entries()) {
    progress('entries', at, entries.length);
    try {
      if (kind === 'command' && index <= throughIndex) state.apply(index, payload);
    } catch (error) {
      if (error instanceof PageDamagedError || error instanceof MalformedBytesError) return index;
      throw error;
    }
  }
  return null;
}

interface Walked {
  readonly damage: readonly Finding[];
  readonly digest: string | null;
  readonly largestKeys: readonly LargeKey[];
  readonly unreachedPageBytes: number;
}

function walkAndCut({ offlineKeyspace: keyspace, pages }: StateMachine, progress: CheckProgress): Walked {
  keyspace.settle();
  const [gaps, largestKeys, total] = [new Array<ContentGap>(), new Array<LargeKey>(), pages.counts.own];
  const walk = walkContent(keyspace, {
    gap: (gap) => gaps.push(gap),
    record: ({ kind, database }, place) => {
      if (kind !== 'keys' || database === null) return;
      const { type, length: bytes } = new KeyRecord(place.tag, place.bytes, place.payloadStart, place.end, place.references);
      if (bytes <= (largestKeys[LARGEST_KEYS - 1]?.bytes ?? -1)) return;
      largestKeys.push({ database, key: shownKey(keyHeadOf(place)), type, bytes });
      largestKeys.sort((left, right) => right.bytes - left.bytes).splice(LARGEST_KEYS);
    },
  });
  let done = 0;
  const { value: digest, unreached, problems } = readOwned(pages, walk, () => progress('pages', (done += 1), total));
  const damage = [...gaps.map(findingOf), ...problems.map((problem) => ({ problem, missing: null }))];
  if (gaps.length > 0) cutOut(keyspace, gaps);
  return { damage, digest, largestKeys, unreachedPageBytes: unreached * PAGE_BYTES };
}

/** Lists of deadlines and tombstones can be made again. */
function findingOf(gap: ContentGap): Finding {
  const { page, reason, part } = gap;
  const holdsData = part.kind === 'keys' || part.kind === 'rows';
  return { problem: `page ${page.number} of ${part.name} is damaged: ${reason}`, missing: holdsData ? describeGap(gap) : null };
}

async function bytesIn(disk: Disk, folder: string): Promise<number> {
  let bytes = 0;
  for (const name of await disk.list(folder)) bytes += await bytesOf(disk, `${folder}/${name}`);
  return bytes;
}

async function bytesOf(disk: Disk, path: string): Promise<number> {
  const file = await disk.open(path);
  try {
    return await file.size();
  } finally {
    await file.close();
  }
}
