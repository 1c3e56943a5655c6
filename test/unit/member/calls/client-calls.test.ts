/** Rule S14: while there is no leader, commands are held; then they are sent again in order. */
import { describe, expect, test } from '@jest/globals';
import { Subscriptions } from '../../../../src/member/channels/subscriptions.ts';
import * as fc from 'fast-check';
import { Admission } from '../../../../src/member/writes/admission.ts';
import { ClientCalls, HeldCallsTimer } from '../../../../src/member/calls/client-calls.ts';
import { MemoryBudget } from '../../../../src/base/memory/budget.ts';
import type { ClientRequest, RequestTarget } from '../../../../src/member/calls/client-calls.ts';
import type { Outcome, OutcomeCallback } from '../../../../src/member/calls/command-service.ts';
import { HOLD_MS, RESEND_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import { OK } from '../../../../src/base/reply.ts';
import { NodeGroup, textOf } from '../../../support/node-group.ts';
import type { GroupMember } from '../../../support/node-group.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';
import { WriteGaps } from '../../../../src/member/calls/write-gaps.ts';
import { commandOf } from '../../../support/commands.ts';

const REPLIED: Outcome = { type: 'replied', reply: OK };
const REFUSED: Outcome = { type: 'refused', code: 'LOADING', message: 'the leader changed' };
const UNKNOWN: Outcome = { type: 'unknown', message: 'the connection broke' };

const MIB = 1024 * 1024;

/** A member with one client connection. The test controls the leader and the outcomes. */
class Scene implements RequestTarget {
  readonly time = new VirtualTime();
  readonly clock = this.time;
  readonly admission = new Admission(1000, 1_000_000);
  readonly memory = new MemoryBudget({ cacheShareBytes: 0, poolBytes: 8 * MIB }, this.time);
  readonly writeGaps = new WriteGaps(this.time);
  term: number | null = 1;
  /** Commands sent and still without an outcome, by key. */
  readonly sent = new Map<string, OutcomeCallback>();
  readonly everSent: string[] = [];
  readonly told: string[] = [];
  readonly subscriptions = new Subscriptions();
  readonly calls = new ClientCalls(this, new HeldCallsTimer(this.time));

  executeNow(): null {
    return null;
  }

  readsLocally(): boolean {
    return false;
  }

  leaderTerm(): number | null {
    return this.term;
  }

  mayDiscardWrites(): boolean {
    return false;
  }

  unavailableReason(): string {
    return 'no leader';
  }

  execute(request: ClientRequest, done: OutcomeCallback): null {
    const key = request.type === 'command' ? Buffer.from(present(request.arguments[1], 'a key')).toString() : request.type;
    this.sent.set(key, done);
    this.everSent.push(key);
    return null;
  }

  callChannels(): boolean {
    return false;
  }

  waitForReplicas(): () => void {
    return () => undefined;
  }

  isReady(): boolean {
    return true;
  }

  capabilities() {
    return this.facts();
  }

  facts(): null {
    return null;
  }

  zone(): null {
    return null;
  }

  halt(): null {
    return null;
  }

  write(...keys: string[]): void {
    for (const key of keys) {
      this.calls.write(commandOf('SET', key, '1'), (outcome) => this.told.push(`${key} ${textOf(outcome)}`));
    }
  }

  end(key: string, outcome: Outcome): void {
    const done = present(this.sent.get(key), `${key} was sent`);
    this.sent.delete(key);
    done(outcome);
  }
}

describe('a command that cannot be executed now', () => {
  test('is held while there is no leader, and sent as soon as there is one', async () => {
    const scene = new Scene();
    scene.term = null;
    scene.write('a', 'b');
    await scene.time.advance(HOLD_MS - 100);
    expect(scene.everSent).toEqual([]);
    scene.term = 2;
    await scene.time.advance(20);
    expect(scene.everSent).toEqual(['a', 'b']);
    scene.end('a', REPLIED);
    expect(scene.told).toEqual(['a OK']);
  });

  test('is rejected after HOLD_MS, and its memory is freed', async () => {
    const scene = new Scene();
    scene.term = null;
    scene.write('a');
    await scene.time.advance(HOLD_MS + 20);
    expect(scene.told).toEqual(['a LOADING']);
    expect(scene.admission.calls).toBe(0);
  });

  test('is rejected with the reason: there is no leader, or an earlier command is still pending', async () => {
    const scene = new Scene();
    const messages: string[] = [];
    const write = (): void => {
      scene.calls.write(commandOf('SET', 'k', '1'), (outcome) =>
        messages.push(outcome.type === 'refused' ? outcome.message : outcome.type),
      );
    };
    scene.term = null;
    write();
    await scene.time.advance(HOLD_MS + 20);
    scene.term = 1;
    write();
    scene.term = 2;
    write();
    await scene.time.advance(HOLD_MS + 20);
    expect(messages).toEqual(['no leader', 'an earlier command of this connection has no outcome yet']);
  });

  test('is sent again after a former leader rejected it, before any later command', async () => {
    const scene = new Scene();
    scene.write('a', 'b');
    scene.term = 2;
    // `a` may still be rejected and need resending, so nothing may be sent to the next leader before it.
    scene.write('c');
    scene.end('b', REFUSED);
    await scene.time.advance(100);
    expect(scene.everSent).toEqual(['a', 'b']);
    scene.end('a', REFUSED);
    await scene.time.advance(20);
    expect(scene.everSent).toEqual(['a', 'b', 'a', 'b', 'c']);
  });

  test('is sent to the same leader again after RESEND_MS at the earliest', async () => {
    const scene = new Scene();
    scene.write('a');
    scene.end('a', REFUSED);
    await scene.time.advance(RESEND_MS - 10);
    expect(scene.everSent).toEqual(['a']);
    await scene.time.advance(30);
    expect(scene.everSent).toEqual(['a', 'a']);
  });

  test('can be unblocked, and is not sent then', async () => {
    const scene = new Scene();
    scene.term = null;
    scene.write('a');
    scene.calls.stopWaiting('error');
    expect(scene.told).toEqual(['a UNBLOCKED client unblocked via CLIENT UNBLOCK']);
    scene.term = 2;
    await scene.time.advance(100);
    expect(scene.everSent).toEqual([]);
    expect(scene.admission.calls).toBe(0);
  });

  test('is dropped when its connection is closed, because the client may have sent it elsewhere', async () => {
    const scene = new Scene();
    scene.write('sent');
    scene.term = null;
    scene.write('held');
    scene.calls.close();
    scene.end('sent', REFUSED);
    scene.term = 2;
    await scene.time.advance(100);
    expect(scene.everSent).toEqual(['sent']);
    expect(scene.admission.calls).toBe(0);
  });
});

test('a command with an unknown outcome is never sent again', async () => {
  const scene = new Scene();
  scene.write('a');
  scene.end('a', UNKNOWN);
  await scene.time.advance(HOLD_MS);
  expect(scene.everSent).toEqual(['a']);
  expect(scene.told).toEqual(['a UNKNOWN']);
});

test('a read after a write is sent again if the outcome of that write is unknown', async () => {
  const scene = new Scene();
  const read = { type: 'read-after-write', command: commandOf('GET', 'a') } as const;
  scene.write('a');
  scene.calls.write(read, (outcome) => scene.told.push(`read ${textOf(outcome)}`));
  scene.end('a', UNKNOWN);
  scene.end('read-after-write', UNKNOWN);
  await scene.time.advance(RESEND_MS + 20);
  expect(scene.everSent).toEqual(['a', 'read-after-write', 'read-after-write']);
  scene.end('read-after-write', REPLIED);
  expect(scene.told).toEqual(['a UNKNOWN', 'read OK']);
});

test('commands take effect at most once and in order, and each gets one reply, whatever is rejected', async () => {
  const step = fc.oneof(
    fc.constant({ type: 'write' } as const),
    fc.record({ type: fc.constant('end' as const), which: fc.nat(), outcome: fc.constantFrom(REPLIED, REFUSED, UNKNOWN) }),
    fc.record({ type: fc.constant('term' as const), term: fc.option(fc.nat(5)) }),
    fc.record({ type: fc.constant('wait' as const), ms: fc.nat(500) }),
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
      const scene = new Scene();
      const effects: number[] = [];
      let written = 0;
      const end = (key: string, outcome: Outcome): void => {
        if (outcome.type !== 'refused') effects.push(Number(key));
        scene.end(key, outcome);
      };
      for (const each of steps) {
        if (each.type === 'write') scene.write(String((written += 1)));
        else if (each.type === 'term') scene.term = each.term;
        else if (each.type === 'wait') await scene.time.advance(each.ms);
        else {
          const keys = [...scene.sent.keys()];
          const key = keys[each.which % Math.max(1, keys.length)];
          if (key !== undefined) end(key, each.outcome);
        }
      }
      scene.term = null;
      for (const key of [...scene.sent.keys()]) end(key, REFUSED);
      await scene.time.advance(HOLD_MS + 20);
      expect(scene.told.map((line) => Number(line.split(' ')[0])).sort((left, right) => left - right)).toEqual(
        Array.from({ length: written }, (_, at) => at + 1),
      );
      expect(new Set(effects).size).toBe(effects.length);
      const sentAt = [...effects].sort((left, right) => left - right).map((key) => scene.everSent.lastIndexOf(String(key)));
      expect(sentAt).toEqual([...sentAt].sort((left, right) => left - right));
      expect(scene.admission.calls).toBe(0);
    }),
    { numRuns: 100 },
  );
});

