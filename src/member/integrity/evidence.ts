/** Writes the details of a divergence (rule S15) to the volume for later analysis. No code reads this file. */
import { BUILD_VERSION } from '../../base/build.ts';
import type { Disk } from '../../replication/log/disk.ts';
import { writeDurably } from '../../replication/log/durable-file.ts';
import type { Divergence } from './state-hashes.ts';

export const EVIDENCE_FILE = 'divergence.json';

/** @throws DiskError */
export async function keepEvidence(disk: Disk, folder: string, divergence: Divergence): Promise<void> {
  const text = JSON.stringify({ formatVersion: 1, version: BUILD_VERSION, ...divergence });
  await writeDurably(disk, folder, EVIDENCE_FILE, Buffer.from(text));
}
