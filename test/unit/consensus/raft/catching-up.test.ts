/** If writes outpace a member that is catching up, the leader slows writers down, but only as long as that helps. */
import { describe, expect, test } from '@jest/globals';
import { ENTRIES_PER_APPEND_MAX } from '../../../../src/consensus/common/log.ts';
import { idOf, OPTIONS, RaftMember } from '../../../support/raft-member.ts';

const TRANSFER_TICKS = 40;
/** Each transfer allows for half of the log in memory. */
const BYTES_PER_TICK = 250;
const LOG_BYTES_MAX = 2 * BYTES_PER_TICK * TRANSFER_TICKS;

/** Member 1 leads, 2 follows, and 3 is far behind. */
class Race {
  readonly one = new RaftMember(1, { options: { logBytesMax: LOG_BYTES_MAX, uncommittedBytesMax: 100_000 } }).lead(2);

  constructor() {
    this.write();
    this.pass(1);
  }

  /** Writes more than the log in memory can hold. */
  write(): void {
    for (let count = 0; count < 60; count += 1) this.one.propose('x'.repeat(100));
    this.one.persist();
    this.one.acknowledge(2, this.one.status.lastIndex);
  }

  pass(ticks: number, answering: readonly number[] = [2, 3]): void {
    for (let tick = 0; tick < ticks; tick += 1) {
      this.one.tick();
      for (const from of answering) this.one.beat(from);
    }
  }

  /** Ends the snapshot transfer to member 3, successfully or not. */
  transfer(delivered = true): void {
    const index = this.one.status.commitIndex;
    this.write();
    this.pass(TRANSFER_TICKS);
    this.one.step({ type: 'snapshot-sent', to: idOf(3), index, delivered });
    this.one.beat(3);
  }

  get pace(): number | null {
    return this.one.status.writeThrottle?.bytesPerTick ?? null;
  }
}

describe('writers that outpace a member', () => {
  test('are slowed down so that all writes during the next transfer fit into the log in memory', () => {
    const race = new Race();
    expect(race.pace).toBeNull();
    race.transfer();
    expect(race.one.status.writeThrottle).toEqual({ member: idOf(3), bytesPerTick: BYTES_PER_TICK });
  });

  test('are not slowed down because of a failed transfer', () => {
    const race = new Race();
    race.transfer(false);
    race.transfer(false);
    expect(race.pace).toBeNull();
  });

  test('are no longer limited once the member has caught up or is gone', () => {
    const caughtUp = new Race();
    caughtUp.transfer();
    caughtUp.one.acknowledge(3, caughtUp.one.status.lastIndex);
    caughtUp.pass(1);
    expect(caughtUp.pace).toBeNull();
    const gone = new Race();
    gone.transfer();
    // A member that is installing a snapshot doesn't respond either.
    gone.pass(9 * OPTIONS.electionTicks, [2]);
    expect(gone.pace).not.toBeNull();
    gone.pass(OPTIONS.electionTicks, [2]);
    expect(gone.pace).toBeNull();
  });

  test('are slowed down for a few transfers at most, and then not again for ten times as long', () => {
    const race = new Race();
    race.transfer();
    race.pass(3 * TRANSFER_TICKS - 1);
    expect(race.pace).toBe(BYTES_PER_TICK);
    race.pass(1);
    expect(race.pace).toBeNull();
    let restTicks = 0;
    for (; race.pace === null; restTicks += TRANSFER_TICKS) race.transfer();
    expect(restTicks).toBeGreaterThanOrEqual(10 * 3 * TRANSFER_TICKS);
    expect(restTicks).toBeLessThanOrEqual(12 * 3 * TRANSFER_TICKS);
  });

  test('are not slowed down for a member that would need even longer', () => {
    const race = new Race();
    race.pass((TRANSFER_TICKS * BYTES_PER_TICK) / OPTIONS.throttledBytesPerTickMin);
    race.transfer();
    expect(race.pace).toBeNull();
  });
});

test('a backlog of small entries is sent in parts, so that no step of the leader takes long', () => {
  const one = new RaftMember(1, { options: { appendBytesMax: 1_000_000, uncommittedBytesMax: 1_000_000 } }).lead(2);
  for (let count = 0; count < 1000; count += 1) one.propose();
  const sent = one.acknowledge(3, 1).messages.filter(({ to }) => to.id === idOf(3));
  const lengths = sent.flatMap(({ message }) => (message.type === 'append-request' ? [message.entries.length] : []));
  expect(lengths).toEqual(Array.from({ length: OPTIONS.inflightAppendsMax }, () => ENTRIES_PER_APPEND_MAX));
});