describe('with real members', () => {
  /** A client that sends one INCR after another. */
  function incrementing(group: NodeGroup, member: GroupMember): { readonly told: string[]; stop(): void } {
    const calls = group.connect(member);
    const told: string[] = [];
    let isStopped = false;
    const next = (): void => {
      calls.write(commandOf('INCR', member.name), (outcome) => {
        told.push(textOf(outcome));
        if (!isStopped) group.time.schedule(3, next);
      });
    };
    next();
    return { told, stop: () => (isStopped = true) };
  }

  test('a transfer of leadership causes no errors for clients of any member, and no duplicates', async () => {
    const group = await NodeGroup.create(3);
    const clients = group.members.map((member) => incrementing(group, member));
    for (let round = 0; round < 4; round += 1) {
      const leader = present(group.leader(), 'a leader');
      let isOver = false;
      void group
        .servingOf(leader)
        .admin.transferLeadership(null)
        .then(() => (isOver = true));
      await group.until('leadership was transferred', () => isOver);
      await group.time.advance(50);
    }
    for (const client of clients) client.stop();
    await group.time.advance(100);
    for (const { told } of clients) {
      expect(told.length).toBeGreaterThan(20);
      expect(told).toEqual(told.map((_, at) => String(at + 1)));
    }
  });
});

