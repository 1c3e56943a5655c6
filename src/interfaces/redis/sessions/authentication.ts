/**
 * AUTH and HELLO. The password of the user `default` is read on each attempt, so that it can be rotated without a restart
 * (rule S19). As in Redis, a connection stays authenticated when the password changes.
 */
import { DATABASES_MAX, DATABASES_MIN } from '../../../base/databases.ts';
import { DATABASE_OUT_OF_RANGE } from '../../../storage/keyspace/commands/errors.ts';
import type { Capabilities } from '../../../member/calls/command-service.ts';
import { timingSafeEqual } from 'node:crypto';
import { OK, errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, WRONG_PASSWORD } from '../server-commands/local-command.ts';
import type { Handler, LocalContext, Prepare } from '../server-commands/local-command.ts';
import { nameRefusal } from './client-state.ts';
import { ALL_PERMISSIONS, parseRules } from '../../../api/users/rules.ts';
import { DEFAULT_USER, passwordHash } from '../../../api/users/users-file.ts';
import { Permissions } from '../../../member/users/permissions.ts';
import { assert } from '../../../base/assert.ts';
import { shown } from '../../../member/users/user.ts';
import type { User } from '../../../member/users/user.ts';
import { logDenial } from './denials.ts';
import { COMPATIBLE_REDIS_VERSION } from '../version.ts';

const NOT_AUTHENTICATED = errorReply('NOAUTH Authentication required.');
const HELLO_NOT_AUTHENTICATED = errorReply(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO <proto> AUTH <user> <pass> option can be used ' +
    'to authenticate the client and select the RESP protocol version at the same time',
);
const NO_PASSWORD_CONFIGURED = errorReply(
  'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
);
const UNSUPPORTED_PROTOCOL = errorReply('NOPROTO unsupported protocol version');
const PROTOCOL_NOT_AN_INTEGER = errorReply('ERR Protocol version is not an integer or out of range');

export { NOT_AUTHENTICATED };

const allRules = parseRules(ALL_PERMISSIONS);
assert(allRules.ok, 'the rules of the default user are valid');
const defaultUser = { name: DEFAULT_USER, isEnabled: true, rules: allRules.value, permissions: new Permissions(allRules.value) };

type UserSources = Pick<LocalContext['environment'], 'registry' | 'passwords'>;

/** The default user always exists. The users file can give it further passwords. */
export function findUser({ environment }: { readonly environment: UserSources }, name: string): User | undefined {
  const declared = environment.registry.users.get(name);
  if (name !== DEFAULT_USER) return declared;
  const own = environment.passwords()?.map(passwordHash);
  return { ...defaultUser, passwordHashes: own ? [...new Set([...own, ...(declared?.passwordHashes ?? [])])] : null };
}

export function acceptsPassword({ isEnabled, passwordHashes }: User, password: Buffer): boolean {
  // Compare digests, so that the duration reveals neither the length nor the first wrong byte.
  const given = Buffer.from(passwordHash(password));
  return isEnabled && passwordHashes?.some((hash) => timingSafeEqual(given, Buffer.from(hash))) !== false;
}

/** If it fails, the connection keeps its user. */
function logIn(context: LocalContext, name: Buffer, password: Buffer): boolean {
  const user = findUser(context, name.toString());
  if (!user || !acceptsPassword(user, password)) {
    logDenial(context, { reason: 'auth', object: 'AUTH', username: shown(name) });
    return false;
  }
  becomeUser(context, user);
  return true;
}

export function logInByCertificate(context: LocalContext, name: string): void {
  const user = findUser(context, name);
  if (user?.isEnabled) becomeUser(context, user);
  else logDenial(context, { reason: 'tls-cert', object: 'AUTH', username: shown(Buffer.from(name)) });
}

function becomeUser({ client }: LocalContext, user: User): void {
  client.authenticated = true;
  client.user = user.name === DEFAULT_USER ? null : user;
}

