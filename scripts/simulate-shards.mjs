// Bundles and runs test/simulation/shards/run.ts, which describes the variables.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { planting, SIMULATED } from './bundle-simulation.mjs';
import { runChild } from './run-child.mjs';

const { QUORATE_MUTANT_EDITS } = process.env;
const edits = QUORATE_MUTANT_EDITS ? JSON.parse(readFileSync(QUORATE_MUTANT_EDITS, 'utf8')) : [];
const folder = mkdtempSync(join(tmpdir(), 'quorate-shards-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
const outfile = join(folder, 'run.cjs');
const entryPoints = ['test/simulation/shards/run.ts'];
await build({ ...SIMULATED, format: 'cjs', keepNames: false, plugins: [planting(edits)], entryPoints, outfile });
runChild([outfile]);
