import { WRITE_GAPS } from '../../../api/constants.ts';
import type { WriteGap } from '../../../api/node-status.ts';
import { countText, shortTime } from '../../inspect/view/time.ts';
import type { LiveMember } from '../views.ts';
import { Card, Empty, Loaded, Notes, Table, Time } from './parts.tsx';
import type { Column } from './parts.tsx';
import { REFRESH_MS, useQuery } from './use-query.ts';
import type { Place } from './use-query.ts';

const COLUMNS: readonly Column<WriteGap & { readonly member: string }>[] = [
  ['Started', ({ startedAtMs }) => <Time at={startedAtMs} />],
  ['Clients of', ({ member }) => member],
  ['Duration', ({ durationMs }) => shortTime(durationMs), 'number'],
  ['Failed writes', ({ failedWrites }) => countText(failedWrites), 'number'],
];

export function WriteGaps({ place }: { readonly place: Place }) {
  const query = useQuery('members', place, REFRESH_MS.fast);
  return (
    <Card title="Write gaps" hint={`Clients waited for ${WRITE_GAPS.durationMsMin} ms or more, and no write was acknowledged`}>
      <Loaded query={query}>{(members) => <Gaps members={members} nowMs={query.last?.atMs ?? 0} />}</Loaded>
    </Card>
  );
}

interface Props {
  readonly members: readonly LiveMember[];
  readonly nowMs: number;
}

function Gaps({ members, nowMs }: Props) {
  const gaps = members.flatMap(({ name, history }) => history?.gaps.map((gap) => ({ ...gap, member: name })) ?? []);
  const silent = members.filter(({ history }) => history === null);
  return (
    <>
      <Notes notes={silent.map(({ name, message }) => `The gaps of ${name} are unknown: ${message ?? 'not reported'}`)} />
      <Timeline members={members} nowMs={nowMs} />
      <Table rows={gaps.sort((left, right) => right.startedAtMs - left.startedAtMs)} columns={COLUMNS}>
        <Empty title="No write gaps reported" text={`Each member keeps its last ${WRITE_GAPS.keptMax} gaps until it restarts.`} />
      </Table>
    </>
  );
}

/** The time from which a member's list of gaps is complete. */
function knownSinceMs({ history }: LiveMember): number {
  if (history === null) return Infinity;
  return history.gaps.at(-WRITE_GAPS.keptMax)?.startedAtMs ?? history.sinceMs;
}

const LEGEND = { 'no gap': 'good', 'writes delayed': 'gap warning', 'writes failed': 'gap bad', unknown: 'plain' } as const;

function Timeline({ members, nowMs }: Props) {
  const fromMs = Math.min(nowMs - 10_000, ...members.map(knownSinceMs));
  const percent = (ms: number): string => `${Math.min(100, (100 * ms) / (nowMs - fromMs))}%`;
  return (
    <div class="timeline" aria-hidden="true">
      {members.map((member) => (
        <>
          <b>{member.name}</b>
          <div class="lane">
            <i class="good" style={{ left: percent(knownSinceMs(member) - fromMs), right: '0' }} />
            {member.history?.gaps.map(({ startedAtMs, durationMs, failedWrites }) => (
              <i
                class={failedWrites > 0 ? 'gap bad' : 'gap warning'}
                title={shortTime(durationMs)}
                style={{ left: percent(startedAtMs - fromMs), width: percent(durationMs) }}
              />
            ))}
          </div>
        </>
      ))}
      <div class="axis">
        <Time at={fromMs} />
        <Time at={nowMs} />
      </div>
      <div class="legend">
        {Object.entries(LEGEND).map(([text, kind]) => (
          <span>
            <i class={kind} /> {text}
          </span>
        ))}
      </div>
    </div>
  );
}
