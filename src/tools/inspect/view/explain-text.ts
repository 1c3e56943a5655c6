/** `kubectl quorate explain`: what the operator will do next, why, and what it is waiting for. */
import type { Gate } from '../../../operator/plan/proposal.ts';
import type { Plan } from '../../../operator/plan/plan.ts';
import { isDisruptive } from '../../../operator/plan/step.ts';
import type { Step } from '../../../operator/plan/step.ts';
import type { BlockView } from './cluster-view.ts';
import type { Paint } from './paint.ts';
import { stepText } from '../../../operator/plan/step-text.ts';
import { since } from './time.ts';
import type { PlannedChanges } from '../planned-changes.ts';

export interface StepView {
  readonly type: string;
  readonly does: string;
  readonly because: string;
  readonly disruptive: boolean;
}

/** What `-o json` and `-o yaml` print: fields are added, never renamed. */
export interface ExplainView {
  readonly namespace: string;
  readonly name: string;
  /** `planned`: computed from the current state. `recorded`: taken from the status, because the user may not read everything. */
  readonly source: 'planned' | 'recorded';
  /** If false, nothing will be done until it is started. */
  readonly operatorRunning: boolean;
  readonly activity: { readonly reason: string; readonly message: string } | null;
  readonly steps: readonly StepView[];
  /** The deletions that follow when a restore in place or the removal of a shard gets that far. */
  readonly later: readonly StepView[];
  readonly blockedBy: readonly BlockedView[];
  /** What the user may not read, although the plan depends on it. */
  readonly unseen: readonly string[];
  readonly notes: readonly string[];
}

export interface BlockedView {
  readonly gate: string;
  readonly member: string | null;
  /** Null if the operator has not recorded it yet. */
  readonly since: string | null;
  readonly message: string;
  readonly unblock: string;
}

type Named = Pick<ExplainView, 'namespace' | 'name' | 'operatorRunning' | 'unseen' | 'notes'>;

export function plannedView(named: Named, plan: Plan, recorded: readonly BlockView[]): ExplainView {
  return {
    ...named,
    source: 'planned',
    activity: plan.activity,
    steps: plan.steps.map(stepView),
    later: [],
    blockedBy: plan.blockedBy.map((gate) => blockedBy(gate, recorded)),
  };
}

/** The operator executes these after the steps for the members. */
export function withChanges(view: ExplainView, { steps, later, notes, unseen }: PlannedChanges): ExplainView {
  return {
    ...view,
    steps: [...view.steps, ...steps.map(stepView)],
    later: later.map(stepView),
    notes: [...view.notes, ...notes],
    unseen: [...new Set([...view.unseen, ...unseen])],
  };
}

function stepView(step: Step): StepView {
  return { type: step.type, does: stepText(step), because: step.because, disruptive: isDisruptive(step) };
}

function blockedBy({ gate, member, message, unblock }: Gate, recorded: readonly BlockView[]): BlockedView {
  const known = recorded.find((block) => block.gate === gate && block.member === member);
  return { gate, member, since: known?.since ?? null, message, unblock };
}

export function explainText(view: ExplainView, paint: Paint, nowMs: number): string {
  const lines = [
    `${paint('strong', `${view.namespace}/${view.name}`)}  ${summary(view)}`,
    ...notesOf(view).map((note) => paint('warning', `note: ${note}`)),
    ...stepLines('Next steps, in this order; then the plan is recomputed:', view.steps, paint),
    ...stepLines('Later, these objects are deleted:', view.later, paint),
    ...heldBackLines(view.blockedBy, paint, nowMs),
    ...(view.unseen.length === 0 ? [] : ['', 'The plan may be incomplete:']),
    ...view.unseen.map((what) => paint('warning', `  - ${what}`)),
  ];
  return `${lines.join('\n')}\n`;
}

function notesOf({ operatorRunning, notes }: ExplainView): readonly string[] {
  return operatorRunning ? notes : ['no operator is running, so nothing will be done until you start it', ...notes];
}

/** The state of the plan in one sentence. */
export function summary({ activity, steps, later, blockedBy, source }: ExplainView): string {
  if (activity !== null) return `${activity.reason}: ${activity.message}`;
  if (blockedBy.length > 0) return 'Blocked: the operator is waiting for something; see below.';
  if (steps.length + later.length > 0) return 'Changes are pending.';
  return source === 'planned' ? 'Up to date: the cluster matches its spec.' : 'The operator reports no blocked steps.';
}

function stepLines(heading: string, steps: readonly StepView[], paint: Paint): readonly string[] {
  if (steps.length === 0) return [];
  const width = String(steps.length).length;
  return [
    '',
    heading,
    ...steps.flatMap(({ does, because, disruptive }, at) => [
      `  ${String(at + 1).padStart(width)}. ${paint('strong', does)}${disruptive ? `  ${paint('warning', '(disruptive: one at a time)')}` : ''}`,
      `  ${' '.repeat(width)}  because ${because}`,
    ]),
  ];
}

function heldBackLines(gates: readonly BlockedView[], paint: Paint, nowMs: number): readonly string[] {
  if (gates.length === 0) return [];
  return [
    '',
    'Blocked:',
    ...gates.flatMap(({ gate, member, since: from, message, unblock }) => [
      `  ${paint('warning', gate)}${member === null ? '' : ` on ${member}`}${from === null ? '' : `, for ${since(from, nowMs)}`}`,
      `    why      ${message}`,
      `    unblock  ${paint('strong', unblock)}`,
    ]),
  ];
}
