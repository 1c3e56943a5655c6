/**
 * Decides who sends the data to a member that needs it, and in which form (rule S40). The leader asks one follower after the other for its
 * pages, then sends its own, and then a snapshot. A sender reports to all members. So they all keep the log after its copy, and a
 * transfer outlasts a change of the leader.
 */
import type { Clock } from '../../base/clock.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Member, SnapshotToSend } from '../../replication/consensus/core.ts';
import type { CopyOrder, CopyReport } from '../../replication/peers/frame.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import { REPORT_AGE_MS_MAX, TICK_MS } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';
import type { BackgroundSpace } from '../volume/space.ts';
import type { Zones } from '../zones.ts';
import { SnapshotSender, TRANSFER_STALL_MS } from './sender.ts';
import type { CopyProgress, SnapshotSenderParts } from './sender.ts';

/** The answer to a request that no offer follows. No transfer has this number. */
export const NO_SNAPSHOT = { type: 'snapshot-receipt', transfer: 0, receivedBytes: 0, state: 'refused' } as const;

const PAGE_COPIES_LEVEL = 6;
const PROGRESS_MS = 250;
/** A follower waits this long for the entry that an order names, and for its connection to the receiver. */
const ORDER_WAIT_MS = 1000;
/** For this long after a delivery, what the receiver had sent before it may still arrive. */
const DELIVERED_MS = 500;
/** Only the leader can slow writes for its own disk. So a follower needs room for this share of its pages to be replaced meanwhile. */
const REPLACED_SHARE = 1 / 4;

export interface CopySourcesParts extends Pick<SnapshotSenderParts, 'open' | 'bytesPerSecond'> {
  readonly replica: Replica;
  readonly clock: Clock;
  readonly space: BackgroundSpace;
  readonly zones: Pick<Zones, 'of'>;
  readonly log: Log;
  readonly isDamaged: () => boolean;
  /** Whether a comparison has found that this member's content may be wrong (rules S15, S33). */
  readonly isSuspect: () => boolean;
}

interface Reported extends Omit<CopyReport, 'type'> {
  readonly from: MemberId;
  readonly atMs: number;
}

/** The attempts to give one member a copy. It starts over once a snapshot has failed, too. */
interface Round {
  wanted: SnapshotToSend;
  /** The members whose pages have failed. */
  readonly tried: Set<MemberId>;
  /** How far an interrupted follower was when it was first asked to continue from there. */
  resumed: { readonly doneBytes: number; readonly atMs: number } | null;
}

export class CopySources {
  readonly sender: SnapshotSender;
  readonly #parts: CopySourcesParts;
  /** The last report of each sender about each receiver. */
  #reports: Reported[] = [];
  readonly #rounds = new Map<MemberId, Round>();
  readonly #suspects = new Set<MemberId>();
  #reportedAtMs = -Infinity;

  constructor(parts: CopySourcesParts) {
    this.#parts = parts;
    this.sender = new SnapshotSender({
      ...parts,
      network: () => parts.replica.network,
      finished: (progress, isPages) => this.#onOwnEnd(progress, isPages),
    });
  }

