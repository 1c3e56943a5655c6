/** `quorate archive`: the commands that only read an archive. */
import { rename, writeFile } from 'node:fs/promises';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { Replay } from '../../backup/archive/replay.ts';
import { restore } from '../../backup/archive/restore.ts';
import { periodsOf, timeText } from '../../backup/archive/timeline.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import { encodeOrigin } from '../../disk/saved-snapshot.ts';
import { encodeSnapshot } from '../../disk/snapshot-codec.ts';
import type { CommandContext } from '../../system/command.ts';
import { outputFile } from './snapshot-save-command.ts';
import { requireNoObjects, WITHOUT_OBJECTS } from './without-objects.ts';
import { openArchive, restoringCommand, storageCommand } from './archive-options.ts';
import { addRunCommand, addSeedCommand } from './archiver-commands.ts';

export function addArchiveCommands(program: CommandUnknownOpts, context: CommandContext): void {
  const parent = program
    .command('archive')
    .description('archive a cluster continuously, and restore it to any time')
    .helpCommand(false);
  addRunCommand(parent, context);
  addListCommand(parent, context);
  addExportCommand(parent, context);
  addSeedCommand(parent, context);
}

function addListCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  storageCommand(parent, 'list')
    .description('list the backups and the times that can be restored')
    .action(async (location, options) => {
      const archive = await openArchive(location, options, context);
      await archive.refresh();
      const lines = archive.timelines.flatMap((timeline) => [
        ...timeline.backups
          .slice(0, 1)
          .map(({ clusterId, generation }) => `Cluster ${clusterId}, generation ${generation.number}`),
        ...periodsOf(timeline).map(({ fromMs, toMs }) => `  Recoverable from ${timeText(fromMs)} to ${timeText(toMs)}`),
        ...timeline.backups.map(({ id, timeMs, keys, requests }) =>
          [`  Backup ${id}`, timeText(timeMs), `${keys} keys`, ...requests.map(({ name }) => name)].join('  '),
        ),
      ]);
      if (lines.length === 0)
        throw new Error(
          `${archive.location} has no verified backup; the archive of a StorageCluster is in PREFIX/NAMESPACE/NAME`,
        );
      context.stdout.write(`${lines.join('\n')}\n`);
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
      await writeFile(`${out}.part`, savedSnapshot(replay), { mode: 0o600, flush: true });
      await rename(`${out}.part`, out);
      context.stdout.write(`${out} contains ${replay.state.keys} keys, as of ${timeText(replay.throughMs)}.\n`);
    });
}

async function* savedSnapshot({ backup, state, index, throughMs }: Replay): AsyncGenerator<Uint8Array, void, undefined> {
  yield encodeOrigin({ ...backup, takenFrom: 'archive', version: BUILD_VERSION, takenAtMs: throughMs });
  const base = { index, term: 1, configuration: { index: 0, members: [], removed: [] } };
  yield* encodeSnapshot({ base, featureLevel: state.featureLevel }, state.chunks());
}
