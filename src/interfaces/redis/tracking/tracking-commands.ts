/** CLIENT TRACKING, CACHING, GETREDIR and TRACKINGINFO. The errors are worded as in Redis. */
import { arrayReply, bulkReply, errorReply, integerReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ChannelResult } from '../../../member/channels/channel-call.ts';
import { optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { NOT_OPEN } from '../../../member/calls/outcome-reply.ts';
import { CONNECTION_FLAGS, NOT_AN_INTEGER, parseInteger, SYNTAX_ERROR } from '../server-commands/local-command.ts';
import type { AskOthers, Handler, LocalContext } from '../server-commands/local-command.ts';
import type { ClientState } from '../sessions/client-state.ts';
import { Tracker } from './tracker.ts';
import type { TrackingOptions } from './tracker.ts';

/** For one connection. Every changed key is compared with each. */
const PREFIXES_MAX = 256;
const PREFIX_BYTES_MAX = 1024;

const NO_TARGET = errorReply('ERR The client ID you want redirect to does not exist');
const TOO_MANY_PREFIXES = errorReply(`ERR a connection can track at most ${PREFIXES_MAX} prefixes of ${PREFIX_BYTES_MAX} bytes`);
const switchError = (mode: string): Reply =>
  errorReply(
    `ERR You can't switch ${mode} before disabling tracking for this client, and then re-enabling it with a different mode.`,
  );

interface Given {
  readonly flags: ReadonlySet<string>;
  readonly prefixes: readonly string[];
  readonly redirect: number | null;
}

function parseOptions(words: readonly Buffer[]): Given | Reply {
  const given = { flags: new Set<string>(), prefixes: [] as string[], redirect: null as number | null };
  for (let at = 3; at < words.length; at += 1) {
    const option = optionAt(words, at);
    const value = option === 'PREFIX' || option === 'REDIRECT' ? words[++at] : undefined;
    if (['BCAST', 'OPTIN', 'OPTOUT', 'NOLOOP'].includes(option)) given.flags.add(option);
    else if (value === undefined) return SYNTAX_ERROR;
    else if (option === 'PREFIX') {
      if (value.length > PREFIX_BYTES_MAX || given.prefixes.push(value.toString('latin1')) > PREFIXES_MAX)
        return TOO_MANY_PREFIXES;
    } else if (given.redirect !== null) return errorReply('ERR A client can only redirect to a single other client');
    else if ((given.redirect = parseInteger(value)) === null) return NOT_AN_INTEGER;
  }
  return given;
}

function overlapError(added: readonly string[], existing: readonly string[]): Reply | null {
  for (const [at, prefix] of added.entries()) {
    const overlaps = (other: string): boolean => other.startsWith(prefix) || prefix.startsWith(other);
    const [old, provided] = [existing.find(overlaps), added.slice(at + 1).find(overlaps)];
    const other = old === undefined ? `another provided prefix '${provided}'` : `an existing prefix '${old}'`;
    if ((old ?? provided) !== undefined)
      return errorReply(`ERR Prefix '${prefix}' overlaps with ${other}. Prefixes for a single client must not overlap.`);
  }
  return null;
}

/** The options after CLIENT TRACKING ON, which may add prefixes to the current ones. */
function optionsAfter({ flags, prefixes, redirect }: Given, current: TrackingOptions | undefined): TrackingOptions | Reply {
  const [isBroadcast, optIn, optOut] = [flags.has('BCAST'), flags.has('OPTIN'), flags.has('OPTOUT')];
  if (!isBroadcast && prefixes.length > 0) return errorReply('ERR PREFIX option requires BCAST mode to be enabled');
  if (current && isBroadcast !== (current.mode === 'bcast')) return switchError('BCAST mode on/off');
  if (isBroadcast && (optIn || optOut)) return errorReply('ERR OPTIN and OPTOUT are not compatible with BCAST');
  if (optIn && optOut) return errorReply("ERR You can't specify both OPTIN mode and OPTOUT mode");
  if ((optIn && current?.mode === 'optout') || (optOut && current?.mode === 'optin')) return switchError('OPTIN/OPTOUT mode');
  const existing = current?.prefixes ?? [];
  const all = [...new Set([...existing, ...(isBroadcast && prefixes.length === 0 ? [''] : prefixes)])].sort();
  if (all.length > PREFIXES_MAX) return TOO_MANY_PREFIXES;
  const mode = isBroadcast ? 'bcast' : optIn ? 'optin' : optOut ? 'optout' : 'default';
  return overlapError(prefixes, existing) ?? { mode, prefixes: all, noLoop: flags.has('NOLOOP'), redirect };
}

/** @param isElsewhere another member has the target of the redirection */
function switchTracking(context: LocalContext, words: readonly Buffer[], isElsewhere = false): Reply {
  const { client, environment } = context;
  const { registry, service } = environment;
  const given = parseOptions(words);
  if ('type' in given) return given;
  if (given.redirect !== null && !isElsewhere && !registry.byId(given.redirect)) return NO_TARGET;
  if (optionAt(words, 2) === 'OFF') {
    client.tracker?.stop();
    return OK;
  }
  const options = optionAt(words, 2) === 'ON' ? optionsAfter(given, client.tracker?.options) : SYNTAX_ERROR;
  if ('type' in options) return options;
  // A transaction can finish after its connection has closed, and nobody would stop the tracker.
  if (!registry.byId(client.id)) return OK;
  const tracker = (client.tracker ??= new Tracker(context, registry.trackingWith(service.subscriptions), options));
  if (options.redirect !== tracker.options.redirect) registry.redirects.remove(tracker);
  [tracker.options, tracker.isBroken] = [options, false];
  tracker.prefixBytes = options.prefixes.reduce((sum, { length }) => sum + length, 0);
  if (isElsewhere && options.redirect !== null) registry.redirects.add(tracker, options.redirect, service);
  return OK;
}

/** CLIENT TRACKING replies once its target is found, and once the other shards send their changes. */
export function askForTracking(context: LocalContext, words: readonly Buffer[]): AskOthers {
  const { client, environment } = context;
  const { registry, service } = environment;
  const wasTracking = client.tracker !== null;
  const finish = (reply: Reply, done: (reply: Reply) => void): void => {
    const tracker = wasTracking ? null : client.tracker;
    if (tracker) tracker.isStarting = true;
    const started = (): void => {
      if (tracker) tracker.isStarting = false;
      done(reply);
    };
    if (!tracker?.usesAllShards || !service.reachShards?.(started)) started();
  };
  return (own, done) => {
    const given = parseOptions(words);
    if (own !== NO_TARGET || 'type' in given) {
      finish(own, done);
      return;
    }
    const found = ({ names }: ChannelResult): void =>
      finish(names.some(({ length }) => length > 0) ? switchTracking(context, words, true) : NO_TARGET, done);
    const search = ['client', 'list', 'id', String(given.redirect)].map((word) => Buffer.from(word));
    if (!service.callChannels({ type: 'clients', origin: registry.identity, words: search }, found)) done(NOT_OPEN);
  };
}

const caching: Handler = ({ client: { tracker } }, words) => {
  if (!tracker) {
    return errorReply(
      'ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or OPTOUT mode enabled',
    );
  }
  const choice = optionAt(words, 2);
  if (choice !== 'YES' && choice !== 'NO') return SYNTAX_ERROR;
  const mode = choice === 'YES' ? 'optin' : 'optout';
  if (tracker.options.mode !== mode)
    return errorReply(`ERR CLIENT CACHING ${choice} is only valid when tracking is enabled in ${mode.toUpperCase()} mode.`);
  tracker.isException = true;
  return OK;
};

/** -1 without tracking, 0 without a redirection. */
export function redirectOf({ tracker }: ClientState): number {
  return tracker ? (tracker.options.redirect ?? 0) : -1;
}

/** The flags of CLIENT LIST. */
export function trackingFlagsOf({ tracker }: ClientState): string {
  return tracker ? `t${tracker.isBroken ? 'R' : ''}${tracker.options.mode === 'bcast' ? 'B' : ''}` : '';
}

const describe: Handler = ({ client }) => {
  const { options, isException, isBroken } = client.tracker ?? {};
  const flags = [
    options ? 'on' : 'off',
    options?.mode !== 'default' && options?.mode,
    isException && (options?.mode === 'optin' ? 'caching-yes' : 'caching-no'),
    options?.noLoop && 'noloop',
    isBroken && 'broken_redirect',
  ].filter((flag) => typeof flag === 'string');
  return {
    type: 'map',
    entries: [
      [bulkReply('flags'), { type: 'set', items: flags.map(bulkReply) }],
      [bulkReply('redirect'), integerReply(redirectOf(client))],
      [bulkReply('prefixes'), arrayReply((options?.prefixes ?? []).map((prefix) => bulkReply(Buffer.from(prefix, 'latin1'))))],
    ],
  };
};

const tracking: Handler = (context, words) => switchTracking(context, words);
const redirection: Handler = ({ client }) => integerReply(redirectOf(client));

// prettier-ignore
export const TRACKING_SUBCOMMANDS = [
  { name: 'caching', syntax: '(YES | NO)', since: '6.0.0', summary: 'Decides whether the keys of the next command are tracked',
    arity: 3, flags: CONNECTION_FLAGS, run: caching },
  { name: 'getredir', since: '6.0.0', summary: 'Names the connection that gets the invalidations of this one',
    arity: 2, flags: CONNECTION_FLAGS, run: redirection },
  { name: 'tracking', syntax: '(ON | OFF) [REDIRECT:client-id:int] [PREFIX:prefix]+ [BCAST] [OPTIN] [OPTOUT] [NOLOOP]',
    since: '6.0.0', summary: 'Turns invalidations for a cache in the client on or off',
    arity: -3, flags: CONNECTION_FLAGS, run: tracking },
  { name: 'trackinginfo', since: '6.2.0', summary: 'Describes how this connection tracks keys',
    arity: 2, flags: CONNECTION_FLAGS, run: describe },
];
