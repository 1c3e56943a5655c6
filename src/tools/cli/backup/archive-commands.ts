/** `quorate archive`: `list` and `export` only read an archive; `run`, `seed` and `survey` are the programs of an archiver's pod. */
import { rename, writeFile } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { Logger } from 'pino';
import type { Archive } from '../../../backup/archive/archive.ts';
import { restore } from '../../../backup/archive/restore.ts';
import { savedFileOf } from '../../../backup/archive/own-snapshot.ts';
import { Cuts, historiesOf } from '../../../backup/archive/cut.ts';
import { covers } from '../../../backup/archive/periods.ts';
import type { Period } from '../../../backup/archive/periods.ts';
import { SHARDS_MAX } from '../../../api/constants.ts';
import { claimsInText } from '../../../api/shards.ts';
import { UsageError } from '../../../system/command.ts';
import { foldersOf } from '../../../backup/archive/shard-archives.ts';
import { allBackupsOf, isKept, periodsOf, timeText } from '../../../backup/archive/timeline.ts';
import { showScratchFiles } from '../../../replication/log/scratch-pages.ts';
import type { CommandContext } from '../../../system/command.ts';
import { openArchive, restoringCommand, storageCommand } from './archive-options.ts';
import { DAMAGED_OBJECTS, RECOVERY_WINDOW } from '../../../api/archive-fields.ts';
import { clusterId, memberId } from '../../../api/identity.ts';
import { quantityToInteger } from '../../../api/quantity.ts';
import { variableOf, wholeNumber } from '../../../api/settings.ts';
import { Archiver } from '../../../backup/archive/archiver.ts';
import { Restorer } from '../../../backup/archive/restorer.ts';
import { Surveyor } from '../../../backup/archive/surveyor.ts';
import { ALL_ADDRESSES } from '../../../base/address-book.ts';
import { PROTOCOL_NAMES } from '../../../base/protocol-name.ts';
import { systemClock } from '../../../system/clock.ts';
import { processHeap } from '../../../system/garbage.ts';
import { systemRandom } from '../../../system/random.ts';
import { addressesFrom } from '../address-book-file.ts';
import { openLog, stopOnSignal } from '../process.ts';
import { outputFile, readToken } from '../option-values.ts';
import { CA_FILE, memberAt, parserOf, PORT, TOKEN_FILE } from './member-options.ts';
import type { ConnectionOptions } from './member-options.ts';
import { requireNoObjects } from '../../../backup/snapshot-file.ts';
import { WITHOUT_OBJECTS } from './snapshot-commands.ts';

const HOUR_MS = 3_600_000;

const SHARD_NUMBER = parserOf(wholeNumber(0, SHARDS_MAX - 1), `0 to ${SHARDS_MAX - 1}`);

export function addArchiveCommands(program: CommandUnknownOpts, context: CommandContext): void {
  const parent = program
    .command('archive')
    .description('archive a cluster continuously, and restore it to any time')
    .helpCommand(false);
  addRunCommand(parent, context);
  addListCommand(parent, context);
  addExportCommand(parent, context);
  addReleaseCommand(parent, context);
  addSeedCommand(parent, context);
  addSurveyCommand(parent, context);
}

function addListCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  storageCommand(parent, 'list')
    .description('list the backups and the times that can be restored')
    .action(async (location, options) => {
      const archive = await openArchive(location, options, context);
      await archive.refresh();
      const ids = new Set(archive.timelines.flatMap(({ backups }) => backups[0]?.clusterId ?? []));
      const lines = (await Promise.all([...ids].map((id) => clusterLines(archive, id)))).flat();
      if (lines.length === 0)
        throw new Error(
          `${archive.location} has no verified backup; the archive of a StorageCluster is in PREFIX/NAMESPACE/NAME`,
        );
      context.stdout.write(`${lines.join('\n')}\n`);
    });
}

const periodLines = (periods: readonly Period[]): readonly string[] =>
  periods.map(({ fromMs, toMs }) => `  Recoverable from ${timeText(fromMs)} to ${timeText(toMs)}`);

