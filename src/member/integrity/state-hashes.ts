/**
 * Rule S15: members that applied the same entries must have the same state. Each member sends the hash of its state at every
 * STATE_HASH_INTERVAL-th index to the others. A member that differs from a majority of the voters is wrong and must stop serving.
 * If no majority agrees, the correct state is unknown, and the divergence is reported to the operators of the cluster.
 */
import type { CoreStatus, Entry } from '../../replication/consensus/core.ts';
import { quorumSize, voterIds } from '../../replication/consensus/quorum.ts';
import type { MemberId } from '../../base/ids.ts';
import type { StateHashReport } from '../../replication/peers/frame.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';

export const STATE_HASH_INTERVAL = 256;
/** Reports are kept for this many of the newest indexes. */
export const REPORTED_INDEXES_MAX = 16;

interface Report {
  readonly featureLevel: number;
  readonly hash: string;
}

/** The hashes of all members at one index; `verdict` is about this member. */
export interface Divergence {
  readonly index: number;
  readonly featureLevel: number;
  readonly verdict: 'minority' | 'undecided' | 'unlike-primary';
  readonly hashes: readonly { readonly id: MemberId; readonly hash: string; readonly name?: string | undefined }[];
  /** Set if the hashes are digests of a range (rule S33). */
  readonly content?: { readonly part: string; readonly keys: readonly string[] };
}

export interface StateHashEvents {
  /** Called at most once for each verdict. */
  readonly diverged: (divergence: Divergence) => void;
  /** Another member differs from a majority that includes this one. That member detects it by itself. */
  readonly otherDiffers: (id: MemberId, index: number) => void;
}

export class StateHashes implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #events: StateHashEvents;
  readonly #interval: number;
  readonly #reports = new Map<number, Map<MemberId, Report>>();
  readonly #reported = new Set<string>();
  /** Reports about entries that an asynchronous protocol may still discard. */
  #early: { readonly index: number; readonly report: Report }[] = [];

  constructor(replica: Replica, events: StateHashEvents, interval = STATE_HASH_INTERVAL) {
    this.#replica = replica;
    this.#events = events;
    this.#interval = interval;
  }

  applied({ index }: Entry): void {
    if (index % this.#interval !== 0) return;
    const { state, status } = this.#replica;
    const report = { featureLevel: state.featureLevel, hash: state.stateHash };
    if (index <= status.commitIndex) this.#send(index, report);
    else this.#early.push({ index, report });
  }

  settle({ commitIndex }: CoreStatus): void {
    while (this.#early[0] && this.#early[0].index <= commitIndex) {
      const { index, report } = this.#early[0];
      this.#early.shift();
      this.#send(index, report);
    }
  }

  #send(index: number, report: Report): void {
    const { status, network } = this.#replica;
    for (const member of status.configuration.members) {
      if (member.id !== status.id) network.send(member, 'control', { type: 'state-hash', index, ...report });
    }
    this.#note(status.id, index, report);
  }

  onReport(from: PeerAddress, { index, featureLevel, hash }: StateHashReport): void {
    if (index % this.#interval === 0) this.#note(from.id, index, { featureLevel, hash });
  }

  #note(id: MemberId, index: number, report: Report): void {
    const reports = this.#reports.get(index) ?? new Map<MemberId, Report>();
    reports.set(id, report);
    this.#reports.set(index, reports);
    this.#judge(this.#replica.status, index, reports);
    if (this.#reports.size > REPORTED_INDEXES_MAX) this.#reports.delete(Math.min(...this.#reports.keys()));
  }

  #judge(status: CoreStatus, index: number, reports: ReadonlyMap<MemberId, Report>): void {
    const own = reports.get(status.id);
    if (!own) return;
    const voters = voterIds(status.committedConfiguration);
    // Hashes of different feature levels are not comparable, because a level may add to the state.
    const comparable = [...reports].filter(([, { featureLevel }]) => featureLevel === own.featureLevel);
    const differing = comparable.filter(([, { hash }]) => hash !== own.hash).map(([id]) => id);
    if (differing.length === 0) return;
    const hashes = comparable.map(([id, { hash }]) => ({ id, hash }));
    const majority = majorityAmong(voters, hashes);
    const report = (verdict: Divergence['verdict']): void =>
      this.#once(verdict, () => this.#events.diverged({ index, featureLevel: own.featureLevel, verdict, hashes }));
    if (majority === own.hash) {
      for (const id of differing) this.#once(`${id} at ${index}`, () => this.#events.otherDiffers(id, index));
    } else if (majority !== null) report('minority');
    else if (voters.every((id) => reports.has(id))) report('undecided');
  }

  #once(what: string, act: () => void): void {
    if (this.#reported.has(what)) return;
    if (this.#reported.size < REPORTED_INDEXES_MAX) this.#reported.add(what);
    act();
  }
}

/** The hash that a majority of the voters has; null if there is none. */
export function majorityAmong(voters: readonly MemberId[], hashes: Divergence['hashes']): string | null {
  const votes = hashes.filter(({ id }) => voters.includes(id)).map(({ hash }) => hash);
  return votes.find((hash) => votes.filter((each) => each === hash).length >= quorumSize(voters.length)) ?? null;
}

const MEANINGS: Readonly<Record<Divergence['verdict'], string>> = {
  minority: 'a majority of the voters has a different state',
  undecided: 'no majority of the voters has the same state',
  'unlike-primary': 'the primary site has a different state',
};

/** For the status, which needs no credentials. So only the log and the evidence on disk name keys (rule S19). */
export function describeDivergence({ index, featureLevel, verdict, hashes, content }: Divergence): string {
  const said = hashes.map(({ id, hash, name }) => `${name ?? id}: ${hash}`).join(', ');
  const where = content ? ` in ${content.part}${content.keys.length > 0 ? ", of which the member's log names some" : ''}` : '';
  return `at entry ${index} (feature level ${featureLevel}), ${MEANINGS[verdict]}${where}: ${said}`;
}
