/** `kubectl quorate advise` without a cluster. test/integration/cli/plugin.long.test.ts measures a running one. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { buildSync } from 'esbuild';
import { describe, expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import { parseSpec } from '../../../../../src/api/storage-cluster.ts';
import type { Advice } from '../../../../../src/tools/inspect/view/advice-text.ts';
import { chartPage } from '../../../../../src/tools/inspect/view/chart-page.ts';
import { charts, SLIDERS } from '../../../../../src/tools/inspect/view/charts.ts';
import type { ChartSettings } from '../../../../../src/tools/inspect/view/charts.ts';
import { PROTOCOL_NAMES } from '../../../../../src/base/protocol-name.ts';
import { blocksOfSession, SESSIONS } from '../../../../docs/sessions.ts';
import { commandsOf, isAsShown } from '../../../../docs/blocks.ts';
import { ModelFixture } from '../../../../support/model-api.ts';
import { runQuorate } from '../../../../support/command-line.ts';
import { Terminal } from '../../../../support/terminal.ts';

/** As much of the DOM as the charts need. */
class PageElement {
  value: string;
  innerHTML = '';
  textContent = '';
  input: () => void = () => undefined;

  constructor(value: string) {
    this.value = value;
  }

  addEventListener(_type: 'input', act: () => void): void {
    this.input = act;
  }
}

async function advice(...words: readonly string[]): Promise<Advice> {
  const { code, out } = await runQuorate(['advise', '-o', 'json', ...words]);
  expect(code).toBe(0);
  return JSON.parse(out) as Advice;
}

test('the guide shows what the command prints', async () => {
  const sessions = SESSIONS.filter(({ name }) => name === 'choosing a protocol');
  const commands = sessions.flatMap(blocksOfSession).flatMap(commandsOf);
  expect(commands).toHaveLength(1);
  for (const { command, expected } of commands) {
    const { out } = await runQuorate(command.split(' ').slice(2), { program: 'kubectl quorate' });
    expect([out, isAsShown(expected ?? '', out)]).toEqual([out, true]);
  }
});

