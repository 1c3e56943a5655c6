/** Compares the members' digests of a range, and finds out which keys differ (rule S33). A missing digest is no difference. */
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import { findMember } from '../../replication/consensus/configuration.ts';
import { voterIds } from '../../replication/consensus/quorum.ts';
import type { DigestFrame } from '../../replication/peers/frame.ts';
import type { Replica } from '../replica/replica.ts';
import type { WalkedRange } from './range-walker.ts';
import { majorityAmong } from './state-hashes.ts';
import type { Divergence, StateHashEvents } from './state-hashes.ts';

const RANGES_MAX = 8;
const NAMED_KEYS_MAX = 5;
/** The members that differ have this long to tell each other their keys. */
const NAMING_MS = 2000;
/** The names of a range take up to a few MiB, so only the last ranges keep them, and not for long. */
const NAMED_RANGES_MAX = 2;
const NAMES_KEPT_MS = 300_000;
const NO_CHECKSUMS = Buffer.alloc(0);

interface Votes {
  /** Empty for a member that has met damage, or whose digest can't be compared. */
  readonly digests: Map<MemberId, string>;
  readonly keys: Set<string>;
  own: (Pick<WalkedRange, 'partName' | 'names'> & { readonly index: number }) | null;
  /** On a standby. */
  primaryDigest: string | null;
  verdict: Divergence['verdict'] | null;
}

export class DigestVotes {
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #events: StateHashEvents;
  /** By the state hash after the entry that named the range, oldest first. */
  readonly #ranges = new Map<string, Votes>();
  #walkedAtMs = 0;

  constructor(replica: Replica, clock: Clock, events: StateHashEvents) {
    this.#replica = replica;
    this.#clock = clock;
    this.#events = events;
  }

  /** `digest` is that of a majority, if there is one. */
  outcomeOf(stateHash: string): {
    readonly digest: string | null;
    readonly missing: readonly MemberId[];
    readonly isUnanimous: boolean;
  } {
    const { digests } = this.#votesFor(stateHash);
    const voters = voterIds(this.#replica.status.committedConfiguration);
    const digest = majorityAmong(voters, hashesIn(digests));
    return {
      digest,
      missing: voters.filter((id) => !digests.has(id)),
      isUnanimous: voters.every((id) => digests.get(id) === digest),
    };
  }

  onWalked(stateHash: string, index: number, { digest, isComparable, partName, names }: WalkedRange): void {
    const { id, configuration } = this.#replica.status;
    const votes = this.#votesFor(stateHash);
    votes.own = { index, partName, names };
    votes.digests.set(id, isComparable ? (digest ?? '') : '');
    this.#walkedAtMs = this.#clock.monotonicMs();
    for (const older of [...this.#ranges.values()].filter(({ own }) => own).slice(0, -NAMED_RANGES_MAX))
      older.own &&= { ...older.own, names: new Map() };
    for (const member of configuration.members) if (member.id !== id) this.#tell(member.id, stateHash, votes, true);
    this.#judge(stateHash, votes);
  }

  onReport(from: MemberId, { stateHash, digest, checksums, keys }: DigestFrame): void {
    const votes = this.#votesFor(stateHash);
    const isNew = !votes.digests.has(from);
    votes.digests.set(from, digest);
    const theirs = new Set(Array.from({ length: checksums.length >>> 2 }, (_, at) => checksums.readUInt32LE(4 * at)));
    const unmatched = checksums.length === 0 ? [] : [...(votes.own?.names ?? [])].filter(([checksum]) => !theirs.has(checksum));
    for (const key of [...keys, ...unmatched.map(([, name]) => name)]) if (votes.keys.size < NAMED_KEYS_MAX) votes.keys.add(key);
    if (this.#differs(votes, digest) && (isNew || checksums.length > 0)) this.#tell(from, stateHash, votes, isNew);
    if (isNew) this.#judge(stateHash, votes);
  }

  onPrimaryDigest(stateHash: string, digest: string): void {
    const votes = this.#votesFor(stateHash);
    votes.primaryDigest = digest;
    this.#judge(stateHash, votes);
  }

  expire(nowMs: number): void {
    if (nowMs - this.#walkedAtMs < NAMES_KEPT_MS) return;
    for (const votes of this.#ranges.values()) votes.own &&= { ...votes.own, names: new Map() };
  }

  #votesFor(stateHash: string): Votes {
    const votes = this.#ranges.get(stateHash) ?? {
      digests: new Map(),
      keys: new Set(),
      own: null,
      primaryDigest: null,
      verdict: null,
    };
    this.#ranges.set(stateHash, votes);
    for (const oldest of [...this.#ranges.keys()].slice(0, -RANGES_MAX)) this.#ranges.delete(oldest);
    return votes;
  }

  #differs({ digests }: Votes, other: string | null | undefined): boolean {
    const own = digests.get(this.#replica.status.id);
    return Boolean(own) && Boolean(other) && own !== other;
  }

  #tell(to: MemberId, stateHash: string, votes: Votes, mayListRecords: boolean): void {
    const { status, network, isStopped } = this.#replica;
    const member = findMember(status.configuration, to);
    const listsRecords = mayListRecords && this.#differs(votes, votes.digests.get(to));
    const checksums = listsRecords ? Buffer.from(Uint32Array.from(votes.own?.names.keys() ?? []).buffer) : NO_CHECKSUMS;
    const digest = votes.digests.get(status.id) ?? '';
    if (member && !isStopped)
      network.send(member, 'bulk', { type: 'digest', stateHash, digest, checksums, keys: [...votes.keys] });
  }

  #judge(stateHash: string, votes: Votes): void {
    const { own, digests, primaryDigest } = votes;
    const { digest, missing } = this.outcomeOf(stateHash);
    const differing = [...digests].filter(([, each]) => this.#differs(votes, each));
    if (!own || votes.verdict !== null) return;
    if (this.#differs(votes, digest)) votes.verdict = 'minority';
    else if (digest === null && missing.length === 0 && differing.length > 0) votes.verdict = 'undecided';
    else if (digest !== null && this.#differs(votes, primaryDigest)) votes.verdict = 'unlike-primary';
    else if (digest !== null) for (const [id] of differing) this.#events.otherDiffers(id, own.index);
    const { verdict } = votes;
    if (verdict === null) return;
    this.#clock.schedule(NAMING_MS, () => {
      const { state, status, isStopped } = this.#replica;
      const hashes = hashesIn(digests).map((each) => ({ ...each, name: findMember(status.configuration, each.id)?.name }));
      const content = { part: own.partName, keys: [...votes.keys] };
      if (!isStopped) this.#events.diverged({ index: own.index, featureLevel: state.featureLevel, verdict, hashes, content });
    });
  }
}

function hashesIn(digests: Votes['digests']): Divergence['hashes'] {
  return [...digests].filter(([, hash]) => hash !== '').map(([id, hash]) => ({ id, hash }));
}
