/** Lists the changes between two scenes, one line each. This is the output of `quorate-dev` without a terminal. */
import type { MemberRow } from '../../tools/inspect/view/members-table.ts';
import { summary } from '../../tools/inspect/view/explain-text.ts';
import type { Meaning, Paint } from '../../tools/inspect/view/paint.ts';
import { columns } from '../../tools/inspect/view/layout.ts';
import { countText, shortTime } from '../../tools/inspect/view/time.ts';
import { secondsText } from './sections.ts';
import type { Scene } from './scene.ts';

/** `-o json` prints these objects, one per line. Fields may be added, but never renamed. */
export interface SceneChange {
  /** Time since the start of the program. */
  readonly atMs: number;
  /** Stable, unlike the text, so tools and tests can match it. */
  readonly event: ChangeEvent;
  /** The subject of the change, such as `plan`, `writes` or the name of a member. */
  readonly about: string;
  readonly text: string;
  readonly meaning?: Meaning | undefined;
  /** The values in the text, for programs that need them. */
  readonly values?: Readonly<Record<string, string | number | null>> | undefined;
}

export type ChangeEvent =
  | 'blocked'
  | 'chaos-started'
  | 'cluster-changed'
  | 'cluster-deleted'
  | 'command-done'
  | 'command-output'
  | 'command-started'
  | 'event-recorded'
  | 'fault-ended'
  | 'fault-failed'
  | 'fault-injected'
  | 'member-changed'
  | 'member-removed'
  | 'node-changed'
  | 'note'
  | 'plan-changed'
  | 'ready'
  | 'session-failed'
  | 'start-step'
  | 'suggestion'
  | 'writes-lost'
  | 'writes-resumed'
  | 'writes-started';

type Said = Omit<SceneChange, 'atMs'>;

/** @param before the previous scene; null if `after` is the first one */
export function sceneChanges(before: Scene | null, after: Scene): readonly SceneChange[] {
  const said = [
    ...stepChanges(before, after),
    ...clusterSaid(before, after),
    ...membersSaid(before, after),
    ...nodesSaid(before, after),
    ...planSaid(before, after),
    ...eventsSaid(before, after),
    ...writesSaid(before, after),
    ...after.notes
      .filter((note) => before?.notes.includes(note) !== true)
      .map((text): Said => ({ event: 'note', about: 'note', text, meaning: 'warning' })),
  ];
  return said.map((one) => ({ atMs: Math.round(after.elapsedMs), ...one }));
}

function stepChanges(before: Scene | null, { steps }: Scene): readonly Said[] {
  return steps.flatMap((step): Said[] => {
    const old = before?.steps.find(({ name }) => name === step.name);
    if (step.state === 'waiting' || (old?.state === step.state && old.text === step.text)) return [];
    return [{ event: 'start-step', about: step.name, text: step.text, meaning: step.state === 'done' ? 'good' : undefined }];
  });
}

function clusterSaid(before: Scene | null, { cluster }: Scene): readonly Said[] {
  const old = before?.cluster ?? null;
  if (cluster === null)
    return old === null ? [] : [{ event: 'cluster-deleted', about: old.name, text: 'deleted', meaning: 'warning' }];
  const said: Said[] = [];
  if (old?.phase !== cluster.phase) {
    const facts = [
      cluster.ready === null ? '' : `${cluster.ready} members ready`,
      cluster.quorum === null ? '' : `quorum ${cluster.quorum}`,
    ].filter((fact) => fact !== '');
    const isGood = cluster.phase === 'Ready';
    said.push({
      event: 'cluster-changed',
      about: cluster.name,
      values: { phase: cluster.phase, ready: cluster.ready },
      text: [cluster.phase, ...(facts.length === 0 ? [] : [facts.join(', ')])].join(': '),
      meaning: isGood ? 'good' : cluster.phase === 'Unavailable' || cluster.phase === 'Degraded' ? 'bad' : undefined,
    });
  }
  return said;
}

function membersSaid(before: Scene | null, { members }: Scene): readonly Said[] {
  const old = new Map((before?.members ?? []).map((member) => [member.name, member]));
  const said = members.flatMap((member): Said[] => {
    const was = old.get(member.name);
    if (was !== undefined && was.role === member.role && was.ready === member.ready) return [];
    return [
      {
        event: 'member-changed',
        about: member.name,
        text: memberText(member),
        meaning: member.ready === true ? 'good' : 'warning',
      },
    ];
  });
  const gone = [...old.keys()].filter((name) => !members.some((member) => member.name === name));
  return [...said, ...gone.map((name): Said => ({ event: 'member-removed', about: name, text: 'removed', meaning: 'warning' }))];
}

