/** `quorate import` as a process whose terminal or pipe goes away. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from '@jest/globals';
import { buildProgram } from '../../support/program.ts';
import { eventually } from '../../support/system.ts';
import { startProxy, startQuorate, startRedis } from './import-servers.ts';

test.each([
  ['SIGINT', 0],
  ['SIGHUP', 1],
] as const)('after %s, an import cleans up even if its output is closed, and exits with %d', async (signal, code) => {
  const [source, target] = await Promise.all([startRedis(), startQuorate()]);
  const proxy = await startProxy(target);
  await source.run('SET session ann EX 1000');
  const child = spawn(process.execPath, [buildProgram(), 'import', source.address, '--to', proxy.address]);
  try {
    let printed = '';
    child.stderr.on('data', (chunk: Buffer) => (printed += chunk.toString()));
    await eventually('the import follows', () => Promise.resolve(printed.includes('Ctrl-C')), 30_000);
    child.stdout.destroy();
    child.stderr.destroy();
    proxy.onRequest = (request) => {
      if (signal === 'SIGHUP' && request.includes('SCAN')) child.kill(signal);
    };
    await source.run('SET last 1');
    child.kill(signal);
    expect(await once(child, 'exit')).toEqual([code, null]);
    expect(await target.run('GET last')).toBe('1');
    expect(await target.run('PEXPIRETIME session')).toBe(await source.run('PEXPIRETIME session'));
  } finally {
    child.kill('SIGKILL');
  }
});
