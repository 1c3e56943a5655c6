/** CLIENT: lists, names and kills connections. */
import { DEFAULT_USER } from '../../../api/users/users-file.ts';
import { NULL, OK, bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { NO_RESULT } from '../../../member/channels/channel-call.ts';
import type { ChannelResult, ClientsCall } from '../../../member/channels/channel-call.ts';
import { nameRefusal } from '../sessions/client-state.ts';
import type { ClientRegistry, ClientState } from '../sessions/client-state.ts';
import { NOT_AN_INTEGER, ADMIN_FLAGS, CONNECTION_FLAGS, SYNTAX_ERROR, container, parseInteger } from './local-command.ts';
import type { Handler, Handlers } from './local-command.ts';
import { INVALIDATIONS_CALL } from '../tracking/redirects.ts';
import { askForTracking, redirectOf, TRACKING_SUBCOMMANDS, trackingFlagsOf } from '../tracking/tracking-commands.ts';
import { answerPause, askForPause, PAUSE_SUBCOMMANDS } from './pause-command.ts';

const NAME_BYTES_MAX = 64 * 1024;
/** What one member adds to CLIENT LIST on another: about 15,000 clients. The lists of a shard must fit into one frame. */
const LISTING_BYTES_MAX = 4 * 1024 * 1024;
const LISTING_TOO_LONG = errorReply(
  `ERR the list of another member exceeds ${LISTING_BYTES_MAX} bytes; select clients with a filter, or list those of one member inside MULTI`,
);
const NO_SUCH_CLIENT = errorReply('ERR No such client');
const clientTypes = new Set(['normal', 'master', 'replica', 'slave', 'pubsub']);

const setName: Handler = ({ client }, words) => {
  const name = words[2] ?? Buffer.alloc(0);
  if (name.length > NAME_BYTES_MAX) return errorReply(`ERR Client names cannot be longer than ${NAME_BYTES_MAX} bytes.`);
  const refusal = nameRefusal(name, 'Client names');
  if (refusal !== null) return refusal;
  client.name = name.toString('latin1');
  return OK;
};

/** CLIENT SETINFO is from Redis 7.2, and current client libraries send it first. It replies as 7.2 does. */
const setInformation: Handler = ({ client }, words) => {
  const [, , attribute, value] = words;
  const name = attribute?.toString('latin1', 0, 32) ?? '';
  const given = value ?? Buffer.alloc(0);
  const lowered = name.toLowerCase();
  if (lowered !== 'lib-name' && lowered !== 'lib-ver') return errorReply(`ERR Unrecognized option '${name}'`);
  if (given.length > NAME_BYTES_MAX) return errorReply(`ERR ${lowered} cannot be longer than ${NAME_BYTES_MAX} bytes.`);
  const refusal = nameRefusal(given, lowered);
  if (refusal !== null) return refusal;
  if (lowered === 'lib-name') client.libraryName = given.toString('latin1');
  else client.libraryVersion = given.toString('latin1');
  return OK;
};

function switchFlag(flag: 'noEvict' | 'noTouch'): Handler {
  return ({ client }, words) => {
    const choice = words[2]?.toString('latin1', 0, 8).toLowerCase();
    if (choice !== 'on' && choice !== 'off') return SYNTAX_ERROR;
    client[flag] = choice === 'on';
    return OK;
  };
}

const userNameOf = ({ authenticated, user }: ClientState): string | null => (authenticated ? (user?.name ?? DEFAULT_USER) : null);

export const isSubscribed = ({ subscriptions }: ClientState): boolean =>
  Object.values(subscriptions).some(({ size }) => size > 0);

/** Members connect to each other on another port, so no client has the type `master` or `replica`. */
const isOfType = (client: ClientState, type: string): boolean => type === (isSubscribed(client) ? 'pubsub' : 'normal');

/**
 * A subcommand that concerns the clients of all members, because the Service spreads an application's connections over them. Each member
 * runs it for its own clients. `caller` is null if the command came from another member.
 */
type MemberHandler = (registry: ClientRegistry, caller: ClientState | null, words: readonly Buffer[]) => Reply;

const list: MemberHandler = (registry, caller, words) => {
  const option = words[2]?.toString('latin1', 0, 16).toLowerCase();
  if (option === undefined) return linesReply(registry, caller, registry.all(), words);
  if (option === 'type' && words.length === 4) {
    const type = words[3]?.toString('utf8', 0, 128) ?? '';
    if (!clientTypes.has(type.toLowerCase())) return errorReply(`ERR Unknown client type '${type}'`);
    const listed = registry.all().filter((client) => isOfType(client, type.toLowerCase()));
    return linesReply(registry, caller, listed, words);
  }
  if (option !== 'id' || words.length < 4) return SYNTAX_ERROR;
  const clients = new Set<ClientState>();
  for (const word of words.slice(3)) {
    const id = parseInteger(word);
    if (id === null) return errorReply('ERR Invalid client ID');
    const client = registry.byId(id);
    if (client) clients.add(client);
  }
  return linesReply(registry, caller, [...clients], words);
};

/** @param words the running command, which Redis counts in the buffer of its client */
function linesReply(
  registry: ClientRegistry,
  caller: ClientState | null,
  listed: readonly ClientState[],
  words: readonly Buffer[],
): Reply {
  const lines = listed.map((each) => `${clientLine(registry, each, each === caller ? words : [])}\n`);
  return { type: 'verbatim', text: lines.join('') };
}

/** One line of CLIENT LIST: the fields of Redis 7.0 in its order, and the library fields of 7.2. */
export function clientLine(registry: ClientRegistry, client: ClientState, running: readonly Buffer[]): string {
  const nowMs = registry.nowMs();
  const seconds = (sinceMs: number): number => Math.floor((nowMs - sinceMs) / 1000);
  const flags = `${registry.monitors.has(client) ? 'O' : ''}${isSubscribed(client) ? 'P' : ''}${client.queuedCommands >= 0 ? 'x' : ''}${client.isBlocked ? 'b' : ''}${trackingFlagsOf(client)}${client.noEvict ? 'e' : ''}${client.noTouch ? 'T' : ''}`;
  const { channel, pattern, shard } = client.subscriptions;
  const argumentBytes = running.reduce((sum, word) => sum + word.length, 0);
  const queryBytes = client.heldBytes() + frameBytes(running);
  const unreadBytes = client.unreadBytes();
  return [
    `id=${client.id}`,
    `addr=${client.address}`,
    `laddr=${client.localAddress}`,
    'fd=-1',
    `name=${client.name}`,
    `age=${seconds(client.openedAtMs)}`,
    `idle=${seconds(client.lastCommandAtMs)}`,
    `flags=${flags === '' ? 'N' : flags}`,
    `db=${client.database} sub=${channel.size} psub=${pattern.size} ssub=${shard.size}`,
    `multi=${client.queuedCommands}`,
    `qbuf=${queryBytes}`,
    'qbuf-free=0',
    `argv-mem=${argumentBytes}`,
    `multi-mem=${client.queuedBytes}`,
    // There is no reply buffer of fixed size, so all unread replies count as `omem`.
    'rbs=0 rbp=0 obl=0 oll=0',
    `omem=${unreadBytes}`,
    `tot-mem=${queryBytes + argumentBytes + client.queuedBytes + unreadBytes}`,
    `events=${unreadBytes > 0 ? 'rw' : 'r'}`,
    `cmd=${client.lastCommand}`,
    `user=${userNameOf(client) ?? '(none)'}`,
    `redir=${redirectOf(client)}`,
    `resp=${client.protocol}`,
    `lib-name=${client.libraryName}`,
    `lib-ver=${client.libraryVersion}`,
  ].join(' ');
}

/** The size of a command on the wire, as an array of bulk strings. */
function frameBytes(words: readonly Buffer[]): number {
  if (words.length === 0) return 0;
  const framed = (length: number): number => `$${length}\r\n`.length + length + 2;
  return words.reduce((sum, word) => sum + framed(word.length), `*${words.length}\r\n`.length);
}

type Condition = (client: ClientState) => boolean;

/** Converts an option of CLIENT KILL to a condition, or returns an error. */
function killCondition(registry: ClientRegistry, caller: ClientState | null, option: string, word: Buffer): Condition | Reply {
  const value = word.toString('utf8', 0, 128);
  switch (option) {
    case 'id': {
      const id = parseInteger(word);
      return id !== null && id > 0 ? (each) => each.id === id : errorReply('ERR client-id should be greater than 0');
    }
    case 'type':
      if (!clientTypes.has(value.toLowerCase())) return errorReply(`ERR Unknown client type '${value}'`);
      return (each) => isOfType(each, value.toLowerCase());
    case 'addr':
      return (each) => each.address === value;
    case 'laddr':
      return (each) => each.localAddress === value;
    case 'user':
      if (value !== DEFAULT_USER && !registry.users.has(value)) return errorReply(`ERR No such user '${value}'`);
      return (each) => userNameOf(each) === value;
    case 'maxage': {
      const seconds = parseInteger(word);
      if (seconds === null) return errorReply('ERR maxage is not an integer or out of range');
      if (seconds <= 0) return errorReply('ERR maxage should be greater than 0');
      return ({ openedAtMs }) => registry.nowMs() - openedAtMs >= seconds * 1000;
    }
    case 'skipme':
      if (value.toLowerCase() === 'yes') return (each) => each !== caller;
      return value.toLowerCase() === 'no' ? () => true : SYNTAX_ERROR;
    default:
      return SYNTAX_ERROR;
  }
}

/** CLIENT KILL with an address, or with options that a client must all match. */
const kill: MemberHandler = (registry, caller, words) => {
  const killAll = (conditions: readonly Condition[]): number => {
    const chosen = registry.all().filter((each) => conditions.every((matches) => matches(each)));
    for (const each of chosen) each.kill(caller);
    return chosen.length;
  };
  const [, , first] = words;
  if (first !== undefined && words.length === 3) {
    const address = first.toString('latin1', 0, 128);
    return killAll([(each) => each.address === address]) > 0 ? OK : NO_SUCH_CLIENT;
  }
  // As in Redis, a repeated option replaces the earlier one. So a long command can't multiply the work for each client.
  const conditions = new Map<string, Condition>([['skipme', (each) => each !== caller]]);
  for (let at = 2; at < words.length; at += 2) {
    const [option, value] = [words[at]?.toString('latin1', 0, 16).toLowerCase() ?? '', words[at + 1]];
    const condition = value === undefined ? SYNTAX_ERROR : killCondition(registry, caller, option, value);
    if (typeof condition !== 'function') return condition;
    conditions.set(option, condition);
  }
  return integerReply(killAll([...conditions.values()]));
};

/** The session reads this setting before it replies to this command. */
const reply: Handler = ({ client }, words) => {
  const choice = words[2]?.toString('latin1', 0, 8).toLowerCase();
  if (choice === 'on' || choice === 'off') client.replies = choice;
  else if (choice !== 'skip') return SYNTAX_ERROR;
  else if (client.replies === 'on') client.replies = 'skip';
  return OK;
};

const unblock: MemberHandler = (registry, _caller, words) => {
  const id = words[2] === undefined ? null : parseInteger(words[2]);
  if (id === null) return NOT_AN_INTEGER;
  const how = words[3]?.toString('latin1', 0, 8).toLowerCase() ?? 'timeout';
  if (words.length > 4 || (how !== 'timeout' && how !== 'error'))
    return errorReply('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  const end = registry.byId(id)?.unblock;
  end?.(how);
  return integerReply(end ? 1 : 0);
};

const memberHandlers: ReadonlyMap<string, MemberHandler> = new Map(Object.entries({ kill, list, unblock }));

function subcommandOf(words: readonly Buffer[]): string {
  return words[1]?.toString('latin1', 0, 16).toLowerCase() ?? '';
}

function forOwnClients(handler: MemberHandler): Handler {
  return ({ client, environment }, words) => handler(environment.registry, client, words);
}

/** Adds what the other members have listed, killed or unblocked. */
const askOtherMembers: NonNullable<Handlers['ask']> = (context, words) => {
  const { client, environment } = context;
  const { registry, service } = environment;
  const name = subcommandOf(words);
  if (name === 'tracking' && words.length > 2) return askForTracking(context, words);
  if (name === 'pause' || name === 'unpause') return askForPause(context, words);
  const handler = memberHandlers.get(name);
  if (!handler) return null;
  const send = (done: (result: ChannelResult) => void): void => {
    if (!service.callChannels({ type: 'clients', origin: registry.identity, words }, done)) done(NO_RESULT);
  };
  return (own, done) => {
    if (own.type === 'verbatim') {
      const key = `${service.cluster !== null} ${words.slice(2).join(' ')}`;
      const isGone = (): boolean => !registry.byId(client.id);
      const finish = ({ counts: [tooLong = 0], names }: ChannelResult): void =>
        done(tooLong > 0 ? LISTING_TOO_LONG : { type: 'verbatim', text: own.text + names.join('') });
      registry.listings.call(key, send, finish, isGone);
    } else if (own.type === 'error' && own !== NO_SUCH_CLIENT) done(own);
    else
      send(({ counts: [others = 0], isPartial }) => {
        const count = countOf(own) + others;
        const isFound = count > 0 && namesOneClient(words);
        // After a password has leaked, a count would suggest that the intruder is gone.
        if (handler === kill && isPartial && !isFound) done(partlyKilled(count));
        else if (own.type === 'integer') done(integerReply(count));
        else done(count > 0 ? OK : own);
      });
  };
};

/** The number of clients that were killed or unblocked. */
function countOf(result: Reply): number {
  return result.type === 'integer' ? Number(result.value) : Number(result.type === 'simple');
}

function namesOneClient(words: readonly Buffer[]): boolean {
  return words.length === 3 || words.some((word, at) => at % 2 === 0 && /^(id|addr)$/i.test(word.toString('latin1', 0, 8)));
}

function partlyKilled(count: number): Reply {
  return errorReply(`ERR a member didn't answer, so its clients may still be connected (closed on the others: ${count})`);
}

/** Runs the command of another member's client. The caller's member also gets the call, but has run the command already. */
export function answerOtherMember(registry: ClientRegistry, { origin, words }: ClientsCall): ChannelResult {
  const name = subcommandOf(words);
  if (name === INVALIDATIONS_CALL && words[2]) return registry.redirects.receive(origin, words[2]);
  const writers = answerPause(registry, name, words);
  if (writers) return writers;
  const result = origin === registry.identity ? undefined : memberHandlers.get(name)?.(registry, null, words);
  if (result?.type !== 'verbatim') return { counts: [result ? countOf(result) : 0], names: [] };
  // For a list, the count is that of the members whose list is too long.
  const isTooLong = Buffer.byteLength(result.text) > LISTING_BYTES_MAX;
  return { counts: [Number(isTooLong)], names: isTooLong ? [] : [Buffer.from(result.text)] };
}

// prettier-ignore
export const clientCommand = container('connection', {
  name: 'client', since: '2.4.0', summary: 'Subcommands for connections', arity: -2, helpSince: '5.0.0', ask: askOtherMembers,
}, [
  ...TRACKING_SUBCOMMANDS,
  ...PAUSE_SUBCOMMANDS,
  { name: 'capa', syntax: 'capability...', since: '8.0.0',
    summary: 'Announces what the client supports; no member redirects a plain client, so it has no effect',
    arity: -3, flags: CONNECTION_FLAGS, run: () => OK },
  { name: 'getname', since: '2.6.9', summary: 'Reads the name of this connection',
    arity: 2, flags: CONNECTION_FLAGS, run: ({ client }) => (client.name === '' ? NULL : bulkReply(client.name)) },
  { name: 'id', since: '5.0.0', summary: 'Tells the number of this connection',
    arity: 2, flags: CONNECTION_FLAGS, run: ({ client }) => integerReply(client.id) },
  { name: 'info', since: '6.2.0', summary: 'Describes this connection',
    arity: 2, flags: CONNECTION_FLAGS,
    run: ({ client, environment }, words) => linesReply(environment.registry, client, [client], words) },
  { name: 'kill',
    syntax: '(ip-port | ([ID:client-id:int] | [TYPE:(NORMAL | MASTER | SLAVE | REPLICA | PUBSUB)] | [USER:username] | [ADDR:ip-port] | [LADDR:ip-port] | [SKIPME:yes-no])...)',
    since: '2.4.0', summary: 'Closes the connections that match',
    arity: -3, flags: ADMIN_FLAGS, run: forOwnClients(kill) },
  { name: 'list', syntax: '[TYPE:(NORMAL | MASTER | REPLICA | PUBSUB)] [ID:(client-id:int...)]', since: '2.4.0',
    summary: 'Describes the connections of all members',
    arity: -2, flags: ADMIN_FLAGS, run: forOwnClients(list) },
  { name: 'no-evict', syntax: '(ON | OFF)', since: '7.0.0', summary: 'Marks this connection as one that must not be evicted',
    arity: 3, flags: ADMIN_FLAGS, run: switchFlag('noEvict') },
  { name: 'no-touch', syntax: '(ON | OFF)', since: '7.2.0',
    summary: 'Marks this connection as one whose commands do not count as use of a key',
    arity: 3, flags: CONNECTION_FLAGS, run: switchFlag('noTouch') },
  { name: 'reply', syntax: '(ON | OFF | SKIP)', since: '3.2.0', summary: 'Turns the replies of this connection on or off',
    arity: 3, flags: CONNECTION_FLAGS, run: reply },
  { name: 'setinfo', syntax: '(LIB-NAME:name | LIB-VER:version)', since: '7.2.0',
    summary: 'Records which client library this connection uses',
    arity: 4, flags: CONNECTION_FLAGS, run: setInformation },
  { name: 'setname', syntax: 'connection-name', since: '2.6.9', summary: 'Names this connection',
    arity: 3, flags: CONNECTION_FLAGS, run: setName },
  { name: 'unblock', syntax: 'client-id:int [TIMEOUT | ERROR]', since: '5.0.0',
    summary: 'Ends the wait of a blocked connection',
    arity: -3, flags: ADMIN_FLAGS, run: forOwnClients(unblock) },
]);
