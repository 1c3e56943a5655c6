/** Commands that change the state of the session. They are defined here, and src/interfaces/redis/sessions executes them. */
import { ALL_KEYS, describeCommand, helpSubcommand } from '../command-row.ts';
import type { CommandDescription, CommandRow, Group } from '../command-row.ts';
import { ADMIN_FLAGS, ALWAYS, BEFORE_AUTHENTICATION } from './local-command.ts';

export type Control =
  | 'subscription'
  | 'pubsub'
  | 'multi'
  | 'exec'
  | 'discard'
  | 'watch'
  | 'unwatch'
  | 'quit'
  | 'reset'
  | 'wait'
  | 'monitor';

export interface ControlCommand {
  readonly type: 'control';
  readonly control: Control;
  readonly information: CommandDescription;
}

function controls(group: Group, rows: readonly (CommandRow & { readonly control: Control })[]): readonly ControlCommand[] {
  return rows.map((row) => ({ type: 'control', control: row.control, information: describeCommand(group, row) }));
}

const IN_TRANSACTIONS = ['noscript', ...ALWAYS, 'allow_busy'];
const SUBSCRIPTION = ['pubsub', 'noscript', 'loading', 'stale'];
const PUBSUB_FLAGS = ['pubsub', 'loading', 'stale'];

// prettier-ignore
export const PUBSUB_SUBCOMMANDS: readonly CommandRow[] = [
  { name: 'channels', syntax: '[pattern:pattern]', since: '2.8.0', summary: 'Lists the channels that have subscribers',
    arity: -2, flags: PUBSUB_FLAGS },
  { ...helpSubcommand('PUBSUB', '6.2.0'), categories: [] },
  { name: 'numpat', since: '2.8.0', summary: 'Counts the subscribed patterns', arity: 2, flags: PUBSUB_FLAGS },
  { name: 'numsub', syntax: '[channel]...', since: '2.8.0', summary: 'Counts the subscribers of each channel',
    arity: -2, flags: PUBSUB_FLAGS },
  { name: 'shardchannels', syntax: '[pattern:pattern]', since: '7.0.0',
    summary: 'Lists the shard channels that have subscribers',
    arity: -2, flags: PUBSUB_FLAGS },
  { name: 'shardnumsub', syntax: '[shardchannel]...', since: '7.0.0', summary: 'Counts the subscribers of each shard channel',
    arity: -2, flags: PUBSUB_FLAGS },
];

// prettier-ignore
const channels = controls('pubsub', [
  { name: 'subscribe', syntax: 'channel...', since: '2.0.0', summary: 'Starts to receive the messages of channels',
    arity: -2, flags: SUBSCRIPTION, access: { channels: 'all' }, control: 'subscription' },
  { name: 'unsubscribe', syntax: '[channel]...', since: '2.0.0', summary: 'Stops receiving the messages of channels',
    arity: -1, flags: SUBSCRIPTION, control: 'subscription' },
  { name: 'psubscribe', syntax: '(pattern:pattern)...', since: '2.0.0',
    summary: 'Starts to receive the messages of all channels that match patterns',
    arity: -2, flags: SUBSCRIPTION, access: { channels: 'patterns' }, control: 'subscription' },
  { name: 'punsubscribe', syntax: '[pattern:pattern]...', since: '2.0.0', summary: 'Ends subscriptions to patterns',
    arity: -1, flags: SUBSCRIPTION, control: 'subscription' },
  { name: 'ssubscribe', syntax: 'shardchannel...', since: '7.0.0', summary: 'Starts to receive the messages of shard channels',
    arity: -2, flags: SUBSCRIPTION, keys: ALL_KEYS, access: { channels: 'all' }, control: 'subscription' },
  { name: 'sunsubscribe', syntax: '[shardchannel]...', since: '7.0.0',
    summary: 'Stops receiving the messages of shard channels',
    arity: -1, flags: SUBSCRIPTION, keys: ALL_KEYS, access: '', control: 'subscription' },
  { name: 'pubsub', since: '2.8.0', summary: 'Subcommands that describe subscriptions',
    arity: -2, subcommands: PUBSUB_SUBCOMMANDS, control: 'pubsub' },
]);

// prettier-ignore
const transactions = controls('transactions', [
  { name: 'multi', since: '1.2.0', summary: 'Begins a transaction: the next commands are queued',
    arity: 1, flags: IN_TRANSACTIONS, control: 'multi' },
  { name: 'exec', since: '1.2.0', summary: 'Runs the queued commands as one atomic step',
    arity: 1, flags: ['noscript', 'loading', 'stale', 'skip_slowlog'], control: 'exec' },
  { name: 'discard', since: '2.0.0', summary: 'Abandons a transaction', arity: 1, flags: IN_TRANSACTIONS, control: 'discard' },
  { name: 'watch', syntax: 'key...', since: '2.2.0', summary: 'Makes the next transaction fail if these keys change',
    arity: -2, flags: IN_TRANSACTIONS, keys: ALL_KEYS, access: '-', control: 'watch' },
  { name: 'unwatch', since: '2.2.0', summary: 'Undoes WATCH', arity: 1, flags: IN_TRANSACTIONS, control: 'unwatch' },
]);

// prettier-ignore
const others = controls('connection', [
  { name: 'reset', since: '6.2.0', summary: 'Returns the connection to the state of a new one',
    arity: 1, flags: BEFORE_AUTHENTICATION, control: 'reset' },
  { name: 'wait', syntax: 'numreplicas:int timeout:int', since: '3.0.0', group: 'generic',
    summary: 'Tells how many followers have the earlier writes',
    arity: 3, categories: ['connection'], control: 'wait' },
  { name: 'waitaof', syntax: 'numlocal:int numreplicas:int timeout:int', since: '7.2.0', group: 'generic',
    summary: 'Tells whether the earlier writes are on disk, and on how many followers',
    arity: 4, flags: ['noscript'], categories: ['connection'], control: 'wait' },
  { name: 'monitor', since: '1.0.0', group: 'server', summary: 'Streams the commands that the member receives',
    arity: 1, flags: ADMIN_FLAGS, access: { revealsData: true }, control: 'monitor' },
  { name: 'quit', since: '1.0.0', summary: 'Ends the connection', arity: -1, flags: BEFORE_AUTHENTICATION, control: 'quit' },
]);

export const controlCommands: readonly ControlCommand[] = [...channels, ...transactions, ...others];
