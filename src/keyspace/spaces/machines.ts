/** The state machine of each space. Every member has all of them, even if it doesn't serve their interfaces. */
import { etcdMachine } from '../../etcd/machine.ts';
import { objectsMachine } from '../../objects/machine.ts';
import type { SpaceMachine, SpaceName } from '../../shared/space.ts';

export const SPACE_MACHINES: Record<SpaceName, SpaceMachine> = { etcd: etcdMachine, objects: objectsMachine };
