import { generationFileName } from '../../../src/api/generation-file.ts';
import type { Scenario } from '../scenario.ts';
import { PATHS } from '../paths.ts';

export const recoveredWithoutOperator: Scenario = {
  name: 'recovered while no operator ran',
  about: 'the other members come back first: their old generation does not serve, and the recovered member keeps its volume',
  callsMost: 1_500,
  async run(world) {
    await world.bootstrapped();
    const only = (ordinals: readonly number[]): void => {
      const nodes = new Set(ordinals.map((ordinal) => homes[ordinal]));
      for (const node of world.person.names(PATHS.nodes))
        world.person.merge(`${PATHS.nodes}/${node}`, { spec: { unschedulable: nodes.has(node) ? null : true } });
    };
    const homes = [0, 1, 2].map((ordinal) => world.nodeOf(ordinal));
    only([]);
    for (const ordinal of [0, 1]) world.person.call('DELETE', `${PATHS.pods}/${world.member(ordinal)}`);
    await world.until('the quorum is lost', () => world.condition('QuorumAvailable').startsWith('False'));
    for (const operator of world.operators) if (operator.isAlive) operator.end();
    world.writer.forget();
    await world.recover(2);
    const volume = String(world.at(`${PATHS.claims}/data-${world.member(2)}`, 'spec.volumeName'));
    await world.pass(5_000);
    const acknowledged = world.writer.acknowledged.size;
    if (acknowledged === 0) throw new Error('the recovered member does not serve');
    world.person.call('DELETE', `${PATHS.pods}/${world.member(2)}`);
    await world.until('the recovered member is down', () => world.members.volumes.get(volume)?.machine.isUp === false);
    world.disturbed(60_000);
    world.startOperator();
    await world.untilOperatorLeads();
    const file = generationFileName(String(world.status('clusterId')));
    await world.until('the generation is announced', () => world.at(PATHS.membersSecret, `data.${file}`) !== undefined);
    // Now only that file stops the old majority.
    for (const operator of world.operators) if (operator.isAlive) operator.end();
    only([0, 1]);
    const isHalted = (ordinal: number): boolean => Boolean(world.volumeOf(ordinal).machine.node?.halt);
    await world.until('the old generation is stopped', () => [0, 1].every(isHalted));
    world.disturbed(60_000);
    world.startOperator();
    await world.untilOperatorLeads();
    await world.until('the operator waits for the recovered member', () => world.gates().includes('ConfirmedLeader'));
    await world.pass(10_000);
    only([0, 1, 2]);
    await world.untilReady(3);
    if (Number(world.status('generation.number')) !== 2) throw new Error('S5: the old generation serves again');
    if (!world.person.names(PATHS.volumes).includes(volume)) throw new Error('S5: the volume with the newest data was deleted');
  },
};
