/** Lets the server of an interface read and write its space (src/base/space.ts). Only `objects` also has data outside of shard 0. */
import type { CoreStatus, Member, Entry } from '../../replication/consensus/core.ts';
import { asBuffer } from '../../base/bytes.ts';
import type { SpaceName, SpaceView } from '../../base/space.ts';
import { ClientCalls, HeldCallsTimer } from '../calls/client-calls.ts';
import type { Outcome } from '../calls/command-service.ts';
import { NodeService } from '../calls/node-service.ts';
import type { StorageNode } from '../storage-node.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import { Attempts, readPatiently } from '../../storage/pages/attempts.ts';
import { PageDamagedError, unlessDamaged } from '../../storage/pages/page-file.ts';

/** The call had no effect, so it is safe to retry. `OOM`: the leader's disk is full. `READONLY`: the cluster takes no writes now. */
export interface SpaceRefusal {
  readonly type: 'refused';
  readonly code: 'LOADING' | 'OOM' | 'READONLY';
  readonly message: string;
}

export type SpaceWriteOutcome =
  | { readonly type: 'replied'; readonly reply: Buffer }
  | SpaceRefusal
  /** The write may have taken effect, or may still do so (rule S14). */
  | { readonly type: 'unknown'; readonly message: string };

export type SpaceReadOutcome<Value> = { readonly type: 'replied'; readonly value: Value } | SpaceRefusal;

const OTHER_SHARD: SpaceRefusal = {
  type: 'refused',
  code: 'LOADING',
  message: 'only the members of shard 0 serve this interface',
};

export class SpaceService {
  readonly node: StorageNode;
  readonly #target: NodeService;
  readonly #holding: HeldCallsTimer;

  constructor(node: StorageNode) {
    this.node = node;
    this.#target = new NodeService(node, 0);
    this.#holding = new HeldCallsTimer(node.ports.clock);
  }

  /**
   * Applies the payload with the state machine of the space. Like any write, it is forwarded to the leader, and held during an election.
   * Concurrent writes take effect in any order. On a follower, the reply may arrive before `local` shows the change.
   */
  async write(space: SpaceName, payload: Buffer): Promise<SpaceWriteOutcome> {
    if (this.node.config.shard !== 0 && space !== 'objects') return OTHER_SHARD;
    const operation = { type: 'space', space, payload } as const;
    const outcome = await new Promise<Outcome>((resolve) => this.#connect().write(operation, resolve));
    if (outcome.type === 'unknown') return outcome;
    if (outcome.type === 'refused') return refusal(outcome.message, outcome.code === 'OOM' ? 'OOM' : 'LOADING');
    const { reply } = outcome;
    if (reply.type === 'bulk') return { type: 'replied', reply: asBuffer(reply.bytes) };
    const message = reply.type === 'error' ? reply.message : 'unexpected reply';
    return refusal(message, message.startsWith('READONLY ') ? 'READONLY' : 'LOADING');
  }

  /** Runs `read` on tables that contain every write that was acknowledged before this call. Don't keep the view. See also `patiently`. */
  async read<Value>(space: SpaceName, read: (view: SpaceView) => Value): Promise<SpaceReadOutcome<Value>> {
    if (this.node.config.shard !== 0 && space !== 'objects') return OTHER_SHARD;
    const { serving } = this.node;
    const outcome = await new Promise<Outcome>((resolve) => this.#connect().catchUp(space, resolve));
    if (outcome.type !== 'replied') return refusal(outcome.message);
    const confirmed = serving ?? this.node.serving;
    return this.patiently((): SpaceReadOutcome<Value> => {
      const view = this.local(space);
      // A member that reopens its data starts from its last snapshot.
      if (!view || confirmed !== this.node.serving) return refusal('this member is loading its data');
      return { type: 'replied', value: read(view) };
    }).catch((error: unknown) => {
      if (error instanceof PageDamagedError) return refusal(`the disk of this member is damaged: ${error.message}`);
      throw error;
    });
  }

  /** Starts `read` again whenever it meets a page that has to be loaded. So it must have no effect before its last use of a table. */
  async patiently<Value>(read: () => Value): Promise<Value> {
    const pages = this.node.serving?.replica.state.pages;
    return pages && !pages.isCached ? readPatiently(pages.store, read) : read();
  }

  /** Like `patiently`, for a caller that repeats its reads itself. They return null while pages are missing, and `onLoaded` follows. */
  retriedReads(onLoaded: () => void): <Value extends object>(read: () => Value) => Value | null {
    let attempts: Attempts | null = null;
    let isLoading = false;
    return (read) => {
      if (isLoading) return null;
      const pages = this.node.serving?.replica.state.pages;
      if (!pages || pages.isCached) return read();
      const current = attempts ?? new Attempts(pages.store);
      attempts = null;
      const result = current.areSpent ? read() : current.run(read)?.value;
      if (result) return result;
      [attempts, isLoading] = [current, true];
      void current.load().then(() => {
        isLoading = false;
        onLoaded();
      });
      return null;
    };
  }

  /** What this member has applied, which may be outdated; null while it has no open data. Don't keep it across an `await`. */
  local(space: SpaceName): SpaceView | null {
    const state = this.node.serving?.replica.state;
    return state && !state.primarySite?.isCopying ? state.spaces.view(space) : null;
  }

  /**
   * Calls the listener after each entry that changed a space, and after a snapshot was installed. It runs within a turn of the
   * replica, so it must be quick and must not throw. The returned function removes it.
   */
  onChange(listener: () => void): () => void {
    this.node.spaceListeners.add(listener);
    return () => void this.node.spaceListeners.delete(listener);
  }

  /** Null while this member has no open data. */
  get status(): CoreStatus | null {
    return this.node.serving?.replica.status ?? null;
  }

  get isLeader(): boolean {
    return this.status?.role === 'leader';
  }

  /** The latest configuration, which may not be committed yet. */
  get members(): readonly Member[] {
    return this.status?.configuration.members ?? [];
  }

  /** The current log time (rule S13); null while this member has no open data. */
  get timeMs(): number | null {
    return this.node.serving?.replica.timeMs() ?? null;
  }

  /** Calls of different clients must not wait for each other, so each gets its own connection. */
  #connect(): ClientCalls {
    return new ClientCalls(this.#target, this.#holding);
  }
}

function refusal(message: string, code: SpaceRefusal['code'] = 'LOADING'): SpaceRefusal {
  return { type: 'refused', code, message };
}

/** Calls the listeners of `SpaceService.onChange`. */
export class SpaceChanges implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #listeners: ReadonlySet<() => void>;

  constructor(replica: Replica, listeners: ReadonlySet<() => void>) {
    this.#replica = replica;
    this.#listeners = listeners;
  }

  applied({ kind }: Entry): void {
    if (kind === 'command' && this.#replica.state.announcements.some(({ type }) => type === 'space')) this.installed();
  }

  installed(): void {
    for (const listener of this.#listeners) unlessDamaged(undefined, listener);
  }
}
