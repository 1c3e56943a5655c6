import { writeFileSync } from 'node:fs';
import { Option, InvalidArgumentError } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { createInterface } from 'node:readline/promises';
import { API_VERSION, DATA_MEMORY_FRACTION, KIND, REPLICA_COUNTS } from '../../../api/storage-cluster.ts';
import { bestImprovement, choiceOf, rank } from '../../advisor/advice.ts';
import type { Needs } from '../../advisor/advice.ts';
import { ISOLATED } from '../../advisor/forecast.ts';
import type { Setup } from '../../advisor/forecast.ts';
import { sizesFor } from '../../advisor/sizes.ts';
import type { DataSet, Sizes } from '../../advisor/sizes.ts';
import { present } from '../../../base/assert.ts';
import { BUILD_VERSION, CHART_SCRIPT } from '../../../base/build.ts';
import { errorMessage } from '../../../base/error-message.ts';
import { isJsonObject, valueAt } from '../../../base/json.ts';
import { CommandError, EXIT_FAILED, UsageError } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { withAccess } from '../../inspect/access.ts';
import { byteCount, duration, wholeNumber } from '../option-values.ts';
import { adviceText, cacheNotes, improvementText, reasonFor } from '../../inspect/view/advice-text.ts';
import type { Advice } from '../../inspect/view/advice-text.ts';
import { chartPage } from '../../inspect/view/chart-page.ts';
import { measureCluster } from '../../inspect/measure.ts';
import type { LiveCluster } from '../../inspect/measure.ts';
import { CONTEXT, KUBECONFIG, NAMESPACE, OUTPUT, painterOf, show } from './plugin-options.ts';

const perSecond = wholeNumber(0, 10_000_000);
const WRITES = new Option('--writes <PER_SECOND>', 'writes per second').argParser(perSecond).default(100);
const READS = new Option('--reads <PER_SECOND>', 'reads per second').argParser(perSecond).default(1_000);
const VALUE_SIZE = new Option('--value-size <SIZE>', 'size of a value').argParser(byteCount).default(256);
const MAX_LOSS = new Option('--max-loss <DURATION>', 'a failover may lose the writes of this time')
  .argParser(duration)
  .default(0, '0');
const MAX_STALENESS = new Option('--max-staleness <DURATION>', 'reads may return data that is this old')
  .argParser(duration)
  .default(0, '0');
const MAX_DOWNTIME = new Option('--max-downtime <DURATION>', 'acceptable time without writes per year')
  .argParser(duration)
  .default(300_000, '5m');
const ZONES = new Option('--zones <COUNT>', 'zones with members').argParser(wholeNumber(1, 7)).default(3);
const LATENCY = new Option('--latency <DURATION>', 'round trip between two members').argParser(duration).default(1, '1ms');
const SYNC_TIME = new Option('--sync-time <DURATION>', 'time to sync a small write to disk')
  .argParser(duration)
  .default(1, '1ms');
const FAILURES = new Option('--time-between-failures <DURATION>', 'of one member')
  .argParser(duration)
  .default(2_592_000_000, '30d');
const REPAIR = new Option('--repair-time <DURATION>', 'until a failed member is back')
  .argParser(duration)
  .default(600_000, '10m');

const DATA_SIZE = new Option('--data-size <SIZE>', 'size of all keys and values; adds advice on memory and volume').argParser(
  byteCount,
);
const HOT_SHARE = new Option('--hot-share <PERCENT>', 'share of the keys that gets 99% of the requests')
  .argParser(share)
  .default(0.1, '10%');
const DISK_IOPS = new Option('--disk-iops <PER_SECOND>', 'reads and writes of 4 KiB that a volume allows')
  .argParser(wholeNumber(1, 10_000_000))
  .default(3_000);

/** The sign is required, because 0.5 could mean a half or half a percent. */
function share(text: string): number {
  const percent = Number(/^(\d+(?:\.\d{1,6})?)%$/.exec(text)?.[1]);
  if (percent > 0 && percent <= 100) return percent / 100;
  throw new InvalidArgumentError('Expected a percentage above 0% and up to 100%, such as 10% or 0.5%.');
}

const QUESTIONS = [
  { option: WRITES, text: 'Writes per second' },
  { option: READS, text: 'Reads per second' },
  { option: VALUE_SIZE, text: 'Size of a value' },
  { option: MAX_LOSS, text: 'A failover may lose the writes of the last' },
  { option: MAX_STALENESS, text: 'Reads may return data as old as' },
  { option: MAX_DOWNTIME, text: 'Acceptable downtime per year' },
  { option: ZONES, text: 'Zones' },
  { option: LATENCY, text: 'Round trip between zones' },
];

