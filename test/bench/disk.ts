/**
 * Compares Quorate with Kvrocks on four times as much data as a server has memory. Each server gets a control group with the same limit,
 * because the kernel would otherwise cache all files of Kvrocks.
 */
import { programOf } from '../support/newer-servers.ts';
import { table } from '../support/report.ts';
import { countOf } from '../support/runner.ts';
import type { Run } from '../support/runner.ts';
import type { Case } from './load/cases.ts';
import { Kvrocks, versionOfKvrocks } from './load/kvrocks.ts';
import { describeMachine } from './load/machine.ts';
import { MemoryGroups } from './load/memory-groups.ts';
import { preparePrograms } from './load/programs.ts';
import { flawsOf, latencyTable, throughputTable } from './load/report.ts';
import { measureAll } from './load/rounds.ts';
import { Quorate } from './load/systems.ts';

const MIB = 1024 * 1024;
const MEMORY_MIB = 512;
const VALUE_BYTES = 1000;
const HOT_KEYS = 20_000;
const SECONDS = 4;
/** Its buffers fit into the memory. */
const KVROCKS = {
  workers: '4',
  'rocksdb.block_cache_size': '192',
  'rocksdb.write_buffer_size': '32',
  // All keys have the same value, which would compress to almost nothing.
  'rocksdb.compression': 'no',
};

export async function main(run: Run): Promise<void> {
  const [dataMib, rounds] = [countOf('DATA_MIB', 4 * MEMORY_MIB, 32), countOf('ROUNDS', 5)];
  const keys = Math.round((dataMib * MIB) / VALUE_BYTES);
  const groups = new MemoryGroups(MEMORY_MIB * MIB);
  run.defer(() => groups.remove());
  const [programs, kvrocks] = [await preparePrograms(run), programOf('kvrocks', 'kvrocks')];
  const systems = [
    new Quorate(programs, 'Quorate', { limits: { dataBytesMax: 2 * dataMib * MIB } }),
    new Kvrocks(programs, kvrocks, KVROCKS),
  ];
  for (const system of systems) run.defer(() => system.stop());
  const common = { connections: 50, valueBytes: VALUE_BYTES };
  const cases: readonly Case[] = [
    { ...common, name: 'GET of any key', operation: 'get', keys },
    { ...common, name: 'SET of any key', operation: 'set', keys },
    // The fill has written the first keys first, so no system has them cached until this case warms up.
    { ...common, name: 'GET of hot keys', operation: 'get', keys: HOT_KEYS, warmUpSeconds: 3 },
    { ...common, name: 'SET of hot keys', operation: 'set', keys: HOT_KEYS },
  ];
  run.report(describeMachine(programs));
  const facts = {
    Kvrocks: versionOfKvrocks(kvrocks),
    Keys: keys,
    'Hot keys': HOT_KEYS,
    'Bytes of a value': VALUE_BYTES,
    'MiB of memory for each server': MEMORY_MIB,
    Rounds: `${rounds} rounds of ${SECONDS} s`,
  };
  run.report(table(['Setup', ''], Object.entries(facts)));
  const plan = { load: programs.load, systems, cases, rounds, seconds: SECONDS, signal: run.signal };
  const results = await measureAll({ ...plan, adopt: (processId) => groups.adopt(processId) });
  run.report(throughputTable(results));
  run.report(latencyTable(results));
  for (const flaw of flawsOf(results, rounds)) run.fail(flaw);
}
