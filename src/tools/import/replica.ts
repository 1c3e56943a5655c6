/**
 * Connects to a Redis or Valkey server as a replica. The server sends a full copy of its data, then every command that changes it. They are
 * stored in separate spools. After a lost connection, replication continues where it stopped.
 */
import { READS_JSON } from '../../interfaces/redis/replication/json-commands.ts';
import type { Duplex } from 'node:stream';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import { encodeCommand } from '../../interfaces/redis/client/reply-parser.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import { authentication, openStream } from './endpoint.ts';
import type { Endpoint } from './endpoint.ts';
import { ReplicationStream } from './replication-stream.ts';
import { Spool } from './spool.ts';

/** Acknowledgements also keep the connection open: Redis closes it after 60 seconds without any. */
const ACKNOWLEDGE_MS = 1_000;
/** Redis sends something at least every 10 seconds. */
const SILENCE_MS_MAX = 60_000;
const HANDSHAKE_MS_MAX = 30_000;
const RECONNECTS_MAX = 60;
const RECONNECT_MS = 1_000;
/** The newest Valkey whose files we can parse. Without it, Valkey uses an older format, and fails if a hash field has a TTL. */
const VALKEY_VERSION = '9.0.0';

export interface ReplicaParts {
  readonly source: Endpoint;
  readonly clock: Clock;
  /** Folder for data that is waiting to be written and doesn't fit into memory. */
  readonly spoolFolder: string;
  readonly warn: (text: string) => void;
}

export class Replica {
  readonly snapshot: Spool;
  readonly commands: Spool;
  readonly #parts: ReplicaParts;
  #stream: Duplex | null = null;
  /** Resolves with the next line of the handshake. */
  #nextLine: ((line: string) => void) | null = null;
  #id = '?';
  /** The replication offset of the source: everything before it was received. */
  #received = 0;
  #applied = 0;
  #snapshotBytes: number | null = null;
  #hasSnapshot = false;
  #heardMs = 0;
  #stopAcknowledging: () => void = () => undefined;
  readonly #closing = new AbortController();

  private constructor(parts: ReplicaParts) {
    this.#parts = parts;
    this.snapshot = new Spool(parts.spoolFolder);
    this.commands = new Spool(parts.spoolFolder);
  }

  /** @throws CommandError if the source can't be reached or refuses replicas */
  static async connect(parts: ReplicaParts): Promise<Replica> {
    const replica = new Replica(parts);
    try {
      await replica.#connect();
    } catch (error) {
      replica.close();
      throw error;
    }
    replica.#acknowledgeRegularly();
    return replica;
  }

  /** Null if the source doesn't send the length in advance. */
  get snapshotBytes(): number | null {
    return this.#snapshotBytes;
  }

  /** The replication offset up to which `commands` have been written to the target. */
  get applied(): number {
    return this.#applied;
  }

  /** @param bytes length of further commands that have been written to the target */
  advance(bytes: number): void {
    this.#applied += bytes;
  }

