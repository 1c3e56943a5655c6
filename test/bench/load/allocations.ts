/** What Quorate's members allocate for each command. Unlike a time, that hardly depends on the machine or on its other work. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { PASSWORD } from '../../support/local-cluster.ts';
import { describeReply, RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';

/** Of all members together, since their start. */
export interface Allocations {
  readonly heapBytes: number;
  readonly commands: number;
}

/** Returns a program that runs this one, and counts. */
export function withProbe(program: string): string {
  process.env['MEASURED_PROGRAM'] = resolve(program);
  process.env['ALLOCATIONS_FOLDER'] = tmpdir();
  return 'test/bench/load/allocation-probe.cjs';
}

export async function allocationsOf(
  members: readonly { readonly processId: number; readonly clientPort: number }[],
): Promise<Allocations> {
  let heapBytes = 0;
  let commands = 0;
  for (const { processId, clientPort: port } of members) {
    const file = join(tmpdir(), `allocated-${processId}`);
    process.kill(processId, 'SIGUSR2');
    await eventually('the member reports its allocations', () => existsSync(file));
    heapBytes += Number(readFileSync(file, 'utf8'));
    rmSync(file);
    const client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD });
    commands += Number(/total_commands_processed:(\d+)/.exec(describeReply(await client.ask('INFO', 'stats')))?.[1]);
    client.close();
  }
  return { heapBytes, commands };
}
