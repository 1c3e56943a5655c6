/** The start of a member's log. */
import { assert } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { EMPTY_CONFIGURATION } from '../consensus/configuration.ts';
import type { Entry, LogBase, Persist } from '../consensus/core.ts';
import type { Disk, DiskError } from './disk.ts';
import type { Identity, Membership, PeerRecord } from './types.ts';
import { openLog } from './write-ahead-log.ts';

/** This segment holds one record; later segments have the configured size. */
const FIRST_SEGMENT_BYTES = 64 * 1024;

/** Initial members start with identical state (rule S6). Members that join later start with an empty log and no configuration. */
export function initialBase({ bootstrap }: Membership): LogBase {
  return { index: 0, term: 0, configuration: bootstrap?.configuration ?? EMPTY_CONFIGURATION };
}

interface FirstLogParts {
  readonly disk: Disk;
  readonly folder: string;
  readonly identity: Identity;
  readonly clock: Clock;
  readonly random: Random;
  readonly featureLevel: number;
}

interface FirstLog extends Pick<Persist, 'base' | 'hardState'> {
  readonly peers?: readonly PeerRecord[];
  /** Those after the base. */
  readonly entries?: Iterable<Entry>;
}

/** Writes a new log whose first record is the base that the snapshot refers to. @throws DiskError */
export async function writeFirstLog(
  { featureLevel, ...parts }: FirstLogParts,
  { base, hardState, peers = [], entries = [] }: FirstLog,
): Promise<void> {
  const failures: DiskError[] = [];
  const opened = await openLog({
    ...parts,
    base: { index: 0, term: 0, configuration: EMPTY_CONFIGURATION },
    options: { featureLevel, segmentBytes: FIRST_SEGMENT_BYTES },
    persisted: () => undefined,
    failed: (error) => failures.push(error),
  });
  assert(opened.ok, 'an empty folder holds no damaged log');
  const { log } = opened.value;
  let sequence = 1;
  log.append({ sequence, hardState, base, truncateFrom: null, entries: [] }, peers);
  try {
    for (const entry of entries)
      log.append({ sequence: (sequence += 1), hardState, base: null, truncateFrom: null, entries: [entry] });
  } finally {
    await log.close();
  }
  const [failure] = failures;
  if (failure) throw failure;
}