/** With several shards, times and backups count only if the archive has all shards for them. */
async function clusterLines(archive: Archive, id: string): Promise<readonly string[]> {
  const summaries = await archive.readSummaries(id);
  const cuts = new Cuts(summaries);
  const whole = summaries.length === 0 ? null : cuts.intactPeriods;
  const timelines = archive.timelines.filter(({ backups }) => backups[0]?.clusterId === id);
  const lines = timelines.flatMap((timeline) => [
    `Cluster ${id}, generation ${timeline.backups[0]?.generation.number}`,
    ...periodLines(whole === null ? periodsOf(timeline) : []),
    ...allBackupsOf(timeline).map((backup) => {
      const { timeMs, keys } = backup.whole ?? backup;
      const isPartial =
        whole !== null &&
        !backup.whole &&
        !covers(
          summaries.flatMap(({ unsharded }) => unsharded),
          timeMs,
        );
      const notes = [
        ...backup.requests.map(({ name }) => name),
        ...(backup.point ? ['(point in the log)'] : []),
        ...(archive.keeps(backup) ? ['(kept)'] : []),
        ...(whole === null || covers(whole, timeMs) || archive.holds.has(backup)
          ? []
          : [covers(cuts.periods, timeMs) ? '(lacks objects)' : '(lacks shards)']),
      ];
      return [`  Backup ${backup.id}`, timeText(timeMs), `${keys} keys${isPartial ? ' in shard 0' : ''}`, ...notes].join('  ');
    }),
  ]);
  if (whole === null) return lines;
  const listed = summaries.flatMap(({ histories }) => histories.at(-1)?.directory?.shards ?? []);
  const numbers = [...new Set([...foldersOf(summaries).map(({ shard }) => shard), ...listed])].sort(
    (left, right) => left - right,
  );
  const shards = numbers.map((number) => {
    const periods = historiesOf(summaries, number).flatMap((history) => history.periods);
    return `  Shard ${number}: ${periods.map(({ fromMs, toMs }) => `${timeText(fromMs)} to ${timeText(toMs)}`).join(', ') || 'missing'}`;
  });
  return [
    ...lines,
    `Cluster ${id}, all shards`,
    ...(whole.length > 0 ? periodLines(whole) : ['  Nothing is recoverable']),
    ...shards,
  ];
}

function addReleaseCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  storageCommand(parent, 'release')
    .description('let a kept backup expire like any other')
    .requiredOption('--backup <NAME>', 'name or ID of the backup')
    .action(async (location, { backup: wanted, ...options }) => {
      const archive = await openArchive(location, options, context);
      await archive.refresh(undefined, () => undefined);
      const kept = archive.timelines.flatMap(({ backups }) => backups.filter(isKept));
      const [backup, ...others] = kept.filter(
        ({ id, requests }) => id === wanted || requests.some(({ name, keep }) => name === wanted && keep),
      );
      if (!backup)
        throw new Error(
          `--backup ${wanted} is not kept in ${archive.location}, or its key is missing; see \`quorate archive list\``,
        );
      if (others.length > 0)
        throw new Error(
          `--backup ${wanted} stands for several backups; use one of the IDs ${[backup, ...others].map(({ id }) => id).join(', ')}`,
        );
      for (const { uid, name } of backup.requests) if (wanted === backup.id || wanted === name) await archive.setKept(uid, false);
      context.stdout.write(`released ${wanted}\n`);
    });
}

function addExportCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  restoringCommand(parent, 'export')
    .description('restore an archive into a snapshot file')
    .requiredOption('--out <FILE>', 'file to create')
    .addOption(WITHOUT_OBJECTS)
    .action(async (location, options) => {
      const out = outputFile(options.out);
      const replay = await restore(await openArchive(location, options, context), { ...options, timeMs: options.time });
      if (!options.withoutObjects) requireNoObjects(replay.state);
      const file = savedFileOf(replay.state.offlineKeyspace, { ...replay.backup, index: replay.index, timeMs: replay.throughMs });
      await writeFile(`${out}.part`, file, { mode: 0o600, flush: true });
      await rename(`${out}.part`, out);
      context.stdout.write(`${out} contains ${replay.state.keys} keys, as of ${timeText(replay.throughMs)}.\n`);
    });
}

function addRunCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  storageCommand(parent, 'run')
    .description('archive and verify backups and the log until stopped')
    .requiredOption('--address <HOST:PORT...>', 'HTTP addresses of all members of the shard')
    .option('--shard <NUMBER>', 'their shard; each one needs its own archiver', SHARD_NUMBER, 0)
    .option('--cluster-id <ID>', 'with --shard: the cluster ID of shard 0', parserOf(clusterId(), 'a cluster ID'))
    .addOption(TOKEN_FILE)
    .addOption(CA_FILE)
    .addOption(PORT)
    .addOption(
      new Option('--recovery-window <AGE>', 'how far back you can restore').argParser(windowMsOf).default(windowMsOf('7d'), '7d'),
    )
    .option('--log-interval <SECONDS>', 'time between uploads of the log', parserOf(wholeNumber(1, 300), '1 to 300'), 10)
    .option(
      '--scratch-size <SIZE>',
      'space in TMPDIR; with four times the data, a backup never delays the verification of the log',
      bytesOf,
    )
    .action(async (location, options) => {
      const log = openLog('info').child({ role: 'archiver' });
      const whole = await openArchive(location, options, context);
      const shard =
        options.shard === 0
          ? undefined
          : { number: options.shard, clusterId: needed(options.clusterId, '--cluster-id', '--shard'), whole };
      const archiver = new Archiver({
        archive: shard ? whole.shardsOf(shard.clusterId) : whole,
        shard,
        members: options.address.map((address) => memberAt(address, options, context)),
        memberAt: (address) => memberAt(address, options, context),
        collectGarbage,
        scratchBytes: options.scratchSize,
        logIntervalMs: options.logInterval * 1000,
        recoveryWindowMs: options.recoveryWindow,
        clock: systemClock,
        random: systemRandom,
        log,
      });
      await serve(archiver, options, log, context);
    });
}

function addSeedCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  restoringCommand(parent, 'seed')
    .description('restore an archive into an empty, running member')
    .requiredOption('--address <HOST:PORT>', 'HTTP address of the member')
    .requiredOption('--member-id <ID>', 'its ID, from /status', parserOf(memberId(), '16 hex digits'))
    .requiredOption(
      '--new-cluster-id <ID>',
      'ID of the new cluster',
      parserOf(clusterId(), '1 to 63 letters, digits, ".", "_" or "-"'),
    )
    .addOption(
      new Option('--new-generation <NUMBER>', 'its generation, if the archive already has this cluster ID')
        .argParser(parserOf(wholeNumber(2, Number.MAX_SAFE_INTEGER), '2 or more'))
        .conflicts('generation'),
    )
    .option(
      '--shards <COUNT>',
      'number of shards of the new cluster',
      parserOf(wholeNumber(1, SHARDS_MAX), `1 to ${SHARDS_MAX}`),
      1,
    )
    .option(
      '--shard <NUMBER>',
      'shard of the member; restore shard 0 first, and the others to the --time that it logs',
      SHARD_NUMBER,
      0,
    )
    .addOption(
      new Option('--generation <NUMBER>', 'replace the lost --shard of a running cluster, with this generation')
        .argParser(parserOf(wholeNumber(2, Number.MAX_SAFE_INTEGER), '2 or more'))
        .conflicts(['time', 'backup']),
    )
    .option(
      '--owners <CLAIMS>',
      'with --generation: slots of the running shards',
      parserOf(claimsInText, 'FIRST-LAST:SHARD@EPOCH,…'),
    )
    .option(
      '--also-lost <NUMBER...>',
      'with --generation: other lost shards',
      (text, before: number[]) => [...before, SHARD_NUMBER(text)],
      [],
    )
    .addOption(new Option('--protocol <NAME>', 'protocol of the new cluster').choices(PROTOCOL_NAMES))
    .addOption(
      new Option('--damaged-objects <ACTION>', 'what to do if the content of an S3 object is damaged')
        .choices(DAMAGED_OBJECTS)
        .default('Fail'),
    )
    .addOption(TOKEN_FILE)
    .addOption(CA_FILE)
    .addOption(PORT)
    .action(async (location, options) => {
      const log = openLog('info').child({ role: 'archiver' });
      const { shard: number, shards: count, generation, newGeneration = generation, alsoLost } = options;
      if (generation === undefined && number >= count)
        throw new UsageError(`--shard must be less than --shards (got ${number} and ${count})`);
      if (generation === undefined && number > 0) needed(options.time ?? options.backup, '--time or --backup', '--shard');
      const lost =
        generation === undefined
          ? undefined
          : {
              number,
              alsoLost,
              clusterId: needed(options.clusterId, '--cluster-id', '--generation'),
              owners: needed(options.owners, '--owners', '--generation'),
            };
      const restorer = new Restorer({
        shard: { number, count },
        lost,
        archive: await openArchive(location, options, context),
        target: { ...options, timeMs: options.time },
        member: memberAt(options.address, options, context),
        cluster: {
          memberId: options.memberId,
          clusterId: options.newClusterId,
          protocol: options.protocol,
          generation: newGeneration === undefined ? undefined : { number: newGeneration, id: options.memberId },
        },
        skipsDamaged: options.damagedObjects === 'Skip',
        clock: systemClock,
        log,
      });
      await serve(restorer, options, log, context);
    });
}

function addSurveyCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  restoringCommand(parent, 'survey')
    .description('tell the operator whether a restore would repeat an earlier one')
    .requiredOption('--request <ID>', 'status.restore.origin of the new cluster')
    .addOption(TOKEN_FILE)
    .addOption(CA_FILE)
    .addOption(PORT)
    .action(async (location, options) => {
      const log = openLog('info').child({ role: 'archiver' });
      const [archive, target] = [await openArchive(location, options, context), { ...options, timeMs: options.time }];
      await serve(new Surveyor({ archive, request: options.request, target, clock: systemClock, log }), options, log, context);
    });
}

function needed<Value>(value: Value | undefined, flag: string, neededBy: string): Value {
  if (value === undefined) throw new UsageError(`${neededBy} needs ${flag}`);
  return value;
}

/** With a port, the process outlives its task, so that the operator can read the result. */
async function serve(
  task: Archiver | Restorer | Surveyor,
  { tokenFile, port }: ConnectionOptions,
  log: Logger,
  { env }: CommandContext,
): Promise<void> {
  const { serveReports } = await import('../../../backup/archive/server.ts');
  const host = env[variableOf('host')] ?? ALL_ADDRESSES;
  const server =
    port === undefined ? null : await serveReports(task, () => readToken(tokenFile), addressesFrom(env)({ host, port }));
  showScratchFiles();
  const aborter = new AbortController();
  const done = task.run(aborter.signal);
  const { stopped } = stopOnSignal(async () => {
    aborter.abort();
    await done;
    server?.close().closeAllConnections();
  }, log);
  await (server ? stopped : done);
}

/** Finalizers run in a later turn of the event loop. */
async function collectGarbage(): Promise<void> {
  processHeap().collect('major');
  for (let turn = 0; turn < 2; turn += 1) await nextTurn();
}

function bytesOf(text: string): number {
  const bytes = quantityToInteger(text) ?? 0;
  if (bytes > 0) return bytes;
  throw new InvalidArgumentError('Expected a size, such as 80Gi.');
}

function windowMsOf(text: string): number {
  if (RECOVERY_WINDOW.test(text)) return Number.parseInt(text) * (text.endsWith('d') ? 24 : 1) * HOUR_MS;
  throw new InvalidArgumentError('Expected hours or days, such as 36h or 30d.');
}
