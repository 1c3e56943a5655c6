/**
 * NOLOOP. An entry doesn't say which client caused a change, so changes are counted: while a client writes a key, as many changes of it are
 * its own as it has writes that certainly changed it. In doubt, the client gets the invalidation.
 */
import type { Reply } from '../../../base/reply.ts';
import type { Command } from '../../../storage/keyspace/commands/command.ts';

/** Whether a reply other than an error proves that the command has changed all its keys. */
type Proof = (reply: Reply, command: Command) => boolean;

function proofs(names: string, proof: Proof): readonly (readonly [string, Proof])[] {
  return names.split(' ').map((name) => [name, proof]);
}

const PROOFS = new Map([
  ...proofs(
    'setex psetex getset incr decr incrby decrby incrbyfloat hset hmset hincrby hincrbyfloat lpush rpush lset mset',
    () => true,
  ),
  ...proofs('set json.set', ({ type }) => type === 'simple'),
  ...proofs('getdel lpop rpop spop xadd', ({ type }) => type === 'bulk'),
  ...proofs(
    'del unlink setnx hsetnx hdel sadd srem zadd zrem lrem expire pexpire expireat pexpireat persist',
    (reply, { keys }) => reply.type === 'integer' && reply.value >= keys.length,
  ),
]);

interface KeyWrites {
  open: number;
  /** Changes that no finished write explains yet. Negative if a write has finished before its change arrived. */
  unexplained: number;
}

export class OwnWrites {
  readonly #byKey = new Map<string, KeyWrites>();

  /**
   * Call before a write starts. The returned function takes its reply, or null if it has none, once its changes have arrived. It returns
   * the keys whose changes were held back, but may be those of others.
   */
  begin(command: Command): (reply: Reply | null) => readonly string[] {
    const proof = PROOFS.get(command.definition.name);
    const names = new Set(proof ? command.keys.map(({ bytes }) => bytes.toString('latin1')) : []);
    const written = [...names].map((name) => {
      const writes = this.#byKey.get(name) ?? { open: 0, unexplained: 0 };
      writes.open += 1;
      this.#byKey.set(name, writes);
      return { name, writes };
    });
    return (reply) => {
      const hasChanged = reply !== null && reply.type !== 'error' && proof?.(reply, command) === true;
      return written.flatMap(({ name, writes }) => {
        writes.open -= 1;
        if (hasChanged) writes.unexplained -= 1;
        if (writes.open === 0) this.#byKey.delete(name);
        if (writes.unexplained <= writes.open) return [];
        writes.unexplained = writes.open;
        return [name];
      });
    };
  }

  /** Whether an open write may explain this change, which is then held back. */
  explains(name: string): boolean {
    const writes = this.#byKey.get(name);
    if (!writes || writes.unexplained >= writes.open) return false;
    writes.unexplained += 1;
    return true;
  }
}
