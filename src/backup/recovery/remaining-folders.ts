/** Recovers members without Kubernetes from their data folders on this machine, while the members are stopped. */
import { existsSync, realpathSync } from 'node:fs';
import { systemClock } from '../../system/clock.ts';
import { systemRandom } from '../../system/random.ts';
import { inspectFolder } from './inspect-folder.ts';
import type { Inspection } from './inspect-folder.ts';
import { chooseFolder } from './judge.ts';
import { recoverFrom } from './recover.ts';
import { folderSource } from './surviving-chunks.ts';
import { present } from '../../base/assert.ts';
import { findLockHolder, lockFolder } from '../../replication/log/folder-lock.ts';
import { openNodeDisk, openReadOnlyDisk } from '../../replication/log/node-disk.ts';
import type { ChoiceOptions, RecoveryChoice, ChoiceRefusal } from './judge.ts';
import type { Recovered } from './recover.ts';
import type { FolderReport } from './folder-report.ts';
import type { Result } from '../../base/result.ts';

/** What remains of a cluster: members that run, or data folders. */
export interface RemainingMembers {
  /** Changes nothing. */
  inspect(options: ChoiceOptions): Promise<InspectionResult>;
  /** Recovers only if nothing has changed since `look`. @throws if nothing was changed */
  recover(verdict: RecoveryChoice, options: ChoiceOptions): Promise<Recovered>;
  /** What to do afterwards. */
  readonly next: string;
}

export interface InspectionResult {
  readonly reports: readonly FolderReport[];
  readonly verdict: Result<RecoveryChoice, ChoiceRefusal>;
}

/** @throws if a folder does not exist or was passed more than once */
export function remainingFolders(named: readonly string[]): RemainingMembers {
  const paths = named.map(existingFolder);
  const twice = paths.find((path, position) => paths.indexOf(path) !== position);
  if (twice !== undefined) throw new Error(`--data ${twice} was passed more than once`);
  let shown = '';
  return {
    next: 'Start this member. The others join with empty data folders: see docs/guides/without-kubernetes.md.',
    inspect: async (options) => {
      const reports = (await inspectAll(paths)).map(({ report }) => report);
      shown = JSON.stringify(reports);
      return { reports, verdict: chooseFolder(reports, options) };
    },
    recover: async (verdict) => {
      const { path } = verdict.best.folder;
      const lock = await lockFolder(path);
      if (!lock.ok) throw new Error(`${path}: ${lock.reason.message}`);
      try {
        const own = await inspectFolder(openReadOnlyDisk(path), path);
        const others = await inspectAll(paths.filter((other) => other !== path));
        const again = paths.map((each) => (each === path ? own : others.find(({ report }) => report.path === each)));
        if (JSON.stringify(again.map((each) => each?.report)) !== shown)
          throw new Error('the data folders have changed since the report; nothing was recovered; run the command again');
        const content = present(own.content, 'the best folder has content');
        const { clusterId } = verdict.best.folder;
        const sources = await Promise.all(others.map(({ report }) => folderSource(openReadOnlyDisk(report.path), clusterId)));
        const parts = { disk: openNodeDisk(path), clock: systemClock, random: systemRandom, verdict, content, sources };
        const recovered = await recoverFrom({ ...parts, verifiesChunks: sources.length > 0 });
        if (!recovered.ok) throw new Error(`${recovered.reason}; nothing was recovered`);
        return recovered.value;
      } finally {
        await lock.value.release();
      }
    },
  };
}

function existingFolder(path: string): string {
  if (!existsSync(path)) throw new Error(`folder not found: ${path}`);
  return realpathSync(path);
}

async function inspectAll(paths: readonly string[]): Promise<readonly Inspection[]> {
  const inspections: Inspection[] = [];
  for (const path of paths) {
    const held = await findLockHolder(path);
    if (held) throw new Error(`${path}: ${held.message}. Stop this member first`);
    inspections.push(await inspectFolder(openReadOnlyDisk(path), path));
  }
  return inspections;
}
