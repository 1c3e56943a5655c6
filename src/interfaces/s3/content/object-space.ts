/** Reads and changes the space `objects` from any member. */
import type { ObjectOperation, OperationReply } from '../objects/operations.ts';
import type { MemberId } from '../../../base/ids.ts';
import type { SpaceView } from '../../../base/space.ts';
import { SpaceService } from '../../../member/spaces/space-service.ts';
import type { StorageNode } from '../../../member/storage-node.ts';

/** A valid request failed because of the state of the cluster. */
export class ObjectsError extends Error {
  override readonly name = 'ObjectsError';
  /** `unknown`: the change may have taken effect (rule S14). */
  readonly code: 'unavailable' | 'unknown' | 'full';

  constructor(code: ObjectsError['code'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

export class ObjectSpace {
  readonly service: SpaceService;

  constructor(node: StorageNode) {
    this.service = new SpaceService(node);
  }

  /** May be outdated; null while this member has no open data. */
  get local(): SpaceView | null {
    return this.service.local('objects');
  }

  get isStandby(): boolean {
    return this.service.node.serving?.replica.state.isStandby === true;
  }

  get memberIds(): readonly MemberId[] {
    return this.service.members.map(({ id }) => id);
  }

  get voterIds(): readonly string[] {
    return this.service.members.filter(({ role }) => role === 'voter').map(({ id }) => id);
  }

  /** Of the last committed configuration; null while this member has no open data. */
  get configurationIndex(): number | null {
    return this.service.node.serving?.replica.status.committedConfiguration.index ?? null;
  }

  /** Linearizable. @throws ObjectsError, or the error of `read` */
  async read<Value>(read: (view: SpaceView) => Value): Promise<Value> {
    const outcome = await this.service.read('objects', read);
    if (outcome.type !== 'replied') throw new ObjectsError('unavailable', outcome.message);
    return outcome.value;
  }

  /** @throws ObjectsError */
  async write(operation: ObjectOperation): Promise<OperationReply> {
    const outcome = await this.service.write('objects', Buffer.from(JSON.stringify(operation)));
    if (outcome.type === 'unknown') throw new ObjectsError('unknown', `the outcome is unknown: ${outcome.message}`);
    if (outcome.type === 'refused') throw new ObjectsError(outcome.code === 'OOM' ? 'full' : 'unavailable', outcome.message);
    const reply = JSON.parse(outcome.reply.toString()) as OperationReply;
    if (reply.rejection === 'memory-full') throw new ObjectsError('full', 'the data has reached its limit (limits.dataBytesMax)');
    return reply;
  }
}