test.each([[[]], [['--members', '7']], [['--zones', '1', '--max-loss', '1d', '--max-staleness', '1d']]])(
  'the API server accepts the printed manifest: %j',
  async (words) => {
    const { out } = await runQuorate(['advise', ...words]);
    const manifest = load(out.slice(out.indexOf('apiVersion:'))) as Advice['manifest'] & { readonly spec: object };
    expect(manifest).toEqual((await advice(...words)).manifest);
    expect(parseSpec(manifest.spec).ok).toBe(true);
    const model = new ModelFixture();
    model.namespace('shop');
    const definition = load(readFileSync('crds/quorate.io_storageclusters.yaml', 'utf8')) as object;
    model.call('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition);
    model.call('POST', '/apis/quorate.io/v1alpha1/namespaces/shop/storageclusters', manifest);
  },
);

test('a cache needs no majority, and only one member if it may be away for some hours', async () => {
  const { manifest, reason } = await advice('--cache');
  const spec = { replicas: 3, replication: { protocol: 'PrimaryReplica' }, eviction: { policy: 'allkeys-lru' } };
  expect(manifest).toMatchObject({ spec });
  expect(reason).toMatch(/time to live.*One member is enough/);
  expect((await advice('--cache', '--max-downtime', '8h')).manifest).toMatchObject({ spec: { replicas: 1 } });
  expect((await advice('--max-downtime', '8h')).manifest).toMatchObject({ spec: { replicas: 3 } });
});

test('distance makes writes slower, and values of 1Mi need more than 1Ki', async () => {
  const writeMs = async (...words: readonly string[]): Promise<number> => (await advice(...words)).choices[0]?.writeMs ?? 0;
  expect((await writeMs('--latency', '20ms')) - (await writeMs('--latency', '10ms'))).toBeCloseTo(10, 1);
  expect(await writeMs('--writes', '10', '--value-size', '1Mi')).toBeGreaterThan(
    await writeMs('--writes', '10', '--value-size', '1Ki'),
  );
});

test('leases save the round trip of a read, and are only mentioned where reads have one', async () => {
  const [best] = (await advice('--latency', '2ms')).choices;
  expect((best?.readMs ?? 0) - (best?.leaseReadMs ?? 0)).toBeCloseTo(2);
  const mentions = async (...words: readonly string[]): Promise<boolean> =>
    (await runQuorate(['advise', ...words])).out.includes('reads: Lease');
  expect([await mentions('--zones', '3'), await mentions('--members', '1'), await mentions('--cache')]).toEqual([
    true,
    false,
    false,
  ]);
});

describe('an error names the option and a valid value', () => {
  test.each([
    [['--latency', '5'], '--latency <DURATION>', '1.5ms'],
    [['--repair-time', '10min'], '--repair-time <DURATION>', '10m'],
    [['--value-size', 'big'], '--value-size <SIZE>', '4Ki'],
    [['--writes', '-1'], '--writes <PER_SECOND>', 'from 0'],
    [['--members', '4'], '--members', '1, 3, 5 or 7 (got 4)'],
  ])('%j', async (words, option, hint) => {
    const { code, err } = await runQuorate(['advise', ...words]);
    expect(code).toBe(2);
    expect(err).toContain(option);
    expect(err).toContain(hint);
  });

  test('a chart that cannot be written', async () => {
    const { code, err } = await runQuorate(['advise', '--chart', '/nowhere/charts.html']);
    expect(code).toBe(1);
    expect(err).toContain('--chart /nowhere/charts.html: ');
  });
});

test('on a terminal, it asks for the workload, and asks again after an invalid answer', async () => {
  const terminal = new Terminal(['advise']);
  await terminal.see('Writes per second [100]: ');
  terminal.type('many\n');
  await terminal.see('Expected a whole number');
  terminal.type('700\n');
  for (let question = 1; question < 8; question += 1) {
    await terminal.see(']: ');
    terminal.type('\n');
  }
  await terminal.see('700 writes and 1,000 reads per second');
  expect(await terminal.done).toBe(0);
});

describe('the charts', () => {
  const settings: ChartSettings = {
    ...{ readsPerSecond: 1_000, writesPerSecond: 100, valueBytes: 256, members: 3, zones: 3, syncMs: 1 },
    ...{ betweenMs: 30 * 86_400_000, repairMs: 600_000 },
  };

  test('are drawn by the page, and drawn again when a slider moves', () => {
    const [bundle] = buildSync({
      entryPoints: ['src/tools/inspect/view/chart-script.ts'],
      bundle: true,
      format: 'iife',
      write: false,
    }).outputFiles;
    const page = chartPage(settings, bundle!.text);
    const [, script = ''] = /<script>([^]*)<\/script>/.exec(page) ?? [];
    const elements = new Map<string, PageElement>();
    const getElementById = (id: string) => {
      if (!page.includes(`id="${id}"`)) throw new Error(`the page has no element ${id}`);
      const [, value = ''] = new RegExp(`id="${id}"[^>]* value="(\\d+)"`).exec(page) ?? [];
      const element = elements.get(id) ?? new PageElement(value);
      elements.set(id, element);
      return element;
    };
    runInNewContext(script, { document: { getElementById } });
    const drawn = elements.get('charts')!;
    expect(drawn.innerHTML).toBe(charts(settings, PROTOCOL_NAMES));
    const members = elements.get('members')!;
    members.value = '2';
    members.input();
    expect(elements.get('members-text')!.textContent).toBe('5');
    expect(drawn.innerHTML).toBe(charts({ ...settings, members: 5 }, PROTOCOL_NAMES));
  });

  test('need nothing from other places', () => {
    expect(chartPage(settings, '')).not.toMatch(/https?:|src=|href=|@import/);
    expect(SLIDERS.length).toBeGreaterThan(4);
  });

  test('are written to a file', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-charts-'));
    const file = join(folder, 'charts.html');
    expect((await runQuorate(['advise', '--chart', file])).out).toContain(file);
    expect(readFileSync(file, 'utf8')).toMatch(/^<!doctype html>/);
    rmSync(folder, { recursive: true });
  });
});

test('with the size of the data, the manifest has the memory and the volume that the guide names', async () => {
  const words = '--data-size 20Gi --hot-share 5% --disk-iops 3000 --reads 9000 --writes 500'.split(' ');
  const { out } = await runQuorate(['advise', ...words]);
  const lines = /^Give each member.*?\n(?=\n)/ms.exec(out)?.[0] ?? out;
  expect(readFileSync('docs/guides/production.md', 'utf8')).toContain(lines);
  const [, memory, size] = /(\w+) of memory and a volume of (\w+)/.exec(lines) ?? [];
  const specOf = async (...more: string[]) => parseSpec(((await advice(...words, ...more)).manifest as { spec: unknown }).spec);
  expect(await specOf()).toMatchObject({
    value: { storage: { size }, podTemplate: { spec: { resources: { limits: { memory } } } } },
  });
  expect(await specOf('--cache')).toMatchObject({ value: { limits: { dataBytesMax: expect.stringMatching(/^3\d{4}Mi$/) } } });
});

test.each([
  '--hot-share 5%',
  '--data-size 1Gi --hot-share 0.5',
  '--data-size 1Gi --hot-share 0%',
  '--data-size 1Gi --disk-iops 0',
])('%s is rejected', async (words) => {
  expect((await runQuorate(['advise', ...words.split(' ')])).code).toBe(2);
});
