/** Measures the peak memory of full members while many clients move large values at once. */
import { randomBytes, randomInt } from 'node:crypto';
import { present } from '../../../src/base/assert.ts';
import { errorMessage } from '../../../src/base/error-message.ts';
import { PASSWORD } from '../../support/local-cluster.ts';
import { oneLine, table, whole } from '../../support/report.ts';
import type { Row } from '../../support/report.ts';
import { RespClient } from '../../support/resp-client.ts';
import { countOf } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { MIB, startMembers } from './members.ts';

const KIB = 1024;
const CLIENTS = 20;
/** With the list and the writes in flight, just below the 204 MiB that 512Mi allow. */
const STRINGS_BYTES = 160 * MIB;
const LIST_BYTES = 19 * MIB;

interface Case {
  readonly name: string;
  readonly valueBytes: number;
  readonly step: (client: RespClient, keys: readonly string[], value: Buffer) => Promise<unknown>;
}

const overwrite: Case['step'] = (client, keys, value) => client.ask('SET', present(keys[randomInt(keys.length)], 'a key'), value);

const CASES: readonly Case[] = [
  { name: 'Overwrite values of 64 KiB', valueBytes: 64 * KIB, step: overwrite },
  { name: 'Overwrite values of 1 MiB', valueBytes: MIB, step: overwrite },
  { name: 'Each read 42 MiB with one `MGET`', valueBytes: MIB, step: (client, keys) => client.ask('MGET', ...keys.slice(0, 42)) },
  {
    name: 'Each read a list of 19 MiB in a transaction',
    valueBytes: 64 * KIB,
    step: (client) => Promise.all([client.ask('MULTI'), client.ask('LRANGE', 'list', 0, -1), client.ask('EXEC')]),
  },
];

interface Result {
  /** Of the leader and of a follower. */
  readonly peaks: Row;
  readonly times: number;
  readonly failed: number;
  readonly errors: ReadonlySet<string>;
}

export async function measureLargeValues(run: Run): Promise<void> {
  const loadMs = countOf('LOAD_SECONDS', 15) * 1000;
  const [steps, summary]: [Row[], Row[]] = [[], []];
  for (const each of CASES) {
    const { peaks, times, failed, errors } = await measure(run, each, loadMs);
    steps.push([each.name, whole(times), whole(failed), [...errors].join('; ')]);
    summary.push([each.name, ...peaks]);
  }
  run.report(`## Large values\n\n${table(['Load', 'Times', 'Failed', 'Errors'], steps)}`);
  run.report(table([`${CLIENTS} clients of a full leader`, 'Peak of the leader, MiB', 'Peak of a follower, MiB'], summary));
}

async function measure(run: Run, { name, valueBytes, step }: Case, loadMs: number): Promise<Result> {
  const { clientPort, memory, stop } = await startMembers(run);
  const address = { host: '127.0.0.1', port: clientPort, password: PASSWORD, commandTimeoutMs: 120_000 };
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => RespClient.connect(address)));
  const [keys, value] = [Array.from({ length: STRINGS_BYTES / valueBytes }, (_, at) => `key-${at}`), randomBytes(valueBytes)];
  const loader = present(clients[0], 'a client');
  for (const key of keys) await loader.ask('SET', key, value);
  for (let bytes = 0; bytes < LIST_BYTES; bytes += valueBytes) await loader.ask('RPUSH', 'list', value);
  const endMs = performance.now() + loadMs;
  const errors = new Set<string>();
  let [times, failed, unanswered] = [0, 0, 0];
  // Near its memory limit, a member may reject writes. These clients read at once, so each command must get a reply.
  const repeat = async (client: RespClient): Promise<void> => {
    for (; client.isOpen && performance.now() < endMs; times += 1)
      await step(client, keys, value).catch((error: unknown) => {
        errors.add(oneLine(errorMessage(error)));
        failed += 1;
        if (!client.isOpen) unanswered += 1;
      });
    client.close();
  };
  await Promise.all(clients.map(repeat));
  if (unanswered > 0) run.fail(`${name}: ${unanswered} of ${CLIENTS} clients got no reply (${[...errors].join('; ')})`);
  const peaks = memory('VmHWM');
  await stop();
  return { peaks, times, failed, errors };
}
