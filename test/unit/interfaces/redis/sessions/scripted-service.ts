/** A command service whose outcomes the test provides, in any order, and a session that uses it. */
import type { ChannelCall } from '../../../../../src/member/channels/channel-call.ts';
import type { ChannelCallback } from '../../../../../src/member/channels/channel-part.ts';
import { Subscriptions } from '../../../../../src/member/channels/subscriptions.ts';
import type { Halt } from '../../../../../src/api/node-status.ts';
import type { Command, CommandArguments } from '../../../../../src/storage/keyspace/commands/command.ts';
import { REPLY_BYTES_MAX } from '../../../../../src/storage/keyspace/limits.ts';
import type { Key } from '../../../../../src/storage/keyspace/keys/key.ts';
import { ClientRegistry } from '../../../../../src/interfaces/redis/sessions/client-state.ts';
import type { SessionLimits } from '../../../../../src/interfaces/redis/server-commands/local-command.ts';
import { ClientSession } from '../../../../../src/interfaces/redis/sessions/session.ts';
import type { DisconnectReason } from '../../../../../src/interfaces/redis/sessions/session.ts';
import type {
  CommandService,
  NodeFacts,
  Outcome,
  OutcomeCallback,
  ReadAfterWrite,
  Write,
} from '../../../../../src/member/calls/command-service.ts';
import { OK, arrayReply, integerReply } from '../../../../../src/base/reply.ts';
import type { Reply } from '../../../../../src/base/reply.ts';
import type { Clock } from '../../../../../src/base/clock.ts';
import { replyBytes } from '../../../../../src/base/reply-size.ts';

export interface ScriptedCall {
  /**
   * For example `write SET a 1`, `read GET a`, `follow GET a` (a read behind writes), `touches a b` or `transaction [a@3] SET a 1; GET a`.
   */
  readonly text: string;
  /** Ends the call. The default outcome is the reply OK. */
  end(outcome?: Outcome): void;
}

const textOf = (words: CommandArguments): string => words.map((word) => word.toString('latin1')).join(' ');

export function replied(reply: Reply): Outcome {
  return { type: 'replied', reply };
}

export function touches(...indexes: number[]): Outcome {
  return replied(arrayReply(indexes.map(integerReply)));
}

export class ScriptedService implements CommandService {
  readonly cluster = null;
  readonly forgetWatches = (): void => undefined;
  readonly subscriptions = new Subscriptions();
  isOpen = true;
  halted: Halt | null = null;
  voters = 3;
  crowded = false;
  ready = true;
  closed = false;
  /** All submitted calls, in order. */
  readonly submitted: string[] = [];
  /** Submitted calls that have not ended. */
  readonly open: ScriptedCall[] = [];

