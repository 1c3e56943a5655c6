/** `kubectl quorate shards`: the slots and the load of each shard, as its leader reports them. */
import type { ConfirmedLeader } from '../../../operator/plan/observation.ts';
import { countSlots, joinRanges, slotsText } from '../../../base/slots.ts';
import { bytesText } from './bytes.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Cell } from './layout.ts';
import type { Paint } from './paint.ts';
import { table } from './layout.ts';

/** What `-o json` and `-o yaml` print: fields are added, never renamed; null is unknown. */
export interface ShardRow {
  readonly shard: number;
  readonly leader: string | null;
  readonly slots: number | null;
  /** Such as `0-99,512`. */
  readonly ranges: string | null;
  readonly keys: number | null;
  readonly dataBytes: number | null;
  readonly writesPerSecond: number | null;
  /** The slots that it is giving to another shard. */
  readonly move: {
    readonly target: number;
    readonly slots: number;
    readonly phase: string;
    readonly problem: string | null;
  } | null;
}

export interface ShardsView {
  readonly namespace: string;
  readonly name: string;
  readonly shards: readonly ShardRow[];
  /** What the operator is doing with the shards; null if nothing. */
  readonly progress: string | null;
  readonly warnings: readonly string[];
}

const GATES_OF_SHARDS: ReadonlySet<string> = new Set(['SlotOwner', 'SlotMove', 'ShardRoom', 'ShardObjects', 'ShardRestore']);

export function shardRow(shard: number, leader: ConfirmedLeader | null): ShardRow {
  const report = leader?.status.shard ?? null;
  const outgoing = report?.outgoing ?? null;
  return {
    shard,
    leader: leader?.member.name ?? null,
    slots: report && countSlots(report.owned),
    ranges: report && slotsText(joinRanges(report.owned)),
    keys: leader?.status.keys ?? null,
    dataBytes: leader?.status.dataBytes ?? null,
    writesPerSecond: report && Math.round(report.load.reduce((sum, { writesPerSecond }) => sum + writesPerSecond, 0)),
    move: outgoing && { ...outgoing, slots: countSlots(outgoing.slots) },
  };
}

export function shardsView(cluster: ClusterView, shards: readonly ShardRow[]): ShardsView {
  const { namespace, name, conditions, blockedBy, notes, crossSlotWarning } = cluster;
  const gates = blockedBy.filter(({ gate }) => GATES_OF_SHARDS.has(gate)).map(({ message, unblock }) => `${message} ${unblock}`);
  return {
    namespace,
    name,
    shards,
    progress: conditions.find(({ reason }) => reason === 'Resharding')?.message ?? null,
    warnings: [...notes, ...gates, ...(crossSlotWarning === undefined ? [] : [crossSlotWarning])],
  };
}

const header = ['SHARD', 'LEADER', 'SLOTS', 'KEYS', 'DATA', 'WRITES/S'];

export function shardsTable({ shards, progress, warnings }: ShardsView, paint: Paint): string {
  const rows = shards.map((row): readonly Cell[] => [
    { text: String(row.shard) },
    row.leader === null ? { text: 'none', meaning: 'bad' } : { text: row.leader },
    { text: String(row.slots ?? '?') },
    { text: String(row.keys ?? '?') },
    { text: row.dataBytes === null ? '?' : bytesText(row.dataBytes) },
    { text: String(row.writesPerSecond ?? '?') },
    { text: moveText(row), meaning: 'warning' },
  ]);
  const lines = [
    ...table(header, rows, paint),
    ...(progress === null ? [] : [`in progress: ${progress}`]),
    ...warnings.map((warning) => paint('warning', `warning: ${warning}`)),
  ];
  return `${lines.join('\n')}\n`;
}

function moveText({ move }: ShardRow): string {
  if (move === null) return '';
  return `moving ${move.slots} slots to shard ${move.target} (${move.phase}${move.problem === null ? '' : `: ${move.problem}`})`;
}