  /** Members will need the log after these. */
  get indexes(): number[] {
    return [...this.sender.copies, ...this.#reports].map(({ index }) => index);
  }

  progressOf(id: MemberId): CopyProgress | null {
    const all = [...this.sender.copies, ...this.#reports];
    return all.find(({ to, state, totalBytes }) => to === id && state === 'sending' && totalBytes > 0) ?? null;
  }

  /** Only within `TRANSFER_STALL_MS` after the delivery. */
  wasDelivered(id: MemberId, copyIndex: number): boolean {
    return this.#reports.some(({ to, state, index }) => to === id && state === 'delivered' && index === copyIndex);
  }

  /** A majority has other content than this member. */
  suspect(id: MemberId): void {
    this.#suspects.add(id);
  }

  /** The core learns how it has ended. */
  async send(wanted: SnapshotToSend): Promise<void> {
    const { replica } = this.#parts;
    const { to, indexMin } = wanted;
    if (this.#isSendingTo(to.id)) return;
    const delivered = this.#justDelivered(to.id);
    if (delivered) {
      this.#tellCore(delivered);
      return;
    }
    const round = this.#rounds.get(to.id) ?? { wanted, tried: new Set(), resumed: null };
    round.wanted = wanted;
    this.#rounds.set(to.id, round);
    const canResume = this.sender.copies.some((copy) => copy.to === to.id && copy.index >= indexMin);
    const follower = canResume ? undefined : this.#chooseFollower(round);
    if (follower) this.#order(follower, wanted);
    else await this.sender.send(wanted, this.#maySendPages && !round.tried.has(replica.status.id));
  }

  /** The member has damaged pages, or has discarded its data. */
  async onRequest(from: PeerAddress, indexMin: number): Promise<void> {
    const { replica, isDamaged } = this.#parts;
    if (!isDamaged()) await this.send({ to: { ...from, role: 'learner' }, term: replica.status.term, indexMin });
    if (!this.#isSendingTo(from.id) && !this.#justDelivered(from.id)) replica.network.send(from, 'control', NO_SNAPSHOT);
  }

  async onOrder({ to, term, indexMin }: CopyOrder): Promise<void> {
    const { replica, clock, space } = this.#parts;
    const isReady = (): boolean => replica.appliedIndex >= indexMin && replica.network.isConnected?.(to.id) !== false;
    for (let waitedMs = 0; !isReady() && waitedMs < ORDER_WAIT_MS && !replica.isStopped; waitedMs += TICK_MS)
      await new Promise<void>((resolve) => clock.schedule(TICK_MS, resolve));
    const hasBegun = this.sender.copies.some((copy) => copy.to === to.id);
    const hasRoom = space.roomFor('replaced-pages') >= REPLACED_SHARE * replica.state.pages.counts.own * PAGE_BYTES;
    if (!this.#maySendPages || !(hasBegun || hasRoom)) {
      if (!this.sender.isSendingTo(to.id)) this.#broadcast({ to: to.id, state: 'failed', index: 0, doneBytes: 0, totalBytes: 0 });
      return;
    }
    await this.sender.send({ to: { ...to, role: 'learner' }, term, indexMin }, true);
    // The leader slows no writes before the first report.
    for (const copy of this.sender.copies) this.#broadcast(copy);
  }

  onReport(from: MemberId, report: CopyProgress): void {
    const { replica } = this.#parts;
    const { to, state } = report;
    const wasSending = this.#reportOf(from, to)?.state === 'sending';
    this.#note(from, report);
    if (state === 'sending' || !(wasSending || state === 'delivered')) return;
    const round = this.#rounds.get(to);
    const hasFailed = state === 'failed' || state === 'unusable';
    if (hasFailed) round?.tried.add(from);
    if (hasFailed && round?.wanted.term === replica.status.term && replica.status.role === 'leader') void this.send(round.wanted);
    else this.#tellCore(report);
  }

  onTick(nowMs: number): void {
    const { configuration } = this.#parts.replica.status;
    if (!this.#maySendPages) this.sender.endPageCopies();
    for (const report of this.#reports) {
      const ageMsMax = report.state === 'delivered' ? TRANSFER_STALL_MS : REPORT_AGE_MS_MAX;
      if (nowMs - report.atMs > ageMsMax) this.onReport(report.from, { ...report, state: 'failed' });
    }
    for (const id of this.#rounds.keys()) if (!configuration.members.some((member) => member.id === id)) this.#rounds.delete(id);
    if (nowMs - this.#reportedAtMs < PROGRESS_MS) return;
    this.#reportedAtMs = nowMs;
    for (const copy of this.sender.copies) this.#broadcast(copy);
  }

  get #hasLevel(): boolean {
    return this.#parts.replica.state.featureLevel >= PAGE_COPIES_LEVEL;
  }

  /** A copy inherits all that is wrong with the pages. */
  get #maySendPages(): boolean {
    return this.#hasLevel && !this.#parts.isDamaged() && !this.#parts.isSuspect();
  }

  #isSendingTo(id: MemberId): boolean {
    return this.sender.isSendingTo(id) || this.#reports.some(({ to, state }) => to === id && state === 'sending');
  }

  #justDelivered(id: MemberId): Reported | undefined {
    const nowMs = this.#parts.clock.monotonicMs();
    return this.#reports.find(({ to, state, atMs }) => to === id && state === 'delivered' && nowMs - atMs < DELIVERED_MS);
  }

  #reportOf(sender: MemberId, receiver: MemberId): Reported | undefined {
    return this.#reports.find(({ from, to }) => from === sender && to === receiver);
  }

  #note(from: MemberId, report: CopyProgress): void {
    const earlier = this.#reportOf(from, report.to);
    this.#reports = this.#reports.filter((each) => each !== earlier);
    if (report.state === 'sending' || report.state === 'paused' || report.state === 'delivered')
      this.#reports.push({ ...report, from, atMs: this.#parts.clock.monotonicMs() });
    if (report.state === 'delivered') this.#rounds.delete(report.to);
  }

  /** One that can continue comes first, and then one in the receiver's zone. */
  #chooseFollower(round: Round): Member | undefined {
    const { replica, zones } = this.#parts;
    const { role, id: own, progress, configuration } = replica.status;
    const { to, indexMin } = round.wanted;
    // If the follower failed, an asynchronous leader might have no state left that a majority has, and no quorum to get one.
    if (role !== 'leader' || !this.#hasLevel || replica.protocol.isAsynchronous === true) return undefined;
    const followers = configuration.members.filter(({ id }) => id !== own && id !== to.id && !this.#suspects.has(id));
    const paused = followers.find(({ id }) => !round.tried.has(id) && this.#mayResume(id, round));
    const able = followers.filter(
      ({ id }) => !round.tried.has(id) && progress.some((peer) => peer.id === id && peer.active && peer.matchIndex >= indexMin),
    );
    const zone = zones.of(to.name);
    return paused ?? able.find(({ name }) => zone !== null && zones.of(name) === zone) ?? able[0];
  }

  /** A follower that can't reach the receiver, although the leader can, counts as tried. */
  #mayResume(id: MemberId, round: Round): boolean {
    const report = this.#reportOf(id, round.wanted.to.id);
    if (report?.state !== 'paused') return false;
    const nowMs = this.#parts.clock.monotonicMs();
    if (round.resumed?.doneBytes !== report.doneBytes) round.resumed = { doneBytes: report.doneBytes, atMs: nowMs };
    if (nowMs - round.resumed.atMs > TRANSFER_STALL_MS) round.tried.add(id);
    return !round.tried.has(id);
  }

  /** If the order is lost, its report expires. */
  #order(follower: Member, { to, term, indexMin }: SnapshotToSend): void {
    const { replica, log } = this.#parts;
    const earlier = this.#reportOf(follower.id, to.id);
    if (earlier?.state !== 'paused')
      log.info({ event: 'pages-ordered', from: follower.name, to: to.name }, 'asked a follower to send its pages');
    const begun = earlier?.state === 'paused' ? earlier : { to: to.id, index: indexMin, doneBytes: 0, totalBytes: 0 };
    this.#note(follower.id, { ...begun, state: 'sending' });
    replica.network.send(follower, 'control', { type: 'copy-order', to: { id: to.id, name: to.name }, term, indexMin });
  }

  #onOwnEnd(progress: CopyProgress, isPages: boolean): void {
    const { id } = this.#parts.replica.status;
    const { to, state } = progress;
    if (state === 'delivered') this.#note(id, progress);
    else if (state === 'unusable' && isPages) this.#rounds.get(to)?.tried.add(id);
    else if (state !== 'paused' && !isPages) this.#rounds.delete(to);
    this.#broadcast(progress);
    this.#tellCore(progress);
  }

  #tellCore({ to, index, state }: CopyProgress): void {
    this.#parts.replica.enqueue({ type: 'snapshot-sent', to, index, delivered: state === 'delivered' });
  }

  #broadcast(progress: CopyProgress): void {
    const { status, network } = this.#parts.replica;
    for (const member of this.#hasLevel ? status.configuration.members : [])
      if (member.id !== status.id && member.id !== progress.to)
        network.send(member, 'control', { ...progress, type: 'copy-report' });
  }
}