export function addAdviseCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('advise')
    .description('recommend a protocol, a number of members and their size')
    .addOption(WRITES)
    .addOption(READS)
    .addOption(VALUE_SIZE)
    .addOption(DATA_SIZE)
    .addOption(HOT_SHARE)
    .addOption(DISK_IOPS)
    .addOption(MAX_LOSS)
    .addOption(MAX_STALENESS)
    .addOption(MAX_DOWNTIME)
    .option('--cache', 'all data is a cache: it may be lost, and reads may be a second old')
    .addOption(new Option('--members <COUNT>', 'consider only this number').argParser(wholeNumber(1, 7)))
    .addOption(ZONES)
    .addOption(LATENCY)
    .addOption(SYNC_TIME)
    .addOption(FAILURES)
    .addOption(REPAIR)
    .option('--live <CLUSTER>', 'measure the workload, the latency and the disks of this StorageCluster')
    .option('--chart <FILE>', 'write an HTML page with interactive charts')
    .addOption(OUTPUT)
    .addOption(NAMESPACE)
    .addOption(CONTEXT)
    .addOption(KUBECONFIG)
    .addHelpText(
      'after',
      `
Without options, it asks for the workload if it runs in a terminal. The best choice comes first: it
stays below your limits with the fewest members, and is the fastest of those. The numbers are
predictions; docs/how-it-works/models.md explains them.

Permissions: only with --live: \`get\` on \`storageclusters.quorate.io\`, \`list\` on \`pods\`, \`get\` on
\`pods/proxy\`.

Examples:
  kubectl quorate advise --writes 500 --zones 3 --latency 2ms
  kubectl quorate advise --data-size 20Gi --hot-share 1% --disk-iops 3000
  kubectl quorate advise --cache --max-downtime 4h
  kubectl quorate advise --live orders
  kubectl quorate advise --chart charts.html`,
    )
    .action(async (given, command) => {
      const isAsked = command.options.some((option) => command.getOptionValueSource(option.attributeName()) === 'cli');
      const isTerminal = context.stdin.isTTY === true && context.stdout.isTTY === true;
      const options = { ...given, ...(isTerminal && !isAsked ? await ask(QUESTIONS, context) : {}) };
      const isGiven = (name: string): boolean => command.getOptionValueSource(name) === 'cli';
      const limitsOf = (isCache = false): Needs['limits'] => ({
        lossMs: options.maxLoss,
        stalenessMs: isCache && !isGiven('maxStaleness') ? ISOLATED.readsMs : options.maxStaleness,
        blockedMsPerYear: options.maxDowntime,
        ...(isCache && !isGiven('maxLoss') && { isCache }),
      });
      const needs: Needs = {
        workload: { readsPerSecond: options.reads, writesPerSecond: options.writes, valueBytes: options.valueSize },
        site: {
          zones: options.zones,
          roundTripMs: options.latency,
          syncMs: Math.max(0.001, options.syncTime),
          failures: { betweenMs: options.timeBetweenFailures, repairMs: options.repairTime },
        },
        limits: limitsOf(options.cache),
      };
      const counts = REPLICA_COUNTS.filter((count) => options.members === undefined || count === options.members);
      if (counts.length === 0) throw new UsageError(`--members must be 1, 3, 5 or 7 (got ${String(options.members)})`);
      const { dataSize, hotShare, diskIops } = options;
      if (dataSize === undefined && (isGiven('hotShare') || isGiven('diskIops')))
        throw new UsageError('--hot-share and --disk-iops need --data-size');
      const dataSet = dataSize === undefined ? null : { bytes: dataSize, hotShare, diskIops };
      const answer = async (advice: Advice): Promise<void> => {
        if (options.chart !== undefined) writeChart(options.chart, advice, context);
        else await show(options, context, () => Promise.resolve({ value: advice, text: adviceText(advice, painterOf(context)) }));
      };
      const { live } = options;
      if (live === undefined) return answer(adviceOn(needs, counts, null, dataSet));
      return withAccess(options, context, async (access) => {
        const cluster = await measureCluster(access, live, needs.site, context);
        const workload = {
          readsPerSecond: isGiven('reads') ? options.reads : cluster.workload.readsPerSecond,
          writesPerSecond: isGiven('writes') ? options.writes : cluster.workload.writesPerSecond,
          valueBytes: isGiven('valueSize') ? options.valueSize : cluster.workload.valueBytes,
        };
        await answer(
          adviceOn(
            { ...needs, workload, site: cluster.site, limits: limitsOf(options.cache ?? cluster.isCache) },
            counts,
            cluster,
            dataSet,
          ),
        );
      });
    });
}

