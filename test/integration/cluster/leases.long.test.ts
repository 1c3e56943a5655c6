/** With `reads: Lease`, real members answer reads by themselves, and both checkers accept what clients see while members freeze and restart. */
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ADMIN_PATHS } from '../../../src/api/admin-calls.ts';
import { FEATURE_LEVEL_MAX } from '../../../src/base/build.ts';
import { HeldLinks } from '../../support/held-links.ts';
import { compareCheckers } from '../../support/history/porcupine.ts';
import { BUCKET, RegisterLoad } from '../../support/history/register-load.ts';
import { checkLinearizable } from '../../support/history/linearizability.ts';
import { LocalCluster } from '../../support/local-cluster.ts';
import type { LocalMember } from '../../support/local-cluster.ts';
import { buildProgram } from '../../support/program.ts';
import { S3Client } from '../../support/s3-client.ts';
import { eventually } from '../../support/system.ts';

/** Long enough for a read to reach the socket of a frozen member. */
const SEND_MS = 20;
/** Long enough for a member that has woken up to answer its reads. */
const WAKE_MS = 100;
const CALLS = 3;
/** About two seconds. */
const POLLS_PER_LEADER = 8;

interface Scene {
  readonly cluster: LocalCluster;
  readonly links: HeldLinks;
  readonly load: RegisterLoad;
  readonly leader: LocalMember;
  readonly followers: readonly LocalMember[];
}

type Victims = (scene: Scene) => readonly LocalMember[];
type Fault = (scene: Scene) => Promise<void>;

const aFollower: Victims = ({ followers }) => followers.slice(0, 1);
const bothFollowers: Victims = ({ followers }) => followers;
const theLeader: Victims = ({ leader }) => [leader];

function othersContinue({ cluster, load }: Scene, victims: readonly LocalMember[]): Promise<void> {
  const others = cluster.members.filter((member) => !victims.includes(member));
  return load.progress(others, CALLS);
}

/** @param forMs without it, the freeze lasts until the others have acknowledged writes, so the lease must have ended */
function freeze(victimsOf: Victims, forMs?: number): Fault {
  return async (scene) => {
    const victims = victimsOf(scene);
    const signal = (name: NodeJS.Signals): void =>
      victims.forEach((member) => process.kill(scene.cluster.processId(member), name));
    signal('SIGSTOP');
    try {
      await (forMs === undefined ? othersContinue(scene, victims) : sleep(forMs - SEND_MS));
      scene.load.readNow();
      await sleep(SEND_MS);
    } finally {
      signal('SIGCONT');
    }
  };
}

/**
 * The victims get no messages of other members during the fault, and for a moment afterwards. Otherwise, a member that wakes up would
 * find the new entries in its socket, and answer correctly even with a lease that has ended.
 */
function withoutMessages(victimsOf: Victims, fault: Fault): Fault {
  return async (scene) => {
    const ports = victimsOf(scene).map(({ peerPort }) => peerPort);
    // A member with an uncommitted write of a key asks the leader about it, which would hide a wrong lease, too.
    await scene.load.betweenWrites(() => ports.forEach((port) => scene.links.hold(port)));
    try {
      await fault(scene);
      await sleep(WAKE_MS);
    } finally {
      for (const port of ports) scene.links.release(port);
    }
  };
}

/** Well within a lease, around its end, after it, and until the others continue. */
function freezes(victimsOf: Victims): readonly Fault[] {
  const long = [600, undefined].map((ms) => withoutMessages(victimsOf, freeze(victimsOf, ms)));
  return [freeze(victimsOf, 50), freeze(victimsOf, 250), ...long];
}

function cutOff(victimsOf: Victims): Fault {
  return withoutMessages(victimsOf, (scene) => othersContinue(scene, victimsOf(scene)));
}

/** The new process starts at once, while the others may still count on the lease of the old one. */
function restart(victimsOf: Victims, signal: NodeJS.Signals): Fault {
  return async (scene) => {
    for (const member of victimsOf(scene)) {
      await scene.cluster.kill(member, signal);
      await scene.cluster.start(member);
    }
  };
}

/** The leader forgets its grants, while the holder can't notice that it is gone. */
const restartLeaderOfFrozenFollower: Fault = async (scene) => {
  await Promise.all([freeze(aFollower)(scene), restart(theLeader, 'SIGKILL')(scene)]);
};

const FAULTS: readonly (readonly [title: string, faults: readonly Fault[]])[] = [
  ['a follower freezes', freezes(aFollower)],
  ['both followers freeze', [freeze(bothFollowers, 150), freeze(bothFollowers, 1000)]],
  ['the leader freezes', freezes(theLeader)],
  ['a member gets no messages', [cutOff(aFollower), cutOff(theLeader)]],
  ['a follower is killed', [restart(aFollower, 'SIGKILL')]],
  ['the leader is killed or stopped', [restart(theLeader, 'SIGKILL'), restart(theLeader, 'SIGTERM')]],
  ['the leader is killed and a follower is frozen', [withoutMessages(aFollower, restartLeaderOfFrozenFollower)]],
];

/** Waits until every member answers all interfaces, and has answered further reads without asking another member. */
async function allHoldLeases(cluster: LocalCluster, load: RegisterLoad): Promise<void> {
  await load.progress(cluster.members, CALLS);
  const localReads = (): Promise<number[]> =>
    Promise.all(cluster.members.map(async (member) => (await cluster.metric(member, 'quorate_local_reads_total')) || 0));
  let [before, polls] = [await localReads(), 0];
  await eventually('all members answer reads locally', async () => {
    // A leader gives a holder that was late no lease for up to minutes, but the next one doesn't know that.
    if ((polls += 1) % POLLS_PER_LEADER === 0)
      await cluster.admin(await cluster.leader(), ADMIN_PATHS.transferLeadership, { to: null });
    const counts = await localReads();
    const haveRisen = counts.every((count, at) => count > (before[at] ?? count));
    before = counts;
    return haveRisen;
  });
}

describe.each(['Raft', 'MultiPaxos', 'ThreePhaseCommit'] as const)('%s', (protocol) => {
  let cluster: LocalCluster;
  let loads = 0;
  const links = new HeldLinks();

  beforeAll(async () => {
    const settings = {
      protocol,
      readsUnderLease: true,
      featureLevels: [FEATURE_LEVEL_MAX],
      link: (ports: readonly number[]) => links.open(ports),
    };
    cluster = await LocalCluster.create({ program: buildProgram(), interfaces: ['s3', 'etcd'], ...settings });
    expect((await new S3Client(await cluster.leader()).ask(`PUT /${BUCKET}`)).outcome).toBe(200);
  });
  afterAll(async () => {
    await cluster.stop();
    links.close();
  });

  test.each(FAULTS)('reads of Redis, etcd and S3 stay linearizable while %s', async (_, faults) => {
    const load = new RegisterLoad(`load-${(loads += 1)}`, cluster.members);
    try {
      for (const fault of faults) {
        await allHoldLeases(cluster, load);
        const leader = await cluster.leader();
        await fault({ cluster, links, load, leader, followers: cluster.members.filter((member) => member !== leader) });
      }
      await allHoldLeases(cluster, load);
    } finally {
      await load.stop();
    }
    const history = await load.stop();
    // Only our checker explains a violation.
    const verdict = checkLinearizable(history.operations);
    expect(verdict.type === 'linearizable' ? null : verdict.explanation).toBeNull();
    expect(await compareCheckers([history])).toEqual({ linearizable: 1, notLinearizable: 0, disagreements: [] });
  });
});
