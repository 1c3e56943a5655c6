/** The files that show results of `make evidence`. */
import { pageWith } from '../markdown.ts';
import { evidenceFigures } from './evidence.ts';
import { copiesSummary } from './large-data.ts';
import { etcdSummary, losses, performanceFigures } from './performance.ts';
import { Published } from './published.ts';
import { slowDiskSummary } from './slow-disk.ts';
import { CHART, diskSummary, speedChart, speedSummary } from './speed.ts';

export function resultFiles(published = new Published()): readonly (readonly [path: string, content: string])[] {
  const speed = published.reportOf('speed');
  return [
    pageWith('docs/how-it-works/evidence.md', evidenceFigures(published)),
    pageWith('docs/how-it-works/performance.md', performanceFigures(published)),
    pageWith('README.md', {
      speed: published.text('speed', speedSummary),
      'etcd API': published.text('etcd-speed', etcdSummary),
      disk: published.text('disk', diskSummary),
      'slow disk': published.text('slow-disk', slowDiskSummary),
      copies: published.text('large-copies', copiesSummary),
      losses: published.text('failover', losses),
    }),
    ...(speed ? [[CHART, speedChart(speed)] as const] : []),
  ];
}