export const authenticate: Handler = (context, words) => {
  const [, first, second] = words;
  if (first === undefined || words.length > 3) return SYNTAX_ERROR;
  if (second === undefined && context.environment.passwords() === null) return NO_PASSWORD_CONFIGURED;
  const user = second === undefined ? Buffer.from(DEFAULT_USER) : first;
  return logIn(context, user, second ?? first) ? OK : WRONG_PASSWORD;
};

/** HELLO [2|3 [AUTH user password] [SETNAME name]], in any case. */
export const hello: Handler = (context, words) => {
  const { client } = context;
  const protocol = words[1] === undefined ? client.protocol : parseProtocol(words[1]);
  if (protocol !== 2 && protocol !== 3) return protocol;
  for (let at = 2; at < words.length;) {
    const option = (words[at] ?? Buffer.alloc(0)).toString('latin1', 0, 16).toUpperCase();
    const [first, second] = [words[at + 1], words[at + 2]];
    if (option === 'AUTH' && first !== undefined && second !== undefined) {
      if (!logIn(context, first, second)) return WRONG_PASSWORD;
      at += 3;
    } else if (option === 'SETNAME' && first !== undefined) {
      const refusal = nameRefusal(first, 'Client names');
      if (refusal !== null) return refusal;
      client.name = first.toString('latin1');
      at += 2;
    } else return errorReply(`ERR Syntax error in HELLO option '${words[at]?.toString('utf8', 0, 128) ?? ''}'`);
  }
  if (!client.authenticated) return HELLO_NOT_AUTHENTICATED;
  client.protocol = protocol;
  const { service, master } = context.environment;
  return greeting(client.id, protocol, service.cluster ? 'cluster' : 'standalone', master ? 'replica' : 'master', service.zone());
};

export function parseProtocol(word: Buffer): 2 | 3 | Reply {
  const text = word.toString('latin1', 0, 32);
  if (!/^(0|-?[1-9][0-9]{0,18})$/.test(text)) return PROTOCOL_NOT_AN_INTEGER;
  if (text === '2') return 2;
  return text === '3' ? 3 : UNSUPPORTED_PROTOCOL;
}

/** The reply to HELLO. A sentinel has no role. */
export function greeting(
  clientId: number,
  protocol: 2 | 3,
  mode: string,
  role: string | null,
  zone: string | null = null,
): Reply {
  const bulk = (text: string): Reply => ({ type: 'bulk', bytes: Buffer.from(text) });
  return {
    type: 'map',
    entries: [
      [bulk('server'), bulk('redis')],
      [bulk('version'), bulk(COMPATIBLE_REDIS_VERSION)],
      [bulk('proto'), { type: 'integer', value: protocol }],
      [bulk('id'), { type: 'integer', value: clientId }],
      [bulk('mode'), bulk(mode)],
      ...(role === null ? [] : [[bulk('role'), bulk(role)] as const]),
      [bulk('modules'), { type: 'array', items: [] }],
      ...(zone === null ? [] : [[bulk('availability_zone'), bulk(zone)] as const]),
    ],
  };
}

/** Parses the argument of SELECT. Returns the database number, the error to reply, or null if that depends on data that isn't loaded yet. */
export function parseDatabase(word: Buffer | undefined, capabilities: Capabilities | null): number | Reply | null {
  const text = word?.toString('latin1', 0, 32) ?? '';
  if (!/^(0|-?[1-9][0-9]{0,9})$/.test(text)) return NOT_AN_INTEGER;
  const number = Number(text);
  if (number < 0 || number >= DATABASES_MAX) return DATABASE_OUT_OF_RANGE;
  if (!capabilities) return number < DATABASES_MIN ? number : null;
  return number < capabilities.databaseCount ? number : DATABASE_OUT_OF_RANGE;
}

/** The result is decided on arrival, because the commands that a transaction queues after SELECT depend on it. */
export const prepareSelect: Prepare = (capabilities, words) => {
  const database = parseDatabase(words[1], capabilities);
  if (typeof database !== 'number') return database && { run: () => database };
  const run: Handler = ({ client }) => {
    client.database = database;
    return OK;
  };
  return { run };
};
