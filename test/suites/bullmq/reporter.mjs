/** A reporter for Vitest that writes the state of every test (`Result` in run.ts) to the file in RESULTS. */
import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';

function resultOf(test) {
  const { state, errors } = test.result();
  const { startTime = 0, duration = 0 } = test.diagnostic() ?? {};
  const hasRun = state === 'passed' || state === 'failed';
  return {
    id: test.id,
    file: basename(test.module.moduleId),
    name: test.fullName.replaceAll(' > ', ' '),
    state: hasRun ? state : skipped.has(test.id) ? 'skipped' : 'pending',
    error: errors?.[0]?.message?.split('\n')[0] ?? '',
    startMs: startTime,
    endMs: startTime + duration,
  };
}

/** Tests that are skipped from the start, and not because an earlier one has failed. */
const skipped = new Set();

export default class Reporter {
  onTestModuleCollected(module) {
    for (const test of module.children.allTests('skipped')) skipped.add(test.id);
  }

  onTestRunEnd(modules) {
    const results = modules.flatMap((module) => [...module.children.allTests()].map(resultOf));
    writeFileSync(process.env.RESULTS, JSON.stringify(results));
  }
}
