/** Writes the keys, functions and scripts of a backup into a running cluster, as a Redis client. */
import type { Clock } from '../../base/clock.ts';
import { pause } from '../../base/timing.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { recreate } from '../../interfaces/redis/recreate.ts';
import type { Scripts } from '../../storage/keyspace/commands/scripts.ts';
import type { KeyContent } from '../../storage/keyspace/state-machine.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import { ConnectionLostError } from '../../interfaces/redis/client/connection.ts';
import type { RespConnection } from '../../interfaces/redis/client/connection.ts';

/** If the outcome of a command is unknown, its batch is written again. This is safe (see `recreate`). */
const BATCH_KEYS_MAX = 1_000;
const BATCH_BYTES_MAX = 4 * 1024 * 1024;
/** Longer than a failover. */
const TRIES_MAX = 60;
const RETRY_MS = 1_000;

export interface LoadParts {
  readonly open: () => Promise<RespConnection>;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Called after each batch with the number of keys written so far. */
  readonly progress: (keys: number) => void;
}

/** Replaces libraries of the same name. Scripts that only EVAL has stored are left out, because a member may evict those at any time. */
export async function loadScripts(scripts: Pick<Scripts, 'stored'>, parts: LoadParts): Promise<void> {
  const writer = new BatchWriter(parts);
  try {
    for (const { kind, source } of scripts.stored()) {
      const words = kind === 'library' ? ['FUNCTION', 'LOAD', 'REPLACE', source] : ['SCRIPT', 'LOAD', source];
      if (kind !== 'evaluated')
        await writer.repeat(async (connection) => problemOf(await connection.ask(words), 'a function or script'));
    }
  } finally {
    writer.close();
  }
}

/** Returns the number of keys written; keys that have expired since the backup are left out. */
export async function loadKeys(contents: Iterable<KeyContent>, parts: LoadParts): Promise<number> {
  const writer = new BatchWriter(parts);
  try {
    let batch: KeyContent[] = [];
    let bytes = 0;
    for (const content of contents) {
      if (content.deadlineMs !== null && content.deadlineMs <= parts.clock.wallMs()) continue;
      batch.push(content);
      bytes += content.key.length + content.value.length;
      if (batch.length < BATCH_KEYS_MAX && bytes < BATCH_BYTES_MAX) continue;
      await writer.write(batch);
      batch = [];
      bytes = 0;
    }
    await writer.write(batch);
    return writer.count;
  } finally {
    writer.close();
  }
}

/** Null: all is written. Otherwise the reason why it must be written again. */
type Attempt = (connection: RespConnection) => Promise<string | null>;

class BatchWriter {
  readonly #parts: LoadParts;
  #connection: RespConnection | null = null;
  count = 0;

  constructor(parts: LoadParts) {
    this.#parts = parts;
  }

  async write(batch: readonly KeyContent[]): Promise<void> {
    if (batch.length === 0) return;
    await this.repeat((connection) => writeKeys(connection, batch));
    this.count += batch.length;
    this.#parts.progress(this.count);
  }

  async repeat(attempt: Attempt): Promise<void> {
    for (let tries = 1; ; tries += 1) {
      const problem = await this.#try(attempt);
      if (problem === null) break;
      if (tries === TRIES_MAX) throw new CommandError(EXIT_FAILED, `gave up after ${this.count} keys: ${problem}`);
      if (!(await pause(this.#parts.clock, RETRY_MS, this.#parts.signal))) throw new CommandError(EXIT_FAILED, 'interrupted');
    }
  }

  close(): void {
    this.#connection?.close();
    this.#connection = null;
  }

  async #try(attempt: Attempt): Promise<string | null> {
    try {
      this.#connection ??= await this.#parts.open();
      return await attempt(this.#connection);
    } catch (error) {
      const isLost = error instanceof ConnectionLostError;
      // After the first batch, assume that an unreachable member is restarting.
      const isRestarting = error instanceof CommandError && this.#connection === null && this.count > 0;
      if (!isLost && !isRestarting) throw error;
      this.close();
      return error.message;
    }
  }
}

async function writeKeys(connection: RespConnection, batch: readonly KeyContent[]): Promise<string | null> {
  // If a SELECT in the batch failed, the keys after it would replace those of another database.
  const highest = String(Math.max(...batch.map(({ database }) => database)));
  const refusal = problemOf(await connection.ask(['SELECT', highest]), `database ${highest}`);
  if (refusal !== null) return refusal;
  const replies = await Promise.all([...wordsFor(batch)].map((words) => connection.ask(words)));
  return replies.map((reply) => problemOf(reply, 'a key')).find((problem) => problem !== null) ?? null;
}

function* wordsFor(batch: readonly KeyContent[]): Generator<readonly (string | Buffer)[], void, undefined> {
  let selected = -1;
  for (const content of batch) {
    if (content.database !== selected) yield ['SELECT', String(content.database)];
    selected = content.database;
    yield* recreate(content);
  }
}

/** @throws CommandError if the command can't succeed later either, for example because the memory is full */
function problemOf(reply: ReceivedReply, subject: string): string | null {
  if (reply.type !== 'error') return null;
  if (/^(LOADING|UNKNOWNOUTCOME) /.test(reply.message)) return reply.message;
  throw new CommandError(EXIT_FAILED, `the cluster rejected ${subject}: ${reply.message}`);
}