function adviceOn(needs: Needs, counts: readonly number[], cluster: LiveCluster | null, dataSet: DataSet | null): Advice {
  const choices = rank(needs, counts, cluster?.setup.protocol);
  const best = present(choices[0], 'there is a choice');
  const sizes = dataSet && sizesFor(dataSet, needs.workload, best.members, needs.limits.isCache === true);
  const improvement =
    cluster || best.exceeds.length > 0 ? bestImprovement(cluster ? choiceOf(cluster.setup, needs) : best, needs) : null;
  return {
    needs,
    choices,
    reason: [reasonFor(best, needs), ...(needs.limits.isCache ? cacheNotes(choices) : [])].join(' '),
    improvement: improvement && improvementText(improvement),
    live: cluster && { name: cluster.name, measuredSeconds: cluster.measuredSeconds, comparisons: cluster.comparisons },
    sizes,
    manifest: manifestOf(best, cluster, needs.limits.isCache === true, sizes),
  };
}

/** For a running cluster, it contains the whole spec, so that nothing else changes when it is applied. */
function manifestOf(
  { protocol, members: replicas, minReplicasToAck }: Setup,
  cluster: LiveCluster | null,
  isCache: boolean,
  sizes: Sizes | null,
): object {
  const current = valueAt(cluster?.spec, 'replication');
  const { minReplicasToAck: _, ...kept } = isJsonObject(current) ? current : {};
  const replication = { ...kept, protocol, ...(minReplicasToAck > 0 && { minReplicasToAck }) };
  const metadata = cluster ? { name: cluster.name, namespace: cluster.namespace } : { name: 'my-cluster' };
  const fresh = {
    replicas,
    version: BUILD_VERSION,
    ...(isCache && { eviction: { policy: 'allkeys-lru' } }),
    ...(sizes && sizedSpec(sizes, isCache)),
  };
  const spec = { ...(cluster ? cluster.spec : fresh), replicas, replication };
  return { apiVersion: API_VERSION, kind: KIND, metadata, spec };
}

function sizedSpec({ memoryBytes, volumeBytes, dataBytes }: Sizes, isCache: boolean): object {
  const quantityOf = (bytes: number): string =>
    bytes % 2 ** 30 === 0 ? `${bytes / 2 ** 30}Gi` : `${Math.floor(bytes / 2 ** 20)}Mi`;
  return {
    storage: { size: quantityOf(volumeBytes) },
    // By default, a cache evicts at the size of its memory.
    ...(isCache && dataBytes > DATA_MEMORY_FRACTION * memoryBytes && { limits: { dataBytesMax: quantityOf(dataBytes) } }),
    podTemplate: { spec: { resources: { limits: { memory: quantityOf(memoryBytes) } } } },
  };
}

function writeChart(file: string, { needs: { workload, site }, choices }: Advice, { stdout }: CommandContext): void {
  const { zones, syncMs, failures } = site;
  const members = present(choices[0], 'there is a choice').members;
  const page = chartPage({ ...workload, zones, syncMs, members, ...failures }, CHART_SCRIPT);
  try {
    writeFileSync(file, page);
  } catch (error) {
    throw new CommandError(EXIT_FAILED, `--chart ${file}: ${errorMessage(error)}`, { cause: error });
  }
  stdout.write(`wrote ${file}; open it in a browser\n`);
}

interface Question {
  readonly option: Option;
  readonly text: string;
}

/**
 * Asks for the most important options, one after the other. An empty answer keeps the default.
 * Returns the answers by the attribute name of their option.
 */
async function ask(
  questions: readonly Question[],
  { stdin, stdout }: CommandContext,
): Promise<Readonly<Record<string, unknown>>> {
  const answers: Record<string, unknown> = {};
  const prompt = createInterface({ input: stdin, output: stdout });
  try {
    for (const { option, text } of questions) {
      for (;;) {
        const answer = (
          await prompt.question(`${text} [${option.defaultValueDescription ?? String(option.defaultValue)}]: `)
        ).trim();
        if (answer === '') break;
        try {
          answers[option.attributeName()] = option.parseArg?.<unknown>(answer, undefined);
          break;
        } catch (error) {
          if (!(error instanceof InvalidArgumentError)) throw error;
          stdout.write(`${error.message}\n`);
        }
      }
    }
  } finally {
    prompt.close();
  }
  stdout.write('\n');
  return answers;
}
