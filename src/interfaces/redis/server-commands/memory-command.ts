/** MEMORY, except for MEMORY USAGE, which reads a key (src/interfaces/redis/commands/memory.ts); and LATENCY. */
import { OK, arrayReply, bulkReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { ADMIN_FLAGS, container } from './local-command.ts';
import type { Handler } from './local-command.ts';
import { MEMORY } from '../commands/memory.ts';
import { MEMORY_PARTS } from '../../../base/memory/budget.ts';
import type { MemoryBudget } from '../../../base/memory/budget.ts';

/** The pool of the memory budget, and what it is used for, in bytes. */
export function budgetFields(memory: MemoryBudget): readonly (readonly [name: string, bytes: number])[] {
  const report = memory.report();
  return [['pool', report.poolBytes], ...MEMORY_PARTS.map((part) => [part, report[part]] as const), ['free', report.free]];
}

/** The fields of Redis that exist here, and ours. */
const statistics: Handler = ({ environment }): Reply => {
  const { heapUsed, external, rss } = process.memoryUsage();
  const total = heapUsed + external;
  const facts = environment.service.facts();
  const dataBytes = Math.min(total, facts?.dataBytes ?? 0);
  const peak = Math.max(total, process.resourceUsage().maxRSS * 1024);
  const keys = (facts?.databases ?? []).reduce((sum, database) => sum + database.keys, 0);
  const clients = environment.registry.all().reduce((sum, client) => sum + client.heldBytes() + client.unreadBytes(), 0);
  const double = (value: number): Reply => ({ type: 'double', value });
  const fields: readonly (readonly [string, Reply])[] = [
    ['peak.allocated', integerReply(peak)],
    ['total.allocated', integerReply(total)],
    ['clients.normal', integerReply(clients)],
    ['overhead.total', integerReply(total - dataBytes)],
    ['keys.count', integerReply(keys)],
    ['keys.bytes-per-key', integerReply(keys === 0 ? 0 : Math.round(dataBytes / keys))],
    ['dataset.bytes', integerReply(dataBytes)],
    ['dataset.percentage', double((dataBytes / total) * 100)],
    ['peak.percentage', double((total / peak) * 100)],
    ['fragmentation', double(rss / total)],
    ['fragmentation.bytes', integerReply(rss - total)],
    ...budgetFields(environment.registry.memory).map(([name, bytes]) => [`budget.${name}`, integerReply(bytes)] as const),
  ];
  return { type: 'map', entries: fields.map(([name, value]) => [bulkReply(name), value] as const) };
};

const FULL_SHARE = 0.8;

const diagnose: Handler = ({ environment }): Reply => {
  const facts = environment.service.facts();
  // A cache is meant to be full.
  const share = facts && facts.dataBytesMax > 0 ? (facts.dataBytes - facts.evictableBytes) / facts.dataBytesMax : 0;
  const text =
    share < FULL_SHARE
      ? 'No memory problems found on this member.'
      : `The data uses ${Math.round(share * 100)}% of the memory limit. At 100%, the cluster rejects writes that add data.`;
  return { type: 'verbatim', text };
};

// prettier-ignore
export const memoryCommand = container('server', { ...MEMORY, helpSince: '4.0.0' }, [
  { name: 'doctor', since: '4.0.0', summary: 'Gives advice on memory', arity: 2, run: diagnose },
  { name: 'malloc-stats', since: '4.0.0', summary: 'Reports on the allocator',
    arity: 2, run: () => bulkReply('Stats not supported for the current allocator') },
  { name: 'purge', since: '4.0.0', summary: 'Asks the member to release unused memory', arity: 2, run: () => OK },
  { name: 'stats', since: '4.0.0', summary: 'Lists figures about the memory in use', arity: 2, run: statistics },
]);

/** As in Redis, the name of a command with subcommands selects all of them. */
const histogram: Handler = ({ environment }, words) => {
  const wanted = new Set(words.slice(2).map((word) => word.toString('latin1', 0, 64).toLowerCase()));
  const isWanted = (name: string): boolean => wanted.size === 0 || wanted.has(name) || wanted.has(name.split('|')[0] ?? '');
  const chosen = [...environment.registry.commands.commands].filter(([name, { calls }]) => calls > 0 && isWanted(name));
  const entries = chosen.map(([name, { calls, latencies }]): [Reply, Reply] => {
    const buckets = [...latencies.cumulative()].map(([limit, count]) => [integerReply(limit), integerReply(count)] as const);
    const fields: [Reply, Reply][] = [
      [bulkReply('calls'), integerReply(calls)],
      [bulkReply('histogram_usec'), { type: 'map', entries: buckets }],
    ];
    return [bulkReply(name), { type: 'map', entries: fields }];
  });
  return { type: 'map', entries };
};

/** Monitoring tools ask for the latency events of Redis, such as forks. There are none here. */
// prettier-ignore
export const latencyCommand = container('server', {
  name: 'latency', since: '2.8.13', summary: 'Subcommands about latency', arity: -2, helpSince: '2.8.13',
}, [
  { name: 'doctor', since: '2.8.13', summary: 'Gives advice on latency',
    arity: 2, flags: ADMIN_FLAGS,
    run: () => ({ type: 'verbatim', text: 'Use SLOWLOG, INFO commandstats and the metrics instead.' }) },
  { name: 'histogram', syntax: '[command]...', since: '7.0.0', summary: 'Tells how the durations of commands are distributed',
    arity: -2, flags: ADMIN_FLAGS, run: histogram },
  { name: 'history', syntax: 'event', since: '2.8.13', summary: 'Lists the latency samples of one event',
    arity: 3, flags: ADMIN_FLAGS, run: () => arrayReply([]) },
  { name: 'latest', since: '2.8.13', summary: 'Lists the last latency sample of each event',
    arity: 2, flags: ADMIN_FLAGS, run: () => arrayReply([]) },
  { name: 'reset', syntax: '[event]...', since: '2.8.13', summary: 'Forgets latency samples',
    arity: -2, flags: ADMIN_FLAGS, run: () => integerReply(0) },
]);
