/** `make evidence` runs the published parts. PART=NAME,… runs these parts, even if they have passed, and PART=list shows all with their results. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, rmSync } from 'node:fs';
import { commit, machine } from '../support/runner.ts';
import { environmentOfParts } from './environment.ts';
import { PARTS, PUBLISHED_PARTS } from './parts.ts';
import type { Part } from './parts.ts';
import { isClean, LATEST, Results } from './results.ts';
import { obstacleOf, runParts } from './run-parts.ts';
import type { Surroundings } from './run-parts.ts';

const LOG_LINES_SHOWN = 20;
/** Linux divides the CPU among sessions first, and each part has its own, so `nice` alone has no effect. */
const LOWEST_PRIORITY = '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 19';
const results = new Results(LATEST);

async function make({ name, command, kind }: Part): ReturnType<Surroundings['make']> {
  const [log, report] = [`${results.folder}/${name}.log`, `${results.folder}/running/${name}.md`];
  rmSync(report, { force: true });
  const output = openSync(log, 'w');
  const env = { ...environmentOfParts(process.env), REPORT: report };
  const words = ['-c', `${kind === 'simulation' ? LOWEST_PRIORITY : 'exec'} make "$@"`, 'sh', ...command.split(' ')];
  // In a group of its own, so that a signal reaches the job, which cleans up.
  const child = spawn('sh', words, { stdio: ['ignore', output, output], env, detached: true });
  const state = { isInterrupted: false };
  const interrupt = (): void => {
    state.isInterrupted = true;
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGTERM');
  };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interrupt);
  const [code] = (await once(child, 'close')) as [number | null];
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.off(signal, interrupt);
  closeSync(output);
  // The first two paragraphs name the command and the machine.
  const paragraphs = existsSync(report) ? readFileSync(report, 'utf8').trim().split('\n\n').slice(2) : [];
  rmSync(report, { force: true });
  if (state.isInterrupted) return null;
  if (code === 0) return { outcome: 'passed', report: paragraphs.join('\n\n') };
  const lastLines = readFileSync(log, 'utf8').replaceAll(process.cwd(), '.').trimEnd().split('\n').slice(-LOG_LINES_SHOWN);
  return { outcome: 'failed', report: [...paragraphs, ['```text', ...lastLines, '```'].join('\n')].join('\n\n') };
}

async function main(wanted: readonly string[] | null): Promise<number> {
  const unknown = wanted?.find((name) => !PARTS.some((part) => part.name === name));
  if (unknown !== undefined) {
    if (unknown !== 'list') console.error(`PART must name some of these (got ${unknown}):`);
    console.log(results.overview(PARTS));
    return unknown === 'list' ? 0 : 2;
  }
  const parts = wanted ? PARTS.filter(({ name }) => wanted.includes(name)) : PUBLISHED_PARTS;
  const around: Surroundings = {
    // Each part builds the source again, and that may have changed since the run began.
    get commit() {
      return commit();
    },
    machine: machine(),
    env: process.env,
    isRoot: process.getuid?.() === 0,
    make,
    say: console.log,
  };
  const obstacles = new Set(parts.flatMap((part) => obstacleOf(part, around) ?? []));
  if (!isClean(around.commit)) obstacles.add('needs all changes to be committed');
  if (wanted === null && obstacles.size > 0) {
    console.error(`a run that can be published ${[...obstacles].join(', and ')}; PART=NAME runs single parts`);
    return 2;
  }
  console.log(`the output of each part goes to ${results.folder}/NAME.log`);
  const isComplete = await runParts(parts, results, around, wanted !== null);
  results.writePage(PARTS);
  console.log(`\n${results.overview(parts)}\n\nthe reports are in ${results.folder}/README.md`);
  if (!isComplete) console.log('interrupted; `make evidence` continues with this part');
  return isComplete && parts.every((part) => results.of(part)?.outcome !== 'failed') ? 0 : 1;
}

process.exitCode = await main(process.env['PART']?.match(/[^,]+/g) ?? null);