describe('a write gap', () => {
  const writeFor = async (scene: Scene, ms: number, outcome: Outcome = REPLIED): Promise<void> => {
    scene.write('k');
    await scene.time.advance(ms);
    scene.end('k', outcome);
  };

  test('lasts from the first waiting write to the next acknowledgement, across retries', async () => {
    const scene = new Scene();
    const startedAtMs = scene.time.wallMs();
    scene.write('behind');
    await writeFor(scene, 300, UNKNOWN);
    await scene.time.advance(50);
    await writeFor(scene, 10);
    scene.end('behind', REPLIED);
    expect(scene.writeGaps.latest).toEqual([{ startedAtMs, durationMs: 360, failedWrites: 1 }]);
    expect(scene.writeGaps.totalMs).toBe(360);
  });

  test('does not include idle time, fast writes or blocking commands', async () => {
    const scene = new Scene();
    await writeFor(scene, 99);
    await writeFor(scene, 200, UNKNOWN);
    scene.calls.write(commandOf('BLPOP', 'jobs', '0'), () => undefined);
    await scene.time.advance(60_000);
    scene.end('jobs', REPLIED);
    await writeFor(scene, 5);
    expect(scene.writeGaps.latest.map(({ durationMs }) => durationMs)).toEqual([200]);
  });

  test('is dropped after 32 newer ones, but still counts towards the total', async () => {
    const scene = new Scene();
    for (let gap = 0; gap < 40; gap += 1) await writeFor(scene, 100);
    expect([scene.writeGaps.latest.length, scene.writeGaps.totalMs]).toEqual([32, 4_000]);
  });
});
