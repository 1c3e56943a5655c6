/**
 * Where the readers outside the cluster, the archiver and the link of a site, would continue in the log. The file has a temporary name, like
 * all that is kept for them, so a release that doesn't know it deletes it.
 */
import * as z from 'zod';
import { jsonOrText } from '../../base/json.ts';
import type { Disk } from './disk.ts';
import { pathIn, readWholeFile, TEMPORARY_SUFFIX, writeDurably } from './durable-file.ts';

export const HOLDS_FILE = `readers${TEMPORARY_SUFFIX}`;

/** By reader: it needs the entries after this index. */
export type LogHolds = ReadonlyMap<string, number>;

const holdsSchema = z.record(z.string(), z.int().min(0));

/** Empty if the file is missing or damaged. @throws DiskError */
export async function readHolds(disk: Disk, folder: string, names: readonly string[]): Promise<LogHolds> {
  const text = names.includes(HOLDS_FILE) ? (await readWholeFile(disk, pathIn(folder, HOLDS_FILE))).toString() : '';
  return new Map(Object.entries(holdsSchema.safeParse(jsonOrText(text)).data ?? {}));
}

/** @throws DiskError */
export function writeHolds(disk: Disk, folder: string, holds: LogHolds): Promise<void> {
  if (holds.size === 0) return disk.remove(pathIn(folder, HOLDS_FILE));
  return writeDurably(disk, folder, HOLDS_FILE, Buffer.from(JSON.stringify(Object.fromEntries(holds))));
}