  acknowledge(): void {
    if (this.#hasSnapshot) this.#stream?.write(encodeCommand(['REPLCONF', 'ACK', String(this.#applied)]));
  }

  close(): void {
    this.#closing.abort();
    this.#stopAcknowledging();
    this.#stream?.destroy();
    this.snapshot.close();
    this.commands.close();
  }

  async #connect(): Promise<void> {
    const { source } = this.#parts;
    const stream = await openStream(source);
    this.#stream = stream;
    this.#heardMs = this.#parts.clock.monotonicMs();
    const splitter = this.#splitter(() => splitter.continue());
    stream.on('data', (chunk: Buffer) => {
      if (stream !== this.#stream) return;
      this.#heardMs = this.#parts.clock.monotonicMs();
      try {
        splitter.take(chunk);
      } catch (error) {
        this.#fail(errorMessage(error));
      }
    });
    stream.on('error', () => undefined);
    stream.once('close', () => this.#lost(stream));
    await this.#handshake();
  }

  #splitter(onContinue: () => void): ReplicationStream {
    return new ReplicationStream({
      line: (line) => {
        if (line.startsWith('+CONTINUE')) onContinue();
        this.#nextLine?.(line);
      },
      snapshotStart: (bytes) => (this.#snapshotBytes = bytes),
      snapshot: (chunk) => this.snapshot.write(chunk),
      snapshotEnd: () => {
        this.#hasSnapshot = true;
        this.snapshot.end();
        this.acknowledge();
      },
      commands: (chunk) => {
        this.#received += chunk.length;
        this.commands.write(chunk);
      },
    });
  }

  async #handshake(): Promise<void> {
    const { source } = this.#parts;
    const words = authentication(source);
    const greeting = await this.#ask(words ?? ['PING']);
    if (greeting.startsWith('-')) throw new CommandError(EXIT_FAILED, `${source.label} refused: ${greeting.slice(1)}`);
    // Old servers reject some of these options, and then use a format that every replica supports.
    await this.#ask(['REPLCONF', 'listening-port', '0']);
    await this.#ask(['REPLCONF', 'capa', 'eof', 'capa', 'psync2', 'capa', READS_JSON]);
    await this.#ask(['REPLCONF', 'version', VALKEY_VERSION]);
    // A small snapshot and the first commands can arrive with the reply, and are then processed before this function continues.
    const isResuming = this.#hasSnapshot;
    const answer = await this.#ask(['PSYNC', this.#id, isResuming ? String(this.#received + 1) : '-1']);
    const [kind = '', id = '', offset = ''] = answer.split(' ');
    if (kind === '+CONTINUE' && isResuming) {
      if (id !== '') this.#id = id;
      return;
    }
    if (kind !== '+FULLRESYNC') throw new CommandError(EXIT_FAILED, refusalText(source, answer));
    if (isResuming) throw new ResumeError();
    this.#id = id;
    this.#received += Number(offset);
    this.#applied = Number(offset);
  }

  /** @throws CommandError if the reply doesn't arrive */
  #ask(words: readonly string[]): Promise<string> {
    const { clock, source } = this.#parts;
    return new Promise((resolve, reject) => {
      const cancel = clock.schedule(HANDSHAKE_MS_MAX, () => {
        this.#nextLine = null;
        reject(new CommandError(EXIT_FAILED, `${source.label} did not reply to ${words[0] ?? ''}`));
      });
      this.#nextLine = (line) => {
        cancel();
        this.#nextLine = null;
        resolve(line);
      };
      this.#stream?.write(encodeCommand(words));
    });
  }

  #acknowledgeRegularly(): void {
    this.#stopAcknowledging = this.#parts.clock.schedule(ACKNOWLEDGE_MS, () => {
      const silentMs = this.#parts.clock.monotonicMs() - this.#heardMs;
      if (silentMs > SILENCE_MS_MAX) this.#stream?.destroy();
      else this.acknowledge();
      this.#acknowledgeRegularly();
    });
  }

  #lost(stream: Duplex): void {
    if (stream !== this.#stream || this.#closing.signal.aborted) return;
    this.#stream = null;
    this.#nextLine?.('-the connection was closed');
    if (this.#hasSnapshot) void this.#reconnect();
    else this.#fail('the connection was lost before all data had arrived');
  }

  async #reconnect(): Promise<void> {
    const { source, clock, warn } = this.#parts;
    warn(`lost the connection to ${source.label}; reconnecting`);
    for (let tries = 1; tries <= RECONNECTS_MAX; tries += 1) {
      if (!(await pause(clock, RECONNECT_MS, this.#closing.signal))) return;
      try {
        await this.#connect();
        warn(`reconnected to ${source.label}`);
        return;
      } catch (error) {
        // A stream that fails during the handshake must not start another attempt.
        const failed = this.#stream;
        this.#stream = null;
        failed?.destroy();
        if (!(error instanceof ResumeError)) continue;
        this.#fail('it no longer has the commands that were missed; increase its repl-backlog-size and import again');
        return;
      }
    }
    this.#fail(`it could not be reached for ${(RECONNECTS_MAX * RECONNECT_MS) / 1000} s`);
  }

  #fail(reason: string): void {
    const error = new CommandError(EXIT_FAILED, `${this.#parts.source.label}: ${reason}`);
    this.snapshot.end(error);
    this.commands.end(error);
    this.#closing.abort();
    this.#stream?.destroy();
  }
}

/** The source can't continue where the connection broke, and offers a full copy instead. */
class ResumeError extends Error {}

function refusalText({ label }: Endpoint, answer: string): string {
  const reason = answer.replace(/^-(ERR )?/, '');
  return `${label} does not accept a replica (${reason}); save an RDB file there and import that`;
}