  write(operation: Write | ReadAfterWrite, done: OutcomeCallback): void {
    if (operation.type === 'command') this.#submit(`write ${textOf(operation.arguments)}`, done);
    else if (operation.type === 'read-after-write') this.#submit(`follow ${textOf(operation.command.arguments)}`, done);
    else if (operation.type === 'notify-events') this.#submit(`notify ${operation.flags}`, done);
    else if (operation.type === 'eviction') this.#submit(`evict ${operation.text}`, done);
    else {
      const watches = operation.watches.map(({ key, modRevision }) => `${key.bytes.toString()}@${modRevision}`).join(' ');
      this.#submit(
        `transaction [${watches}] ${operation.commands.map((command) => textOf(command.arguments)).join('; ')}`.trimEnd(),
        done,
      );
    }
  }

  read(command: Command, done: OutcomeCallback, replyBytesMax = (): number => REPLY_BYTES_MAX): void {
    this.#submit(`read ${textOf(command.arguments)}`, (outcome) => {
      const isCrowded = outcome.type === 'replied' && replyBytes(outcome.reply) > replyBytesMax();
      done(isCrowded ? { type: 'refused', code: 'CROWDED', message: 'there is no room' } : outcome);
    });
  }

  lastTouches(keys: readonly Key[], done: OutcomeCallback): void {
    this.#submit(`touches ${textOf(keys.map(({ bytes }) => bytes))}`, done);
  }

  waitForReplicas(count: number, timeoutMs: number, done: (held: number) => void): () => void {
    const text = `replicas ${count} ${timeoutMs}`;
    this.#submit(text, (outcome) =>
      done(outcome.type === 'replied' && outcome.reply.type === 'integer' ? Number(outcome.reply.value) : 0),
    );
    return () =>
      this.open.splice(
        this.open.findIndex((call) => call.text === text),
        1,
      );
  }

  end(text: string, outcome?: Outcome): void {
    const call = this.open.find((candidate) => candidate.text === text);
    if (!call) throw new Error(`${text} is not open; open are: ${this.open.map((candidate) => candidate.text).join(', ')}`);
    call.end(outcome);
  }

  callChannels(call: ChannelCall, done: ChannelCallback): boolean {
    if (call.type !== 'clients') this.submitted.push(call.type);
    else if (this.isOpen) done({ counts: [0], names: [] });
    else return false;
    return true;
  }

  stopWaiting(reply: 'timeout' | 'error'): void {
    this.submitted.push(`stop waiting: ${reply}`);
  }

  executeNow(): null {
    return null;
  }

  isOverloaded(): boolean {
    return this.crowded;
  }

  isReady(): boolean {
    return this.ready;
  }

  close(): void {
    this.closed = true;
  }

  zone(): null {
    return null;
  }

  halt(): Halt | null {
    return this.halted;
  }

  capabilities() {
    return this.facts();
  }

  facts(): NodeFacts | null {
    if (!this.isOpen) return null;
    return {
      version: '1.2.3',
      memberId: '0123456789abcdef',
      memberName: 'orders-0',
      clusterId: 'orders',
      role: 'follower',
      leaderName: 'orders-1',
      term: 4,
      history: 'orders',
      replicasPerWrite: 1,
      isLoading: false,
      commitIndex: 90,
      appliedIndex: 89,
      voters: this.voters,
      learners: 0,
      shards: 1,
      databases: [{ number: 0, keys: 7, keysWithDeadline: 2 }],
      dataBytes: 1000,
      dataBytesMax: 2000,
      memberDataBytesMax: 2000,
      evictableBytes: 0,
      evictionPolicy: 'noeviction',
      evictedKeys: 0,
      expiredKeys: 5,
      hits: 8,
      misses: 3,
      uptimeSeconds: 100_000,
      tcpPort: 6379,
      processId: 1,
      timeMs: 1_700_000_000_123,
      featureLevel: 5,
      notifiedEvents: '',
      databaseCount: 16,
      configuredDatabases: 16,
      onlyReads: (sha) => sha === 'a'.repeat(40),
    };
  }

  #submit(text: string, done: OutcomeCallback): void {
    this.submitted.push(text);
    const call: ScriptedCall = {
      text,
      end: (outcome = replied(OK)) => {
        this.open.splice(this.open.indexOf(call), 1);
        done(outcome);
      },
    };
    this.open.push(call);
  }
}

export const stillClock: Clock = { monotonicMs: () => 0, wallMs: () => 0, schedule: () => () => undefined };

export const LIMITS: SessionLimits = {
  clientsMax: 10,
  clientUnreadBytesMax: 64 * 1024 * 1024,
  commandsInFlightMax: 1024,
  pipelineBytesMax: 1024 * 1024,
  requestBytesMax: 32 * 1024 * 1024,
};

export class Conversation {
  readonly service = new ScriptedService();
  readonly session: ClientSession;
  readonly registry: ClientRegistry;
  /** Number of sent bytes that the client has not read. */
  unreadBytes = 0;
  disconnected: DisconnectReason | null = null;
  wakes = 0;

  constructor(
    options: { readonly password?: string; readonly limits?: Partial<SessionLimits>; readonly registry?: ClientRegistry } = {},
  ) {
    const { password = null } = options;
    this.registry = options.registry ?? new ClientRegistry(stillClock);
    const client = this.registry.open('10.0.0.1:1234', '10.0.0.2:6379', password === null);
    this.session = new ClientSession(
      client,
      {
        service: this.service,
        registry: this.registry,
        passwords: () => (password === null ? null : [password]),
        limits: { ...LIMITS, ...options.limits },
      },
      {
        ready: () => {
          this.wakes += 1;
        },
        unreadBytes: () => this.unreadBytes,
        disconnect: (reason) => {
          this.disconnected = reason;
        },
      },
    );
  }

  /** Sends inline commands, one per line. */
  say(...lines: string[]): this {
    this.session.receive(Buffer.from(lines.map((line) => `${line}\r\n`).join(''), 'latin1'));
    return this;
  }

  /** Returns the output since the last call, split at `\r\n`. */
  heard(): string[] {
    const lines = this.session.takeOutput().toString('latin1').split('\r\n');
    lines.pop();
    return lines;
  }

  /** Completes short reads until the window has opened. */
  warmUp(): this {
    for (let round = 0; round < 30; round += 1) {
      this.say('GET warm');
      this.service.end('read GET warm');
    }
    this.heard();
    this.service.submitted.length = 0;
    return this;
  }
}
