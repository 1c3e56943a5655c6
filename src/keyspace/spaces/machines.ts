/** The function of each space. Every member applies all of them, whether or not it serves their interfaces. */
import { etcdMachine } from '../../etcd/machine.ts';
import { objectsMachine } from '../../objects/machine.ts';
import type { SpaceMachine, SpaceName } from '../../shared/space.ts';

export const SPACE_MACHINES: Partial<Record<SpaceName, SpaceMachine>> = { etcd: etcdMachine, objects: objectsMachine };
