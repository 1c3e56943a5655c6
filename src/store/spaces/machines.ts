/** The state machine of each space. Every member has all of them, even if it doesn't serve their interfaces. */
import { etcdMachine } from '../../etcd/store/machine.ts';
import { objectsMachine } from '../../s3/objects/machine.ts';
import type { SpaceMachine, SpaceName } from '../../base/space.ts';

export const SPACE_MACHINES: Record<SpaceName, SpaceMachine> = { etcd: etcdMachine, objects: objectsMachine };
