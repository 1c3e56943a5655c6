/** MEMORY, except for MEMORY USAGE, which reads a key (src/redis/commands/memory.ts); and LATENCY. */
import { helpReply } from '../command-docs.ts';
import { OK, arrayReply, bulkReply, integerReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { ADMIN_FLAGS, HELP_FLAGS, container, information } from './local-command.ts';
import type { Container, Handler } from './local-command.ts';

/** The fields of Redis that exist here. */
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
  ];
  return { type: 'map', entries: fields.map(([name, value]) => [bulkReply(name), value] as const) };
};

const FULL_SHARE = 0.8;

const diagnose: Handler = ({ environment }): Reply => {
  const facts = environment.service.facts();
  const share = facts && facts.dataBytesMax > 0 ? facts.dataBytes / facts.dataBytesMax : 0;
  const text =
    share < FULL_SHARE
      ? 'No memory problems found on this member.'
      : `The data uses ${Math.round(share * 100)}% of the memory limit. At 100%, the cluster rejects writes that add data.`;
  return { type: 'verbatim', text };
};

const aboutMember = container(
  'memory',
  [],
  [
    ['doctor', 2, [], diagnose],
    ['help', 2, HELP_FLAGS, () => helpReply('memory')],
    ['malloc-stats', 2, [], () => bulkReply('Stats not supported for the current allocator')],
    ['purge', 2, [], () => OK],
    ['stats', 2, [], statistics],
  ],
);

export const memoryCommand: Container = {
  run: aboutMember.run,
  subcommands: [...aboutMember.subcommands, information('memory|usage', -3, ['readonly'], [], [2, 2, 1])],
};

/** Monitoring tools ask for the latency events of Redis, such as forks. There are none here. */
export const latencyCommand: Container = container(
  'latency',
  [],
  [
    ['doctor', 2, ADMIN_FLAGS, () => ({ type: 'verbatim', text: 'Use SLOWLOG, INFO commandstats and the metrics instead.' })],
    ['help', 2, HELP_FLAGS, () => helpReply('latency')],
    ['history', 3, ADMIN_FLAGS, () => arrayReply([])],
    ['latest', 2, ADMIN_FLAGS, () => arrayReply([])],
    ['reset', -2, ADMIN_FLAGS, () => integerReply(0)],
  ],
);
