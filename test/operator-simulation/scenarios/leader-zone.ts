import { PATHS } from '../paths.ts';
import type { Scenario } from '../scenario.ts';
import type { OperatorSimulation } from '../simulation.ts';

const MINUTE_MS = 60_000;
/** A transfer whose call was lost is repeated after ten minutes. */
const RETURN_MS_MAX = 15 * MINUTE_MS;

/** Every node is a zone of the same name. */
function prefer(world: OperatorSimulation, ordinal: number): void {
  world.change({ replication: { preferredLeaderZone: world.nodeOf(ordinal) } });
}

function leads(world: OperatorSimulation, ordinal: number): boolean {
  return (
    world.truth.scene().members?.some(({ name, leadsSinceMs }) => name === world.member(ordinal) && leadsSinceMs !== null) ===
    true
  );
}

function isMet(world: OperatorSimulation, ordinal: number): boolean {
  return leads(world, ordinal) && world.isReady(3) && world.status('leaderZone.state') === 'Met';
}

async function holds(world: OperatorSimulation, durationMs: number, isBroken: () => boolean, breach: string): Promise<void> {
  for (let passedMs = 0; passedMs < durationMs; passedMs += 250) {
    if (isBroken()) world.failed(breach);
    await world.pass(250);
  }
}

export const leaderZone: Scenario = {
  name: 'the leader moves to its preferred zone',
  about: 'not back to a member that was cut off as leader, and not while another member is',
  callsMost: 2_000,
  async run(world) {
    for (const name of world.person.names(PATHS.nodes))
      world.person.merge(`${PATHS.nodes}/${name}`, { metadata: { labels: { 'topology.kubernetes.io/zone': name } } });
    let preferred = 0;
    // The transfer is due while the faults last.
    await world.bootstrapped({}, 3, async () => {
      preferred = (world.leaderOrdinal() + 1) % 3;
      prefer(world, preferred);
      await world.pass(50_000);
    });
    await world.until('the preferred member leads', () => isMet(world, preferred), RETURN_MS_MAX);

    const healLeader = world.cutOff(preferred);
    await world.until('the status shows another leader', () => world.status('leaderZone.state') === 'Blocked');
    healLeader();
    await world.untilReady(3);
    await holds(world, MINUTE_MS, () => leads(world, preferred), 'leadership has returned without a pause');

    const healFollower = world.cutOff(preferred);
    // The third member: the ordinals add up to 3.
    preferred = 3 - preferred - world.leaderOrdinal();
    prefer(world, preferred);
    await holds(world, MINUTE_MS, () => leads(world, preferred), 'leadership has moved while a member is cut off');
    healFollower();
    await world.until('the member of the new zone leads', () => isMet(world, preferred), RETURN_MS_MAX);
    await world.untilExpectedState('the leader stays', () => isMet(world, preferred));
  },
};
