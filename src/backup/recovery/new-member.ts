/**
 * Writes the data folder of the single member that starts a new generation (rule S5): the state with everything that was kept, and
 * a log that starts after it. The configuration gets the position that its entry would have: after the last entry, in the next
 * term.
 */
import { REMOVALS_MAX } from '../../replication/consensus/core.ts';
import type { Configuration, LogBase, LogPosition } from '../../replication/consensus/core.ts';
import type { SpaceOperation } from '../../storage/keyspace/commands/operation.ts';
import { revisionJumpOperations } from '../offline-spaces.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import { assert } from '../../base/assert.ts';
import type { Generation, MemberId } from '../../base/ids.ts';
import type { Random } from '../../base/random.ts';
import { installFolder, NEXT_FOLDER } from '../../replication/log/data-folder.ts';
import type { Identity } from '../../replication/log/types.ts';
import { writeFirstLog } from '../../replication/log/first-log.ts';
import { beginVotersWait } from '../../member/writes/voters-wait.ts';
import { writeFirstState } from './first-state.ts';
import type { FirstStateParts } from './first-state.ts';

const GENERATION_ID_DIGITS = 16;

/** The configuration with this single member, positioned after everything that was kept. */
export function soleMemberBase(
  last: LogPosition,
  term: number,
  before: Configuration,
  self: { readonly id: MemberId; readonly name: string },
  dropped: readonly MemberId[],
): LogBase {
  assert(term >= last.term, 'a term is never below that of an entry');
  assert(!dropped.includes(self.id), 'ids are never reused (S2)');
  const index = last.index + 1;
  const known = new Set(before.removed.map(({ id }) => id));
  const removed = [...before.removed, ...dropped.filter((id) => !known.has(id)).map((id) => ({ id, index }))];
  const configuration: Configuration = {
    index,
    members: [{ ...self, role: 'voter' }],
    removed: removed.slice(-REMOVALS_MAX),
  };
  return { index, term: term + 1, configuration };
}

/** Rule S5: the next number, and a random id that distinguishes two recoveries with the same number. */
export function nextGeneration(before: Generation, random: Random): Generation {
  return { number: before.number + 1, id: random.hex(GENERATION_ID_DIGITS) };
}

export interface NewMemberParts extends FirstStateParts {
  readonly identity: Identity;
  /** Modified in place by `changes` and `revisionJumpOperations`. */
  readonly state: StateMachine;
  /** Applied to the state first. */
  readonly changes?: readonly SpaceOperation[];
  /** The same cluster continues, so a standby stays one (rule S28). Restored data belongs to no site. */
  readonly keepsRole?: boolean;
  /** It rejects writes until further members have joined (rule S37). */
  readonly awaitsVoters?: boolean | undefined;
}

/**
 * Creates the member's folder durably. An existing folder is renamed, and the new name is returned. The folder must be locked. If
 * this throws, nothing has changed. @throws DiskError
 */
export async function writeNewMember(parts: NewMemberParts): Promise<string | null> {
  const { disk, clock, random, identity, base, state, changes = [], keepsRole = false } = parts;
  if (!keepsRole && state.primarySite?.isCopying)
    throw new Error('the data is from a standby that was copying, and is incomplete');
  const role = keepsRole || !state.primarySite ? [] : [{ type: 'primary-site', text: 'null', payload: Buffer.alloc(0) } as const];
  state.applyOffline(base.index, [...changes, ...role, ...revisionJumpOperations(state, clock.wallMs())]);
  return installFolder(disk, identity, async (folders) => {
    if (parts.awaitsVoters === true) await beginVotersWait(disk, NEXT_FOLDER);
    await writeFirstState(parts, folders);
    const log = { disk, folder: folders.wal, identity, clock, random, featureLevel: state.featureLevel };
    await writeFirstLog(log, { base, hardState: { term: base.term, vote: null } });
  });
}
