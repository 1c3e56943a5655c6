/**
 * Client-side caching for one connection. A key is remembered before its read runs, so no later change is missed. Its invalidation waits
 * for the replies of earlier reads, so it never arrives before a value that it invalidates.
 */
import { arrayReply, bulkReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { OutcomeCallback } from '../../../member/calls/command-service.ts';
import type { KeyNames } from '../../../storage/keyspace/listeners/changed-keys.ts';
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { commandTable, reportingScript } from '../command-table.ts';
import type { LocalContext } from '../server-commands/local-command.ts';
import type { ClientState } from '../sessions/client-state.ts';
import type { ReplySlot } from '../sessions/reply-queue.ts';
import { OwnWrites } from './own-writes.ts';
import { PendingNames } from './pending-names.ts';
import { sendInvalidation } from './redirects.ts';
import { reportingOpcodeOf, SCRIPT_READS_LEVEL, splitReport } from './script-reads.ts';
import type { TrackingTable } from './tracking-table.ts';

export interface TrackingOptions {
  readonly mode: 'default' | 'bcast' | 'optin' | 'optout';
  /** In Latin-1; at least one with `bcast`. None is the start of another. */
  readonly prefixes: readonly string[];
  readonly noLoop: boolean;
  /** The ID of the client that gets the invalidations; null for this one. */
  readonly redirect: number | null;
}

/** What replaces the commands of a tracking client, and their callback. */
export interface Tracked {
  readonly commands: readonly Command[];
  readonly done: OutcomeCallback;
  /** Call this before they run: the later, the fewer changes that they already see are reported. */
  readonly remember: () => void;
}

const GET = Buffer.from('get');

function namesOf({ keys }: Command): readonly string[] {
  return keys.map(({ bytes }) => bytes.toString('latin1'));
}

/** A script may read all keys that it declares. */
function readNamesOf(command: Command): readonly string[] {
  const { isScript, flags } = command.definition;
  return isScript || flags.includes('readonly') ? namesOf(command) : [];
}

function runsScript(command: Command | undefined): boolean {
  return command !== undefined && reportingOpcodeOf(command.definition) !== null;
}

export class Tracker {
  options: TrackingOptions;
  prefixBytes = 0;
  /** Set by CLIENT CACHING: the next command or transaction is the exception to OPTIN or OPTOUT. */
  isException = false;
  /** The target of the redirection is gone. */
  isBroken = false;
  /** Until CLIENT TRACKING has replied, the client has nothing that could be outdated. */
  isStarting = false;
  /** False for a cluster client, which only gets the keys of the member's shard. */
  readonly usesAllShards: boolean;
  readonly #context: LocalContext;
  readonly #table: TrackingTable;
  readonly #ownWrites = new OwnWrites();
  #isExceptionUsed = false;
  /** Waits for the reply of the newest tracked read; null once that is sent. */
  #held: PendingNames | null = null;
  #isStopped = false;

  constructor(context: LocalContext, table: TrackingTable, options: TrackingOptions) {
    this.#context = context;
    this.#table = table;
    this.options = options;
    this.usesAllShards = context.environment.service.cluster === null;
    table.add(this);
  }

  get client(): ClientState {
    return this.#context.client;
  }

  stop(): void {
    this.#isStopped = true;
    this.#table.remove(this);
    this.#context.environment.registry.redirects.remove(this);
    this.client.tracker = null;
  }

  /** Call before each command. As in Redis, CLIENT CACHING outlasts other subcommands of CLIENT. */
  beforeCommand(name: string): void {
    const isInTransaction = this.client.queuedCommands >= 0;
    if (this.#isExceptionUsed && !isInTransaction) this.isException = false;
    this.#isExceptionUsed = isInTransaction || (this.isException && name !== 'client');
  }

  /** False if the leader may run the command without a call of `track` and `writing`. */
  concerns({ action, definition }: Command): boolean {
    return action.type === 'write' && !definition.isScript ? this.options.noLoop : this.#tracksCurrent;
  }

  get #tracksCurrent(): boolean {
    const { mode } = this.options;
    return mode === 'default' || mode === 'bcast' || this.isException === (mode === 'optin');
  }

  /**
   * Call when commands start that may read keys.
   *
   * @param slot the place of their reply
   */
  track(commands: readonly Command[], isTransaction: boolean, slot: ReplySlot, done: OutcomeCallback): Tracked {
    const isTracked = this.#tracksCurrent;
    const names = isTracked ? commands.flatMap(readNamesOf) : [];
    const hasScripts = isTracked && commands.some(runsScript);
    const needsReports = hasScripts && this.options.mode !== 'bcast';
    const level = this.#context.environment.service.capabilities()?.featureLevel ?? 1;
    // A key that a script doesn't declare may have changed again by the time it is reported.
    const changed = needsReports && level >= SCRIPT_READS_LEVEL ? new PendingNames() : null;
    if (names.length > 0 || hasScripts) this.#holdUntil(slot, changed);
    const remember = (): void => {
      if (this.options.mode !== 'bcast') this.#remember(names);
      if (changed) this.#table.collectChanges(this, changed);
      else if (needsReports) this.invalidateAll();
    };
    if (!changed) return { commands, remember, done };
    const unwrap = (report: Reply, at: number): Reply => (runsScript(commands[at]) ? this.#takeReport(report, changed) : report);
    const unwrapAll = (reply: Reply): Reply => (reply.type === 'array' ? arrayReply(reply.items.map(unwrap)) : reply);
    return {
      commands: commands.map((command) => reportingScript(command) ?? command),
      remember,
      done: (outcome) => {
        if (outcome.type !== 'replied') done(outcome);
        else done({ type: 'replied', reply: isTransaction ? unwrapAll(outcome.reply) : unwrap(outcome.reply, 0) });
      },
    };
  }

  /** Returns the script's own reply. */
  #takeReport(report: Reply, changed: PendingNames): Reply {
    const { reply, names } = splitReport(report);
    if (names === null) this.invalidateAll();
    else {
      this.#remember(names);
      this.invalidate(names.filter((name) => changed.has(name)));
    }
    return reply;
  }

  /** For reads that can't be tracked. Call it after their reply, so that the client doesn't keep that. */
  invalidateReads(commands: readonly Command[]): void {
    if (commands.some(runsScript)) this.invalidateAll();
    else this.invalidate(commands.flatMap(readNamesOf));
  }

  /**
   * Returns the callback for commands that may write. It delays their reply until this member has sent their invalidations, so that the
   * client reads its own writes, also on a follower.
   */
  writing(commands: readonly Command[], isTransaction: boolean, done: OutcomeCallback): OutcomeCallback {
    if (commands.every(({ action }) => action.type !== 'write')) return done;
    const ends = this.options.noLoop ? commands.map((command) => this.#ownWrites.begin(command)) : [];
    return (outcome) => {
      const reply = outcome.type === 'replied' ? outcome.reply : null;
      const replies = !isTransaction ? [reply] : reply?.type === 'array' ? reply.items : [];
      const finish = (): void => {
        const doubtful = ends.flatMap((end, at) => end(replies[at] ?? null));
        this.invalidate(doubtful.filter((name) => this.#follows(name)));
        done(outcome);
      };
      if (reply) this.#context.environment.service.subscriptions.keyChanges.whenPublished(finish);
      else finish();
    };
  }

  isOwnChange(name: string): boolean {
    return this.#ownWrites.explains(name);
  }

  /** For BCAST. */
  broadcast(names: readonly string[]): void {
    this.invalidate([...new Set(names.filter((name) => this.#follows(name) && !this.isOwnChange(name)))]);
  }

  invalidate(names: readonly string[]): void {
    for (const name of names) this.#table.forget(this, name);
    if (names.length > 0) this.#deliver(names);
  }

  invalidateAll(): void {
    if (!this.isStarting) this.#deliver(null);
  }

  /** The target of the redirection has closed its connection. */
  targetLost(): void {
    const { client, options } = this;
    this.isBroken = true;
    const message: Reply = { type: 'push', items: [bulkReply('tracking-redir-broken'), integerReply(options.redirect ?? 0)] };
    if (client.protocol === 3) client.push(message);
  }

  /** Unlike in Redis, BCAST doesn't reveal the names of keys that the user may not read. */
  #follows(name: string): boolean {
    if (this.options.mode !== 'bcast') return this.#table.has(this, name);
    if (!this.options.prefixes.some((prefix) => name.startsWith(prefix))) return false;
    const denial = this.client.user?.permissions.denial('get', commandTable.get('get') ?? null, [
      GET,
      Buffer.from(name, 'latin1'),
    ]);
    return denial?.reason !== 'key';
  }

  #remember(names: readonly string[]): void {
    for (const name of names) this.#table.remember(this, name);
  }

  #holdUntil(slot: ReplySlot, collected: PendingNames | null): void {
    const held = (this.#held = new PendingNames());
    slot.afterwards = () => {
      if (collected) this.#table.stopCollecting(collected);
      if (this.#held === held) this.#held = null;
      if (!held.isEmpty) this.#send(held.take());
    };
  }

  #deliver(names: KeyNames): void {
    if (this.#held) this.#held.add(names);
    else this.#send(names);
  }

  #send(names: KeyNames): void {
    const { redirect, mode } = this.options;
    if (this.#isStopped) return;
    if (redirect === null) {
      if (this.client.protocol === 3) sendInvalidation(this.client, names, mode === 'bcast');
      return;
    }
    const target = this.#context.environment.registry.byId(redirect);
    if (target) sendInvalidation(target, names, mode === 'bcast');
    else if (!this.#context.environment.registry.redirects.send(redirect, names)) this.targetLost();
  }
}
