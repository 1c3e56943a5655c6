/** The figures for data that is many times the memory: copies on local processes, and the etcd API. */
import { table } from '../../../test/support/report.ts';
import type { Published } from './published.ts';
import { numberIn } from './report.ts';
import type { Report } from './report.ts';

const GIB = 1024;
const EXTRAPOLATED_MIB = 500 * GIB;
/** Its time doesn't depend on the data. */
const RETURN = 'a member returns';

const mibOf = (report: Report): number => numberIn(report.match(/^(\d+) MiB in values/m)[0] ?? '');

/** Assumes the slower rate: that of the larger run, or that between the two. Each is its MiB and its seconds. */
function extrapolated(small: readonly [number, number], large: readonly [number, number]): string {
  const perMib = Math.max((large[1] - small[1]) / (large[0] - small[0]), large[1] / large[0]);
  return `${((large[1] + perMib * (EXTRAPOLATED_MIB - large[0])) / 3600).toFixed(1)} h`;
}

function copies(small: Report, large: Report): string {
  const [smallMib, largeMib] = [mibOf(small), mibOf(large)];
  const rows = large.rows('step').map((cells) => {
    const step = cells('step');
    const both = [small.row('step', step), cells];
    const [few = NaN, many = NaN] = both.map((each) => numberIn(each('seconds')));
    return [
      step.replace(/^./, (first) => first.toUpperCase()),
      ...both.flatMap((each) => [`${each('seconds')} s`, each('peak memory, MiB')]),
      step.startsWith(RETURN) ? '' : extrapolated([smallMib, few], [largeMib, many]),
    ];
  });
  const head = [smallMib, largeMib].flatMap((mib) => [`${mib / GIB} GiB`, 'Peak memory, MiB']);
  return table(['Step', ...head, `${EXTRAPOLATED_MIB / GIB} GiB, extrapolated`], rows);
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
