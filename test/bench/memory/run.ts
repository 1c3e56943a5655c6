/** Measures the memory of members. ONLY selects sections. */
import { chosen } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { measureKeyspace } from './keyspace.ts';
import { measureLargeValues } from './large-values.ts';
import { measureWrites } from './writes.ts';
import { measurePerKey } from './per-key.ts';

interface Section {
  readonly name: string;
  readonly measure: (run: Run) => Promise<void> | void;
}

/** `keyspace` measures this process, so it runs before the others fill it with garbage. */
const SECTIONS: readonly Section[] = [
  { name: 'writes', measure: measureWrites },
  { name: 'keyspace', measure: measureKeyspace },
  { name: 'per-key', measure: measurePerKey },
  { name: 'large-values', measure: measureLargeValues },
];

export async function main(run: Run): Promise<void> {
  for (const { measure } of chosen(SECTIONS, ({ name }) => name)) await measure(run);
}
