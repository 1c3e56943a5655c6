/** What the commands that copy a member's data need from it. Sessions of all clients share one instance. */
import type { Reply } from '../../../base/reply.ts';
import type { OutcomeCallback, ShardService } from '../../../member/calls/command-service.ts';
import { outcomeReply } from '../../../member/calls/outcome-reply.ts';
import type { Log } from '../../../member/status/log.ts';
import type { StorageNode } from '../../../member/storage-node.ts';
import { Replicas } from './replicas.ts';

export class Copies {
  readonly replicas: Replicas;
  /** About the snapshots that clients have requested from this member. */
  readonly saves = { running: 0, succeeded: 0, hasFailed: false };
  readonly #node: StorageNode;
  readonly #connect: () => ShardService;

  /** @param connect opens a connection to this member's own shard */
  constructor(node: StorageNode, log: Log, connect: () => ShardService) {
    this.replicas = new Replicas(node, log);
    this.#node = node;
    this.#connect = connect;
  }

  /** Resolves with null once this member has applied all writes that its shard has acknowledged so far; otherwise with an error. */
  async catchUp(): Promise<Reply | null> {
    const service = this.#connect();
    const outcome = await new Promise<Parameters<OutcomeCallback>[0]>((resolve) => service.lastTouches([], resolve));
    service.close();
    const reply = outcomeReply(outcome);
    return reply.type === 'error' ? reply : null;
  }

  /** Resolves with whether this member has a snapshot of all that it has applied by now. */
  async save(): Promise<boolean> {
    const { saves } = this;
    const member = this.#node.serving;
    saves.running += 1;
    const isSaved = await member?.saveThrough(member.replica.appliedIndex).catch(() => false);
    saves.running -= 1;
    saves.hasFailed = isSaved !== true;
    if (isSaved === true) saves.succeeded += 1;
    return !saves.hasFailed;
  }
}
