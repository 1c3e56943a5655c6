/**
 * MIGRATE. Redis stops all other clients until the target has answered. A member doesn't, so it deletes a key only if it is still the
 * version that the target has, as with WATCH (rule S14).
 */
import { connect } from 'node:net';
import { asBuffer } from '../../../base/bytes.ts';
import { errorReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Capabilities, CommandService, Outcome, OutcomeCallback } from '../../../member/calls/command-service.ts';
import { outcomeReply } from '../../../member/calls/outcome-reply.ts';
import { BUSY_NOTICE_MS } from '../../../member/settings/limits.ts';
import { argumentAt, clampToSafe, integerAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import type { Command, CommandArguments, KeyFinder } from '../../../storage/keyspace/commands/command.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import type { WatchedKey } from '../../../storage/keyspace/commands/operation.ts';
import { ConnectionLostError, RespConnection } from '../client/connection.ts';
import type { ReceivedReply } from '../client/reply-parser.ts';
import { prepareCommand } from '../command-table.ts';
import { inDialect } from '../rdb/convert-dump.ts';
import { versionOfDump } from '../rdb/dump.ts';
import type { Words } from '../rdb/restore.ts';
import { RDB_VERSION } from '../rdb/write-value.ts';
import type { Dialect } from '../rdb/write-value.ts';
import { localCommand, NOT_AN_INTEGER, SYNTAX_ERROR } from './local-command.ts';
import type { LocalContext } from './local-command.ts';
import { dialectOfValkey, NOT_IN_TRANSACTION } from './sync-commands.ts';
import { scratchPages } from '../../../replication/log/scratch-pages.ts';

const FIRST_OPTION = 6;
const TIMEOUT_MS_DEFAULT = 1000;
const TIMEOUT_MS_MAX = 3_600_000;
const HOST_BYTES_MAX = 255;
const CONVERTED_BYTES_PER_MS = 4096;
/** What the target may send for each command. Its replies are short, and a longer one must not fill the memory. */
const REPLY_BYTES_MAX = 64 * 1024;
const OPTION_WORDS: ReadonlyMap<string, number> = new Map([
  ['AUTH', 2],
  ['AUTH2', 3],
]);

const NO_KEY: Reply = { type: 'simple', text: 'NOKEY' };
const NEEDS_EMPTY_KEY = errorReply('ERR When using MIGRATE KEYS option, the key argument must be set to the empty string');
const INVALID_ADDRESS = errorReply('IOERR error or timeout connecting to the client: the host or port is invalid');
const CHANGED = errorReply(
  'ERR a key changed while it was migrated, so it was not deleted, and the target has an older value; repeat MIGRATE with REPLACE',
);

interface Migration {
  readonly host: string;
  readonly port: number;
  readonly timeoutMs: number;
  /** AUTH and SELECT for the target. */
  readonly greeting: readonly Words[];
  readonly keys: readonly Buffer[];
  readonly copies: boolean;
  readonly replaces: boolean;
}

/** The position of the option KEYS, or a position after the last word. */
function keysOptionAt(words: CommandArguments): number {
  let at = FIRST_OPTION;
  while (at < words.length && optionAt(words, at) !== 'KEYS') at += OPTION_WORDS.get(optionAt(words, at)) ?? 1;
  return at;
}

/** This is asked for every word, so the options of a command are searched only once. */
const keysOptions = new WeakMap<CommandArguments, number>();

const isKey: KeyFinder = (words, at, length) => {
  const option = keysOptions.get(words) ?? keysOptionAt(words);
  if (words.length === length) keysOptions.set(words, option);
  return option < words.length ? at > option : at === 3;
};

function parse(words: CommandArguments): Migration | Reply {
  let [copies, replaces] = [false, false];
  let authentication: readonly Words[] = [];
  const keysAt = keysOptionAt(words);
  for (let at = FIRST_OPTION; at < Math.min(keysAt, words.length);) {
    const option = optionAt(words, at);
    const end = at + (OPTION_WORDS.get(option) ?? 1);
    if (option === 'COPY') copies = true;
    else if (option === 'REPLACE') replaces = true;
    else if (OPTION_WORDS.has(option) && end <= words.length) authentication = [['AUTH', ...words.slice(at + 1, end)]];
    else return SYNTAX_ERROR;
    at = end;
  }
  if (keysAt < words.length && argumentAt(words, 3).length > 0) return NEEDS_EMPTY_KEY;
  const [host, port, database, timeout] = [argumentAt(words, 1), integerAt(words, 2), integerAt(words, 4), integerAt(words, 5)];
  if (database === null || timeout === null) return NOT_AN_INTEGER;
  if (port === null || port < 1 || port > 65_535 || host.length === 0 || host.length > HOST_BYTES_MAX || host.includes(0))
    return INVALID_ADDRESS;
  return {
    ...{ host: host.toString(), port: Number(port), copies, replaces },
    timeoutMs: timeout <= 0 ? TIMEOUT_MS_DEFAULT : Math.min(clampToSafe(timeout), TIMEOUT_MS_MAX),
    greeting: [...authentication, ['SELECT', String(database)]],
    keys: keysAt < words.length ? words.slice(keysAt + 1) : [argumentAt(words, 3)],
  };
}

/** Ends the whole command with this reply. */
class MigrationError extends Error {
  readonly reply: Reply;

  constructor(reply: Reply) {
    super('MIGRATE has failed');
    this.reply = reply;
  }
}

/** The other server. The connection is opened with the first command, and is closed if it stays idle for the timeout. */
class Target {
  readonly #migration: Migration;
  #connection: RespConnection | null = null;
  #receivedBytes = 0;

  constructor(migration: Migration) {
    this.#migration = migration;
  }

  /** @throws MigrationError, ConnectionLostError */
  async ask(words: Words): Promise<ReceivedReply> {
    const connection = this.#connection?.isOpen ? this.#connection : await this.#open();
    this.#receivedBytes = 0;
    return connection.ask(words);
  }

  async dialect(): Promise<Dialect> {
    const reply = await this.ask(['INFO', 'server']);
    const version = 'bytes' in reply ? /^valkey_version:(\S+)/m.exec(reply.bytes.toString())?.[1] : undefined;
    // A Valkey without these deadlines gets a payload that it rejects, because the key would lose them.
    return version !== undefined && dialectOfValkey(version) === 'valkey' ? 'valkey' : 'redis';
  }

  close(): void {
    this.#connection?.close();
  }

  async #open(): Promise<RespConnection> {
    const { host, port, timeoutMs, greeting } = this.#migration;
    const socket = connect({ host, port, noDelay: true, timeout: timeoutMs });
    socket.on('timeout', () => socket.destroy(new Error(`no answer within ${timeoutMs} ms`)));
    socket.on('data', ({ length }: Buffer) => {
      if ((this.#receivedBytes += length) > REPLY_BYTES_MAX) socket.destroy(new Error('the reply is too long'));
    });
    const connection = (this.#connection = new RespConnection(socket));
    // After a failed SELECT, RESTORE would write to another database.
    for (const reply of await connection.askAll(greeting)) if (reply.type === 'error') throw new MigrationError(refusalOf(reply));
    return connection;
  }
}

function refusalOf(reply: ReceivedReply): Reply {
  const text = reply.type === 'error' ? reply.message : 'an unexpected reply';
  return errorReply(`ERR Target instance replied with error: ${text.replaceAll(/[\r\n]/g, ' ')}`);
}

/** The keys of this cluster, as the client's connection sees them. Each method throws MigrationError if its call fails. */
class Source {
  readonly #context: LocalContext;
  readonly #service: CommandService;
  readonly #featureLevel: number;

  constructor(context: LocalContext, { featureLevel }: Capabilities) {
    this.#featureLevel = featureLevel;
    this.#context = context;
    this.#service = context.environment.service;
  }

  async watch(name: Buffer): Promise<WatchedKey> {
    const { database, watchedKeys } = this.#context.client;
    const key = new Key(name, database);
    if (watchedKeys === 0) this.#service.forgetWatches();
    const [revision] = await this.#call((done) => this.#service.lastTouches([key], done));
    return { key, modRevision: revision?.type === 'integer' ? Number(revision.value) : -1 };
  }

  /** The payload and the time to live of the same version; null if the key doesn't exist. */
  async dump(name: Buffer): Promise<{ readonly payload: Buffer; readonly timeToLiveMs: number } | null> {
    const [payload, time] = await this.#transaction([], ['DUMP', 'PTTL'], name);
    if (payload?.type === 'error') throw new MigrationError(payload);
    if (payload?.type !== 'bulk' || time?.type !== 'integer') return null;
    return { payload: asBuffer(payload.bytes), timeToLiveMs: time.value < 0 ? 0 : Math.max(1, Number(time.value)) };
  }

  convert(payload: Buffer, dialect: Dialect): Buffer {
    const expectedMs = payload.length / CONVERTED_BYTES_PER_MS;
    if (expectedMs >= BUSY_NOTICE_MS) this.#context.environment.expectWork?.(expectedMs);
    return inDialect(payload, dialect, scratchPages().store);
  }

  /** False if the key has changed. */
  async delete(watched: WatchedKey): Promise<boolean> {
    return (await this.#transaction([watched], ['DEL'], watched.key.bytes)).length > 0;
  }

  #transaction(watches: readonly WatchedKey[], names: readonly string[], key: Buffer): Promise<readonly Reply[]> {
    const commands = names.map((name): Command => {
      const prepared = prepareCommand([Buffer.from(name), key], this.#featureLevel, this.#context.client.database);
      if (prepared.type !== 'command') throw new MigrationError(prepared.reply);
      return prepared;
    });
    return this.#call((done) => this.#service.write({ type: 'transaction', watches, commands }, done));
  }

  async #call(start: (done: OutcomeCallback) => void): Promise<readonly Reply[]> {
    const outcome = await new Promise<Outcome>(start);
    // The usual advice says that nothing was changed, but earlier keys may have moved.
    if (outcome.type === 'refused')
      throw new MigrationError(errorReply(`${outcome.code} ${outcome.message}; no key is lost; repeat MIGRATE with REPLACE`));
    const reply = outcomeReply(outcome);
    if (reply.type === 'error') throw new MigrationError(reply);
    return reply.type === 'array' ? reply.items : [];
  }
}

/** As in Redis, a key that the target rejects doesn't stop the others, and the first error is the reply. */
async function moveKeys({ keys, copies, replaces }: Migration, source: Source, target: Target): Promise<Reply> {
  let result: Reply = NO_KEY;
  for (const key of keys) {
    const watched = copies ? null : await source.watch(key);
    const dumped = await source.dump(key);
    if (!dumped) continue;
    const isPortable = versionOfDump(dumped.payload) <= RDB_VERSION.redis7;
    const payload = isPortable ? dumped.payload : source.convert(dumped.payload, await target.dialect());
    const reply = await target.ask(['RESTORE', key, String(dumped.timeToLiveMs), payload, ...(replaces ? ['REPLACE'] : [])]);
    const isStored = reply.type === 'simple' && reply.text === 'OK';
    const own = !isStored ? refusalOf(reply) : !watched || (await source.delete(watched)) ? OK : CHANGED;
    if (result.type !== 'error') result = own;
  }
  return result;
}

async function migrate(context: LocalContext, words: CommandArguments, capabilities: Capabilities): Promise<Reply> {
  const migration = parse(words);
  if ('type' in migration) return migration;
  const target = new Target(migration);
  try {
    return await moveKeys(migration, new Source(context, capabilities), target);
  } catch (error) {
    if (error instanceof MigrationError) return error.reply;
    if (!(error instanceof ConnectionLostError)) throw error;
    return errorReply(`IOERR error or timeout talking to the target instance: ${error.reason.replaceAll(/[\r\n]/g, ' ')}`);
  } finally {
    target.close();
  }
}

// prettier-ignore
export const migrateCommand = localCommand('generic', {
  name: 'migrate', since: '2.6.0', summary: 'Moves or copies keys to another server',
  syntax: 'host port:int key destination-db:int timeout:int [COPY] [REPLACE] [AUTH:password | AUTH2:(username password)] [KEYS:key...]',
  arity: -6, flags: ['write'], categories: ['keyspace', 'dangerous'], keys: { find: isKey, fixed: [3, 3, 1] }, access: 'RW RW',
  prepare: (capabilities) => capabilities && {
    run: () => NOT_IN_TRANSACTION,
    ask: (context, words) => (_own, done) => void migrate(context, words, capabilities).then(done),
  },
});
