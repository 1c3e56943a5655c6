import type { Run } from '../../support/runner.ts';
import { runOnKind } from '../kind.ts';

export async function main(run: Run): Promise<void> {
  await runOnKind(run, 'soak');
}
