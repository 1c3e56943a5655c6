/** Members that return while clients write more during a snapshot transfer than the leader keeps. */
import { expect, test } from '@jest/globals';
import { present } from '../../../src/base/assert.ts';
import { VALUE_BYTES_MAX } from '../../../src/old-data/format-2/limits.ts';
import { Admission } from '../../../src/member/writes/admission.ts';
import { defaultLimits, HOLD_MS, TICK_MS } from '../../../src/member/settings/limits.ts';
import { WriteThrottler } from '../../../src/member/writes/write-pace.ts';
import { commandOf } from '../../support/commands.ts';
import { MemberClient } from '../../support/member-client.ts';
import { NodeGroup } from '../../support/node-group.ts';
import type { GroupMember } from '../../support/node-group.ts';

const KIB = 1024;
const KEYS = 70;
const VOLUME_BYTES = 16_384 * KIB;
const VALUE = 'v'.repeat(4 * KIB);
/** The snapshot takes over four seconds. */
const LIMITS = {
  logMemoryBytesMax: 128 * KIB,
  segmentBytes: 32 * KIB,
  snapshotLogBytes: 1,
  keptLogBytesMax: 600 * KIB,
  snapshotBytesPerSecond: 48 * KIB,
};

/** A client that sends each write after the reply to the previous one, at most 50 per second. */
class Writer {
  answered = 0;
  #stopped = false;
  #outcome = (): unknown => 'none yet';

