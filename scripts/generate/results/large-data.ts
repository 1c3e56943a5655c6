/** The figures for data that is many times the memory: copies on local processes, and the etcd API. */
import { table } from '../../../test/support/report.ts';
import type { Published } from './published.ts';
import { numberIn } from './report.ts';
import type { Report } from './report.ts';

const GAP = 'longest gap in writes, ms';

function sizeOf(report: Report): string {
  return report.match(/^(\d+ MiB) in \d+ sessions/m)[0] ?? '';
}

/** The larger run leaves out some steps. */
function figuresOfStep(report: Report, step: string): readonly string[] {
  const cells = report.rows('step').find((each) => each('step') === step);
  return cells ? [`${cells('seconds')} s`, cells(GAP) && `${cells(GAP)} ms`, cells('peak memory, MiB')] : ['', '', ''];
}

function copies(small: Report, large: Report): string {
  const rows = small
    .rows('step')
    .map((cells) => [
      cells('step').replace(/^./, (first) => first.toUpperCase()),
      ...[small, large].flatMap((report) => figuresOfStep(report, cells('step'))),
    ]);
  const head = [small, large].flatMap((report) => [sizeOf(report), 'Longest gap', 'Peak memory, MiB']);
  return `${table(['Step', ...head], rows)}\n\n${large.match(/^(Each member has a cache .*)/m)[0]}`;
}

export function copiesSummary(report: Report): string {
  const [update, member, restore] = ['a rolling update', 'a new member', 'a restore'].map(
    (step) => `${Math.round(numberIn(report.row('step', step)('seconds')))} s`,
  );
  const gap = report.row('step', 'a rolling update')(GAP);
  return `On such disks, with ${sizeOf(report)} of sessions, restarting one member after the other took ${update} without Kubernetes, and paused writes for at most ${gap} ms. A new member took ${member}, and a restore into one member ${restore}.\n`;
}

export function copiesFigures(published: Published): string {
  const small = published.reportOf('small-copies');
  return published.section(small ? 'large-copies' : 'small-copies', (large) => (small ? copies(small, large) : ''));
}

export function etcdCapacity(report: Report): string {
  return table(
    ['One member with 512Mi', 'Time and memory'],
    report.rows('capacity').map((cells) => [cells('capacity'), cells('result')]),
  );
}

export function stepsOnKind(report: Report): string {
  const rows = report.rows('step').map((cells) => ['step', 'seconds', 'MiB written meanwhile'].map(cells));
  return table(['Step', 'Seconds', 'MiB written meanwhile'], rows);
}
