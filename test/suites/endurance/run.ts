import { existsSync, readFileSync, rmSync } from 'node:fs';
import type { Run } from '../../support/runner.ts';
import { runOnKind } from '../kind.ts';
import { ROUNDS_FILE } from './report.ts';

export async function main(run: Run): Promise<void> {
  rmSync(ROUNDS_FILE, { force: true });
  await runOnKind(run, 'endurance');
  if (existsSync(ROUNDS_FILE)) run.report(readFileSync(ROUNDS_FILE, 'utf8'));
}
