/** The README's table. */
import { table } from '../markdown.ts';
import type { Published } from './published.ts';
import type { Report } from './report.ts';
import { costsOf, RATES } from './speed.ts';

const SYSTEMS = ['Quorate', 'Valkey with WAITAOF', 'Valkey', 'Kvrocks'] as const;
const RATE_ROWS = {
  'Durable writes of new keys a second': 'SET of new keys with a TTL',
  'Overwrites of cold keys a second': 'SET of any key',
  'Commands on hot keys a second': '80% GET and 20% SET of hot keys',
};

function lostWrites(report: Report, system: string): string {
  const cells = report
    .rows('system', 'the leader')
    .find((each) => each('system') === system && each('the leader').includes('cut off'));
  return cells ? `${cells('lost')} of ${cells('acknowledged writes')}` : '';
}

export function headline(published: Published): string {
  const [disk, failover, copies] = [
    published.reportOf('slow-disk'),
    published.reportOf('failover'),
    published.reportOf('large-copies'),
  ];
  const waits = (command: string): readonly string[] => {
    const cells = published.reportOf('zones').row('Median wait, ms', command);
    const valkey = `${cells('Valkey, always')} ms`;
    return [`${cells('Quorate')} ms; ${cells('Quorate with Lease')} ms with leases`, '', valkey, ''];
  };
  const rates = Object.entries(RATE_ROWS).map(([title, name]) => [
    title,
    ...SYSTEMS.map(
      (system) => `${disk.row(RATES, name)(system).split(' ')[0]} (${costsOf(disk, name, system)('CPU of the busiest')})`,
    ),
  ]);
  const space = disk.row('Bytes on disk');
  const rows = [
    [
      'Acknowledged writes lost when the leader is cut off, then killed',
      ...SYSTEMS.map((system) => lostWrites(failover, system)),
    ],
    ["One client's `GET` across zones", ...waits('GET')],
    ["One client's `SET` across zones", ...waits('SET')],
    ...rates,
    [`On disk, for ${disk.row('Setup', 'MiB of keys')('')} MiB of JSON`, space('Quorate'), '', space('Valkey'), space('Kvrocks')],
    [
      `A new member copies ${copies.match(/^(\d+ MiB) in/m)[0]} of JSON`,
      `${copies.row('step', 'a new member')('seconds')} s`,
      '',
      '',
      '',
    ],
  ];
  return `${table(['', 'Quorate', 'Valkey with `WAITAOF`', 'Valkey', 'Kvrocks'], rows)}\nMeasured at ${published.origin}.`;
}
