/** REPLCONF, PSYNC and SYNC, with which a Redis or Valkey server becomes a replica of this member. */
import { errorReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { argumentAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import type { Dialect } from '../rdb/write-value.ts';
import { NOT_READY } from '../replication/replicas.ts';
import type { ClientState } from '../sessions/client-state.ts';
import { ADMIN_FLAGS, localCommand, NOT_AN_INTEGER, parseInteger, SYNTAX_ERROR } from './local-command.ts';
import type { Handler, Handlers, LocalContext } from './local-command.ts';
import { LATE_SIGNATURE } from '../replication/export-copy.ts';
import { READS_JSON } from '../replication/json-commands.ts';

/** For commands that wait for other servers or for the disk. */
export const NOT_IN_TRANSACTION = errorReply('ERR Command not allowed inside a transaction');

/** The first Valkey with deadlines for hash fields. */
const VALKEY_WITH_FIELD_DEADLINES = 9;
const SHOWN_BYTES_MAX = 128;

/** What a client has said with REPLCONF. */
class ReplicaOptions {
  port: number | null = null;
  knowsEndMark = false;
  isCopyOnly = false;
  hasKeys = true;
  hasFunctions = true;
  omitsJson = false;
  hasLateSignature = false;
  readsJson = false;
  /** Only Valkey tells its version. */
  dialect: Dialect = 'redis';
}

const optionsByClient = new WeakMap<ClientState, ReplicaOptions>();

export function dialectOfValkey(version: string): Dialect {
  return Number.parseInt(version) >= VALKEY_WITH_FIELD_DEADLINES ? 'valkey' : 'common';
}

/** Returns an error, or null. */
function setOption(options: ReplicaOptions, name: string, word: Buffer): Reply | null {
  const [text, number] = [word.toString('latin1', 0, SHOWN_BYTES_MAX).toLowerCase(), parseInteger(word)];
  switch (name.toLowerCase()) {
    case 'listening-port':
      options.port = number;
      return number === null ? NOT_AN_INTEGER : null;
    case 'capa':
      options.knowsEndMark ||= text === 'eof';
      options.hasLateSignature ||= text === LATE_SIGNATURE;
      options.readsJson ||= text === READS_JSON;
      return null;
    case 'version':
      options.dialect = dialectOfValkey(text);
      return null;
    case 'rdb-only':
      options.isCopyOnly = number === 1;
      options.omitsJson = false;
      return number === 0 || number === 1 ? null : NOT_AN_INTEGER;
    case 'rdb-filter-only':
      if (text !== '' && text !== 'functions') return errorReply('ERR Unsupported rdb-filter-only option');
      [options.hasKeys, options.hasFunctions] = [false, text === 'functions'];
      return null;
    // Quorate's own, for `quorate export`.
    case 'rdb-only-without-json':
      options.isCopyOnly = options.omitsJson = number === 1;
      return number === 0 || number === 1 ? null : NOT_AN_INTEGER;
    case 'ip-address':
    case 'ack':
    case 'getack':
      return null;
    default:
      return errorReply(`ERR Unrecognized REPLCONF option: ${name.replaceAll(/[\r\n]/g, ' ')}`);
  }
}

const replconf: Handler = ({ client }, words) => {
  if (words.length % 2 === 0) return SYNTAX_ERROR;
  const options = optionsByClient.get(client) ?? new ReplicaOptions();
  optionsByClient.set(client, options);
  for (let at = 1; at < words.length; at += 2) {
    const refusal = setOption(options, textOf(argumentAt(words, at).subarray(0, SHOWN_BYTES_MAX)), argumentAt(words, at + 1));
    if (refusal) return refusal;
  }
  return OK;
};

/** Resolves with null once the connection belongs to a replica. */
async function serveReplica({ client, environment }: LocalContext, words: readonly Buffer[]): Promise<Reply | null> {
  const { copies, takeOver, service } = environment;
  const name = optionAt(words, 0).toLowerCase();
  const nextOffset = name === 'psync' ? parseInteger(argumentAt(words, 2)) : 0;
  if (nextOffset === null) return NOT_AN_INTEGER;
  if (optionAt(words, 3) === 'FAILOVER') return errorReply('ERR PSYNC FAILOVER cannot be sent to a master.');
  if (!copies || !takeOver || (await copies.catchUp())) return NOT_READY;
  const { port, knowsEndMark, isCopyOnly, readsJson, ...content } = optionsByClient.get(client) ?? new ReplicaOptions();
  return copies.replicas.serve({
    address: port === null ? client.address : client.address.replace(/\d+$/, String(port)),
    ...{ content, knowsEndMark, isCopyOnly, readsJson, takeOver },
    isClusterClient: service.cluster !== null,
    resume: name === 'psync' ? { id: argumentAt(words, 1).toString('latin1', 0, SHOWN_BYTES_MAX), offset: nextOffset - 1 } : null,
    isAllowed: () => !client.user?.permissions.denial(name, null, words),
  });
}

const ask: NonNullable<Handlers['ask']> = (context, words) => (_own, done) => {
  void serveReplica(context, words).then((refusal) => refusal && done(refusal));
};

const FLAGS = ['admin', 'noscript', 'no_async_loading', 'no_multi'];

// prettier-ignore
export const syncCommands = [
  { name: 'replconf', syntax: '[option value]...', since: '3.0.0', summary: 'Describes a replica before it sends PSYNC',
    arity: -1, flags: [...ADMIN_FLAGS, 'allow_busy'], run: replconf },
  { name: 'psync', syntax: 'replicationid offset:int', since: '2.8.0',
    summary: 'Sends a replica a copy of the data, or what it has missed, and then all committed writes',
    arity: -3, flags: FLAGS, run: () => NOT_IN_TRANSACTION, ask },
  { name: 'sync', since: '1.0.0', summary: 'Sends a copy of the data as an RDB file, and then all committed writes',
    arity: 1, flags: FLAGS, run: () => NOT_IN_TRANSACTION, ask },
].map((row) => localCommand('server', row));
