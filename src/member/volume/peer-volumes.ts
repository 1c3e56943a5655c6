/** Members tell each other how much disk space they have left. A follower can't refuse an entry, and its pages differ from the leader's (rule S17). */
import type { MemberId } from '../../base/ids.ts';
import type { VolumeFrame } from '../../replication/peers/frame.ts';
import { REPORT_AGE_MS_MAX, REPORT_MS } from '../settings/limits.ts';
import type { Replica } from '../replica/replica.ts';
import type { VolumeAccount } from './account.ts';
import type { Fullness } from './fullness.ts';

/** Members that support this feature level can read what the reports say about refused writes. */
const REFUSALS_LEVEL = 6;
/** A change by this share is reported at once. */
const CHANGED_SHARE = 1 / 8;
/** A member reports nothing while its spare space exceeds its pages this many times, with this many reserves. */
const ROOMY_FACTOR = 3;
const ROOMY_RESERVES = 64;

export class PeerVolumes {
  /** The least spare space among the other members that writes have to respect. */
  spareBytes = Infinity;
  /** The name of one of those whose disk is full; null if there is none. */
  fullMember: string | null = null;
  /** Why this member refuses writes as the leader. Only it sees them, so it tells the others. */
  refuses: Fullness = 'no';
  readonly #replica: Replica;
  readonly #account: VolumeAccount;
  readonly #reports = new Map<MemberId, VolumeFrame & { readonly atMs: number }>();
  #told: Omit<VolumeFrame, 'type' | 'isBinding'> & { readonly atMs: number } = { spareBytes: 0, isFull: false, atMs: -Infinity };
  #nowMs = 0;

  constructor(replica: Replica, account: VolumeAccount) {
    this.#replica = replica;
    this.#account = account;
  }

  /** See `VolumeFrame`. */
  get isBinding(): boolean {
    const { liveBytes, totalBytes, isOverdrawn } = this.#account;
    return !isOverdrawn && liveBytes >= (totalBytes ?? Infinity) / 2;
  }

  /** What the leader has last said about itself. */
  get leaderRefuses(): Fullness {
    const { leader } = this.#replica.status;
    return (leader && this.#reports.get(leader.id)?.refuses) ?? 'no';
  }

  onReport(from: MemberId, report: VolumeFrame): void {
    this.#reports.set(from, { ...report, atMs: this.#nowMs });
    this.#sumUp();
  }

  onTick(nowMs: number): void {
    this.#nowMs = nowMs;
    for (const [id, { atMs }] of this.#reports) if (nowMs - atMs > REPORT_AGE_MS_MAX) this.#reports.delete(id);
    this.#sumUp();
    const { isFull, liveBytes, reserveBytes } = this.#account;
    const spareBytes = Math.max(0, this.#account.spareBytes);
    const told = this.#told;
    const refuses = this.refuses === 'no' ? undefined : this.refuses;
    const isQuiet = !isFull && !told.isFull && refuses === undefined && told.refuses === undefined;
    if (isQuiet && spareBytes > ROOMY_FACTOR * liveBytes + ROOMY_RESERVES * reserveBytes) return;
    const hasChanged =
      isFull !== told.isFull ||
      refuses !== told.refuses ||
      Math.abs(spareBytes - told.spareBytes) > CHANGED_SHARE * told.spareBytes;
    if (hasChanged || nowMs - told.atMs >= REPORT_MS)
      this.#tell({ type: 'volume', spareBytes, isFull, isBinding: this.isBinding, refuses });
  }

  #tell(frame: VolumeFrame): void {
    const { network, status } = this.#replica;
    this.#told = { ...frame, atMs: this.#nowMs };
    for (const member of status.configuration.members) {
      const level = network.supportedLevels(member.id)?.max ?? 0;
      if (member.id !== status.id)
        network.send(member, 'control', level >= REFUSALS_LEVEL ? frame : { ...frame, refuses: undefined });
    }
  }

  /** The members with the least space may fall behind, as long as the rest is a quorum. */
  #sumUp(): void {
    const { configuration, progress } = this.#replica.status;
    const voters = configuration.members.filter(({ role }) => role === 'voter');
    const isAway = (id: MemberId): boolean => !this.#reports.has(id) && progress.some((each) => each.id === id && !each.active);
    const dispensable = Math.floor((voters.length - 1) / 2) - voters.filter(({ id }) => isAway(id)).length;
    const respected = voters
      .flatMap(({ id, name }) => {
        const report = this.#reports.get(id);
        return report ? [{ name, ...report }] : [];
      })
      .sort((left, right) => left.spareBytes - right.spareBytes)
      .filter(({ isBinding }, at) => isBinding || at >= dispensable);
    this.spareBytes = respected[0]?.spareBytes ?? Infinity;
    this.fullMember = respected.find(({ isFull }) => isFull)?.name ?? null;
  }
}
