/**
 * One connection to the port for Sentinel clients. It only tells addresses, so it needs no password and accepts any: an application keeps
 * the one that its sentinels had. Only SENTINEL FAILOVER needs valid credentials.
 */
import { ownCopy } from '../../../base/bytes.ts';
import { matchesGlob } from '../../../base/glob.ts';
import { arrayReply, bulkReply, errorReply, integerReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { unknownCommand } from '../../../storage/keyspace/commands/errors.ts';
import type { User } from '../../../member/users/user.ts';
import { DEFAULT_USER } from '../../../api/users/users-file.ts';
import type { RespVersion } from '../resp/encoder.ts';
import { SYNTAX_ERROR, unknownSubcommand, wrongArity } from '../server-commands/local-command.ts';
import { acceptsPassword, greeting, parseProtocol } from '../sessions/authentication.ts';
import { sentinelCommand, sentinelInfo, sentinelRole } from './sentinel-command.ts';
import type { SentinelContext } from './sentinel-command.ts';

/** For the channels and patterns of a connection. Clients use up to 6. */
const SUBSCRIPTIONS_MAX = 32;
/** For all arguments but passwords. */
const WORD_BYTES_MAX = 256;

/** Clients send these to every server when they connect. Nothing here depends on them. */
const CLIENT_SETTINGS = new Set(['setinfo', 'tracking', 'no-evict', 'no-touch', 'capa']);
const MAY_NOT_FAIL_OVER = errorReply(
  "NOPERM SENTINEL FAILOVER needs AUTH with the cluster's password, or as a user that may run FAILOVER",
);

export interface SentinelHost {
  context(): SentinelContext;
  readonly findUser: (name: string) => User | undefined;
  /** The common name in the client's certificate, if it has a valid one. */
  readonly certificateName?: string | null;
  clients(): number;
  /** The client expects messages about a master of this name. */
  noteMasterName(name: string): void;
  failOver(): Promise<Reply>;
}

export class SentinelSession {
  protocol: RespVersion = 2;
  hasQuit = false;
  readonly #id: number;
  readonly #host: SentinelHost;
  readonly #channels = new Set<string>();
  readonly #patterns = new Set<string>();
  #name = '';
  #credentials = { user: DEFAULT_USER, password: Buffer.alloc(0) };

  constructor(id: number, host: SentinelHost) {
    this.#id = id;
    this.#host = host;
  }

  get isSubscribed(): boolean {
    return this.#channels.size + this.#patterns.size > 0;
  }

  /** What the client gets of a message. */
  messagesFor(channel: string, texts: () => readonly string[]): readonly Reply[] {
    const matching = [...this.#patterns]
      .filter((pattern) => matchesGlob(pattern, channel))
      .map((pattern) => ['pmessage', pattern]);
    const starts = this.#channels.has(channel) ? [['message'], ...matching] : matching;
    return starts.flatMap((start) =>
      texts().map((text): Reply => ({ type: 'push', items: [...start, channel, text].map(bulkReply) })),
    );
  }

  /** Returns the replies; SUBSCRIBE has one for each channel. */
  execute(words: readonly Buffer[]): readonly Reply[] | Promise<Reply> {
    const [first = '', ...rest] = words.map((word) => word.toString('utf8', 0, WORD_BYTES_MAX));
    const name = first.toLowerCase();
    if (/^p?(un)?subscribe$/.test(name)) return this.#changeSubscriptions(name, rest);
    if (name !== 'sentinel') return [this.#run(name, rest, words)];
    const [subcommand = '', masterName] = rest;
    if (masterName !== undefined && rest.length === 2) this.#host.noteMasterName(masterName);
    if (subcommand.toLowerCase() !== 'failover') return [sentinelCommand(this.#host.context(), rest)];
    if (masterName === undefined) return [wrongArity('sentinel|failover')];
    return this.#mayFailOver() ? this.#host.failOver() : [MAY_NOT_FAIL_OVER];
  }

  #run(name: string, rest: readonly string[], words: readonly Buffer[]): Reply {
    switch (name) {
      case 'ping':
        if (this.protocol === 2 && this.isSubscribed) return arrayReply([bulkReply('pong'), bulkReply(words[1] ?? '')]);
        return words[1] ? bulkReply(words[1]) : { type: 'simple', text: 'PONG' };
      case 'auth':
        return this.#keepCredentials(words.slice(1));
      case 'hello':
        return this.#hello(rest, words);
      case 'client':
        return this.#client(rest);
      case 'role':
        return sentinelRole(this.#host.context());
      case 'info':
        return sentinelInfo(this.#host.context(), this.#host.clients(), rest);
      // Web pages can make browsers send HTTP to this port, which ends the connection, too.
      case 'quit':
      case 'post':
      case 'host:':
        this.hasQuit = true;
        return OK;
      default:
        return unknownCommand(words);
    }
  }

  #keepCredentials(given: readonly Buffer[]): Reply {
    const [first, second] = given;
    if (!first || given.length > 2) return SYNTAX_ERROR;
    this.#credentials = { user: second ? first.toString() : DEFAULT_USER, password: ownCopy(second ?? first) };
    return OK;
  }

  #mayFailOver(): boolean {
    const { findUser, certificateName } = this.#host;
    const named = findUser(this.#credentials.user);
    const users = [
      named && acceptsPassword(named, this.#credentials.password) && named,
      certificateName && findUser(certificateName),
    ];
    return users.some(
      (user) => user && user.isEnabled && user.permissions.denial('failover', null, [Buffer.from('failover')]) === null,
    );
  }

  #hello(rest: readonly string[], words: readonly Buffer[]): Reply {
    const protocol = words[1] ? parseProtocol(words[1]) : this.protocol;
    if (protocol !== 2 && protocol !== 3) return protocol;
    for (let at = 1; at < rest.length; at += 2) {
      const option = rest[at]?.toLowerCase();
      if (option === 'setname' && at + 1 < rest.length) this.#name = rest[at + 1] ?? '';
      else if (option === 'auth' && at + 2 < rest.length) this.#keepCredentials(words.slice(++at + 1, at + 3));
      else return SYNTAX_ERROR;
    }
    this.protocol = protocol;
    return greeting(this.#id, protocol, 'sentinel', null);
  }

  #client([given, value]: readonly string[]): Reply {
    if (given === undefined) return wrongArity('client');
    const subcommand = given.toLowerCase();
    if (subcommand === 'id') return integerReply(this.#id);
    if (subcommand === 'getname') return this.#name === '' ? NULL : bulkReply(this.#name);
    if (subcommand !== 'setname' && !CLIENT_SETTINGS.has(subcommand)) return unknownSubcommand('client', Buffer.from(given));
    if (value === undefined) return wrongArity(`client|${subcommand}`);
    if (subcommand === 'setname') this.#name = value;
    return OK;
  }

  #changeSubscriptions(command: string, names: readonly string[]): readonly Reply[] {
    const own = command.startsWith('p') ? this.#patterns : this.#channels;
    const count = (): number => this.#channels.size + this.#patterns.size;
    const confirm = (name: Reply): Reply => ({ type: 'push', items: [bulkReply(command), name, integerReply(count())] });
    const ends = command.includes('un');
    if (!ends && names.length === 0) return [wrongArity(command)];
    if (!ends && count() + names.length > SUBSCRIPTIONS_MAX)
      return [errorReply(`ERR a connection to a sentinel can have at most ${SUBSCRIPTIONS_MAX} subscriptions`)];
    const replies = (names.length > 0 ? names : [...own]).map((name) => {
      if (ends) own.delete(name);
      else own.add(name);
      return confirm(bulkReply(name));
    });
    return replies.length > 0 ? replies : [confirm(NULL)];
  }
}
