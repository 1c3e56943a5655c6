/**
 * Describes the content of the live view of `quorate-dev` at one moment, as plain values. Both outputs (the screen, and the
 * lines that describe changes) are computed from scenes alone.
 */
import type { ClusterView } from '../../tools/inspect/view/cluster-view.ts';
import type { EventRow } from '../../tools/inspect/view/events-table.ts';
import type { ExplainView } from '../../tools/inspect/view/explain-text.ts';
import type { MemberRow } from '../../tools/inspect/view/members-table.ts';

export interface StartStep {
  readonly name: string;
  /** The progress or the result of the step. */
  readonly text: string;
  readonly state: 'waiting' | 'running' | 'done';
  /** Time since the start of the program; null until the step starts. */
  readonly beganAtMs: number | null;
  /** Time since the start of the program; null until the step is done. */
  readonly endedAtMs: number | null;
}

/** A period without acknowledged writes. */
export interface Gap {
  readonly ms: number;
  readonly endedAtMs: number;
}

export interface WritesView {
  /** Number of acknowledged writes in each full second, newest last. */
  readonly perSecond: readonly number[];
  readonly acknowledged: number;
  /** Number of writes without a reply, which may or may not have been executed. */
  readonly unknown: number;
  /** Number of acknowledged writes that are missing. */
  readonly lost: number;
  /** Number of duplicate executions. */
  readonly duplicates: number;
  /** Time since the last acknowledgement; null before the first one. */
  readonly sinceLastMs: number | null;
  /** The latest gap of at least `GAP_MS`. */
  readonly lastGap: Gap | null;
  readonly longestGapMs: number;
}

/** Two acknowledgements that are at least this far apart have a gap between them. */
export const GAP_MS = 250;

export interface NodeView {
  readonly name: string;
  readonly ready: boolean;
}

/** A command that the user can try. */
export interface Suggestion {
  readonly command: string;
  readonly what: string;
}

export interface Scene {
  /** Time since the start of the program. */
  readonly elapsedMs: number;
  readonly wallMs: number;
  readonly version: string;
  readonly steps: readonly StartStep[];
  /** Null before the cluster is created and after it is deleted. */
  readonly cluster: ClusterView | null;
  readonly members: readonly MemberRow[];
  readonly nodes: readonly NodeView[];
  readonly plan: ExplainView | null;
  /** Newest last. */
  readonly events: readonly EventRow[];
  /** Null if the built-in writer is off. */
  readonly writes: WritesView | null;
  readonly suggestions: readonly Suggestion[];
  /** Opens the web console. Absent until it has started. */
  readonly consoleLink?: string | undefined;
  /** Key bindings, shown on the last line. */
  readonly keys: string;
  /** Warnings, such as a failed refresh. */
  readonly notes: readonly string[];
}
