/** Chooses the next fault of `quorate-dev chaos` at random. A majority always stays up, so that writes continue. */
import { assertNever } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import type { MemberRow } from '../../inspect/view/members-table.ts';

export const FAULT_KINDS = ['member', 'leader', 'node'] as const;
export type FaultKind = (typeof FAULT_KINDS)[number];

/** `name` is the name of a pod or node. */
export interface Fault {
  readonly kind: FaultKind;
  readonly name: string;
}

export interface ClusterState {
  readonly members: readonly Pick<MemberRow, 'name' | 'role' | 'ready'>[];
  /** The name of the node that runs each pod, by the name of the pod. */
  readonly nodeOf: ReadonlyMap<string, string>;
}

/**
 * Chooses a type of fault, and then a pod or node for it. Returns null if every possible fault would leave no majority. The
 * same seed and the same cluster state always give the same fault.
 */
export function nextFault(random: Random, kinds: readonly FaultKind[], field: ClusterState): Fault | null {
  const possible = kinds.map((kind) => ({ kind, names: namesOf(kind, field) })).filter(({ names }) => names.length > 0);
  const drawn = possible[random.below(Math.max(1, possible.length))];
  const name = drawn?.names[random.below(drawn.names.length)];
  return drawn === undefined || name === undefined ? null : { kind: drawn.kind, name };
}

function namesOf(kind: FaultKind, { members, nodeOf }: ClusterState): readonly string[] {
  const up = members.filter(({ ready }) => ready === true);
  const spare = up.length - (Math.floor(members.length / 2) + 1);
  if (spare <= 0) return [];
  switch (kind) {
    case 'member':
      return up.filter(({ role }) => role !== 'Leader').map(({ name }) => name);
    case 'leader':
      return up.filter(({ role }) => role === 'Leader').map(({ name }) => name);
    case 'node': {
      const nodes = up.map(({ name }) => nodeOf.get(name)).filter((node) => node !== undefined);
      return [...new Set(nodes)].filter((node) => nodes.filter((other) => other === node).length <= spare).sort();
    }
    default:
      return assertNever(kind);
  }
}