function memberText({ role, ready, term, message }: MemberRow): string {
  const readiness = ready === null ? 'no response' : ready ? 'ready' : 'not ready';
  const who = role === 'Unknown' ? readiness : `${role}, ${readiness}`;
  const where = role === 'Leader' && term !== null ? ` (term ${term})` : '';
  return `${who}${where}${message === null ? '' : `: ${message}`}`;
}

function nodesSaid(before: Scene | null, { nodes }: Scene): readonly Said[] {
  return nodes.flatMap(({ name, ready }): Said[] => {
    const was = before?.nodes.find((node) => node.name === name);
    // Report only changes: the first scene already shows all nodes.
    if (was === undefined || was.ready === ready) return [];
    return [
      {
        event: 'node-changed',
        about: name,
        text: ready ? 'node is ready again' : 'node is not ready',
        meaning: ready ? 'good' : 'bad',
      },
    ];
  });
}

/** New steps beyond this number are counted instead of listed, unless there is only one. */
const STEPS_LISTED_MAX = 3;

function planSaid(before: Scene | null, { plan }: Scene): readonly Said[] {
  if (plan === null) return [];
  const old = before?.plan ?? null;
  const text = summary(plan);
  const known = new Set((old?.steps ?? []).map(({ does }) => does));
  const fresh = plan.steps.filter(({ does }) => !known.has(does)).map(({ does, because }) => `${does}, because ${because}`);
  const told = fresh.length > STEPS_LISTED_MAX + 1 ? fresh.slice(0, STEPS_LISTED_MAX) : fresh;
  const held = plan.blockedBy.filter((gate) => old?.blockedBy.some((other) => isSameGate(gate, other)) !== true);
  return [
    ...(old !== null && summary(old) === text ? [] : [text]),
    ...told,
    ...(told.length < fresh.length ? [`and ${fresh.length - told.length} more steps`] : []),
  ]
    .map((line): Said => ({ event: 'plan-changed', about: 'plan', text: line }))
    .concat(held.map((gate): Said => ({ event: 'blocked', about: 'blocked', text: gateText(gate), meaning: 'warning' })));
}

type HeldBack = NonNullable<Scene['plan']>['blockedBy'][number];

function isSameGate(left: HeldBack, right: HeldBack): boolean {
  return left.gate === right.gate && left.member === right.member;
}

function gateText({ gate, member, message }: HeldBack): string {
  return `${gate}${member === null ? '' : ` on ${member}`}: ${message}`;
}

function eventsSaid(before: Scene | null, { events }: Scene): readonly Said[] {
  const keyOf = ({ object, reason, note, count }: Scene['events'][number]): string => [object, reason, note, count].join(' ');
  const known = new Set((before?.events ?? []).map(keyOf));
  return events
    .filter((event) => event.object.startsWith('StorageCluster/') && !known.has(keyOf(event)))
    .map(({ reason, note, type }): Said => ({
      event: 'event-recorded',
      about: 'event',
      text: `${reason}: ${note}`,
      meaning: type === 'Warning' ? 'warning' : undefined,
    }));
}

function writesSaid(before: Scene | null, { writes }: Scene): readonly Said[] {
  if (writes === null) return [];
  const old = before?.writes ?? null;
  const said: Said[] = [];
  if ((old?.acknowledged ?? 0) === 0 && writes.acknowledged > 0) {
    said.push({ event: 'writes-started', about: 'writes', text: 'first write acknowledged', meaning: 'good' });
  }
  if (writes.lastGap !== null && writes.lastGap.endedAtMs !== old?.lastGap?.endedAtMs) {
    const counts = `${countText(writes.acknowledged)} acknowledged, ${countText(writes.lost)} lost`;
    said.push({
      event: 'writes-resumed',
      about: 'writes',
      text: `resumed after a gap of ${shortTime(writes.lastGap.ms)}; ${counts}`,
    });
  }
  if (writes.lost > (old?.lost ?? 0)) {
    said.push({
      event: 'writes-lost',
      about: 'writes',
      text: `${countText(writes.lost)} acknowledged writes were lost`,
      meaning: 'bad',
    });
  }
  return said;
}

/** Formats a line such as `   3.2 s  plan  …`, in columns of a fixed width. */
export function happeningLine({ atMs, about, text, meaning }: SceneChange, paint: Paint): string {
  const cells = [
    { text: secondsText(atMs).padStart(8), meaning: 'faint' as const },
    { text: about.padEnd(16) },
    { text, meaning },
  ];
  return columns([cells], paint).join('');
}
