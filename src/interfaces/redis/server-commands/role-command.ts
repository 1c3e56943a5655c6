/**
 * ROLE, and the role in INFO and HELLO. Every member accepts writes, so it is a `master`. Only on the port that Sentinel announces for
 * replicas, it is a `slave`, because clients check that.
 */
import { arrayReply, bulkReply, integerReply } from '../../../base/reply.ts';
import type { NodeFacts } from '../../../member/calls/command-service.ts';
import { localCommand } from './local-command.ts';
import type { Handler, SessionEnvironment } from './local-command.ts';

export function replicationOffsetOf(facts: NodeFacts | null): number {
  return Math.max(facts?.commitIndex ?? 0, facts?.appliedIndex ?? 0);
}

/** The first fields of INFO replication. */
export function roleFields(
  { master }: SessionEnvironment,
  facts: NodeFacts | null,
): readonly (readonly [string, string | number])[] {
  if (!master) return [['role', 'master']];
  const { host, port } = master();
  return [
    ['role', 'slave'],
    ['master_host', host],
    ['master_port', port],
    ['master_link_status', facts?.leaderName ? 'up' : 'down'],
    ['master_sync_in_progress', 0],
    ['slave_repl_offset', facts?.appliedIndex ?? 0],
    ['slave_priority', 100],
    ['slave_read_only', 0],
  ];
}

const role: Handler = ({ environment: { service, master } }) => {
  const facts = service.facts();
  if (!master) return arrayReply([bulkReply('master'), integerReply(replicationOffsetOf(facts)), arrayReply([])]);
  const { host, port } = master();
  const state = facts?.leaderName ? 'connected' : 'connect';
  return arrayReply([
    bulkReply('slave'),
    bulkReply(host),
    integerReply(port),
    bulkReply(state),
    integerReply(facts?.appliedIndex ?? 0),
  ]);
};

// prettier-ignore
export const roleCommand = localCommand('server', {
  name: 'role', since: '2.8.12', summary: 'Tells whether this is a master, or the port for clients that read from replicas',
  arity: 1, flags: ['noscript', 'loading', 'stale', 'fast'], categories: ['admin', 'dangerous'], run: role,
});