  constructor(group: NodeGroup, member: GroupMember) {
    const beat = (): void => {
      if (this.#stopped) return;
      group.time.schedule(20, beat);
      if (this.#outcome() === null) return;
      this.answered += 1;
      this.#outcome = group.begin(member, 'SET', `k${this.answered % KEYS}`, VALUE);
    };
    beat();
  }

  stop(): void {
    this.#stopped = true;
  }
}

/** @param takenBytes what another program has written to each volume */
async function outrun(limits: { readonly writeBytesPerSecondMin: number }, takenBytes = 0) {
  const group = await NodeGroup.create(3, { ...LIMITS, ...limits }, () => ({ capacityBytes: VOLUME_BYTES }));
  for (const { disk } of group.members)
    void disk.open('other', { create: true }).then((file) => file.write(0, [Buffer.alloc(takenBytes)]));
  const leader = present(group.leader(), 'a leader');
  const behind = present(group.followers()[0], 'a follower');
  group.isolate(behind);
  const writer = new Writer(group, leader);
  await group.time.advance(6000);
  group.heal();
  const { replica, catchUp } = group.servingOf(leader);
  const isCaughtUp = (): boolean => replica.status.progress.some(({ id, caughtUp }) => id === group.idOf(behind) && caughtUp);
  return { group, leader, behind, writer, catchUp, isCaughtUp };
}

test('S17: the leader slows down writes that outpace a member until it has caught up', async () => {
  const { group, behind, writer, catchUp, isCaughtUp } = await outrun({ writeBytesPerSecondMin: 10 * KIB });
  await group.until('writers are slowed down', () => catchUp.writeLimit !== null);
  expect(catchUp.writeLimit?.member).toBe(group.idOf(behind));
  const { answered } = writer;
  let allowedBytes = 0;
  // The limit follows the progress of the copy.
  for (let limit = catchUp.writeLimit, ticks = 0; limit && ticks < 400; limit = catchUp.writeLimit, ticks += 1) {
    allowedBytes += (limit.bytesPerSecond * TICK_MS) / 1000;
    await group.time.advance(TICK_MS);
  }
  const writtenBytes = (writer.answered - answered) * VALUE.length;
  expect(writtenBytes / allowedBytes).toBeGreaterThan(0.7);
  expect(writtenBytes / allowedBytes).toBeLessThan(1.3);
  await group.until('it has caught up', isCaughtUp);
  await group.time.advance(1000);
  expect([catchUp.writeLimit, isCaughtUp()]).toEqual([null, true]);
  expect(behind.logged.filter((event) => event === 'snapshot-received')).toHaveLength(1);
  writer.stop();
});

test.each(['the leader', 'a follower'])('S17: a long pipeline to %s keeps to the limit, and gets no error', async (which) => {
  const { group, leader, behind, writer, catchUp, isCaughtUp } = await outrun({ writeBytesPerSecondMin: 10 * KIB });
  await group.until('writers are slowed down', () => catchUp.writeLimit !== null);
  writer.stop();
  const follower = present(
    group.followers().find((each) => each !== behind),
    'another follower',
  );
  const client = new MemberClient(group, which === 'the leader' ? leader : follower);
  const commands = Array.from({ length: 1000 }, (_, at) => `SET k${at % KEYS} ${VALUE}`);
  // Until the follower knows the limit.
  await group.time.advance(2 * TICK_MS);
  for (const command of commands) client.write(command);
  let allowedBytes = 0;
  for (let limit = catchUp.writeLimit, ticks = 0; limit && ticks < 400; limit = catchUp.writeLimit, ticks += 1) {
    allowedBytes += (limit.bytesPerSecond * TICK_MS) / 1000;
    await group.time.advance(TICK_MS);
  }
  const replies = client.take();
  expect((replies.length * VALUE.length) / allowedBytes).toBeGreaterThan(0.7);
  expect((replies.length * VALUE.length) / allowedBytes).toBeLessThan(1.3);
  await group.until('it has caught up', isCaughtUp);
  expect(behind.logged.filter((event) => event === 'snapshot-received')).toHaveLength(1);
  await group.until('all are answered', () => replies.push(...client.take()) === commands.length);
  expect(new Set(replies)).toEqual(new Set(['+OK']));
});

test('S17: writes stay limited while a member opens its copy, so it needs no second one', async () => {
  const { group, behind, writer, isCaughtUp } = await outrun({ writeBytesPerSecondMin: 10 * KIB });
  const rename = behind.disk.rename.bind(behind.disk);
  let openings = 0;
  behind.disk.rename = async (from, to) => {
    if (from.endsWith('copied-pages')) {
      openings += 1;
      await new Promise<void>((resolve) => group.time.schedule(2000, resolve));
    }
    return rename(from, to);
  };
  await group.until('it has caught up', isCaughtUp, 60_000);
  expect(openings).toBe(1);
  writer.stop();
});

test('S17: the limit ends at once if a member dies during its copy', async () => {
  const { group, behind, writer, catchUp } = await outrun({ writeBytesPerSecondMin: 10 * KIB });
  await group.until('writers are slowed down', () => catchUp.writeLimit !== null);
  await group.kill(behind);
  await group.time.advance(5 * TICK_MS);
  expect(catchUp.writeLimit).toBeNull();
  writer.stop();
});

test('S17: while writes are slowed, only connections that write lose their pipelines', async () => {
  const { group, leader, writer, catchUp } = await outrun({ writeBytesPerSecondMin: 10 * KIB });
  await group.until('writers are slowed down', () => catchUp.writeLimit !== null);
  await group.time.advance(TICK_MS);
  const [reading, writing] = [group.connect(leader), group.connect(leader)];
  reading.read(commandOf('GET', 'k0'), () => undefined);
  writing.write(commandOf('SET', 'k0', VALUE.repeat(16)), () => undefined);
  expect([reading.isOverloaded(), writing.isOverloaded()]).toEqual([false, true]);
  writer.stop();
});

test('S17: writes are not slowed down if a member would need less than writeBytesPerSecondMin', async () => {
  const { group, writer, catchUp, isCaughtUp } = await outrun({ writeBytesPerSecondMin: 100 * KIB });
  let limited = false;
  for (let second = 0; second < 5; second += 1) {
    const { answered } = writer;
    await group.time.advance(1000);
    limited ||= catchUp.writeLimit !== null;
    expect(writer.answered - answered).toBeGreaterThan(25);
  }
  expect([limited, isCaughtUp()]).toEqual([false, false]);
  writer.stop();
  await group.until('it catches up once clients write less', isCaughtUp);
});

test('S17: on a nearly full volume, a second snapshot slows writes as far as it needs', async () => {
  const { group, leader, behind, writer, isCaughtUp } = await outrun(
    { writeBytesPerSecondMin: 40 * KIB },
    VOLUME_BYTES - 2750 * KIB,
  );
  await group.until('it has caught up', isCaughtUp, 60_000);
  expect(behind.logged.filter((event) => event === 'snapshot-received')).toHaveLength(2);
  expect(await group.run(leader, 'SET', 'k0', VALUE)).toBe('OK');
  writer.stop();
});

test.each([TICK_MS, 6 * TICK_MS])(
  'S17: however many clients write, none waits longer than HOLD_MS: a tick every %i ms',
  (tickMs) => {
    const admission = new Admission(1000, 1e9);
    const pace = new WriteThrottler(admission);
    admission.enter(1e6);
    let waiting = 1e6;
    let waitedMs = 0;
    for (; waiting > 0; waitedMs += tickMs) {
      pace.tick(20_000, tickMs);
      for (; !pace.isSpent; waiting -= 10_000) pace.proposed(10_000);
    }
    expect(waitedMs).toBeGreaterThan(HOLD_MS / 2);
    expect(waitedMs).toBeLessThanOrEqual(HOLD_MS + tickMs);
  },
);

test('S17: a small write after the largest value does not wait longer than HOLD_MS either', () => {
  const pace = new WriteThrottler(new Admission(1000, 1e9));
  pace.tick(defaultLimits(null).writeBytesPerSecondMin);
  pace.proposed(VALUE_BYTES_MAX);
  let waitedMs = 0;
  for (; pace.isSpent; waitedMs += TICK_MS) pace.tick(defaultLimits(null).writeBytesPerSecondMin);
  expect(waitedMs).toBeGreaterThan(HOLD_MS / 2);
  expect(waitedMs).toBeLessThanOrEqual(HOLD_MS + TICK_MS);
});
