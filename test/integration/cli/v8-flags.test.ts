/** With `--freeze-flags-after-init`, V8 aborts the process if a flag is changed after its start. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { MEMBER_FLAGS, supportedFlags } from '../../../src/system/v8-flags.ts';
import { buildProgram } from '../../support/program.ts';

test('the Node.js of the image has every flag, and an unknown one is left out', () => {
  expect(supportedFlags([...MEMBER_FLAGS, '--no-such-flag', '--heap-growing=1'])).toEqual(MEMBER_FLAGS);
});

test('a member gets its flags on the command line, changes none later, and keeps its process ID', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-v8-flags-'));
  const [secret, file] = [join(folder, 'secret'), join(folder, 'member.yaml')];
  const ports = { clientPort: 0, peerPort: 0, httpPort: 0 };
  const files = { dataFolder: join(folder, 'data'), peerSecretFile: secret, adminTokenFile: secret };
  writeFileSync(secret, 'a secret');
  writeFileSync(file, JSON.stringify({ name: 'a', peers: '{name}', memoryLimitBytes: 2 ** 29, ...ports, ...files }));
  const child = spawn(process.execPath, ['--freeze-flags-after-init', buildProgram(), 'node', '--config', file]);
  try {
    let output = '';
    await new Promise((resolve) => {
      child.once('close', resolve);
      for (const stream of [child.stdout, child.stderr])
        stream.on('data', (text: Buffer) => (output += text.toString()).includes('"listening"') && resolve(null));
    });
    expect(output).toContain('"listening"');
    expect(readFileSync(`/proc/${child.pid}/cmdline`, 'utf8').split('\0')).toEqual(expect.arrayContaining([...MEMBER_FLAGS]));
  } finally {
    if (child.kill('SIGKILL')) await once(child, 'close');
    rmSync(folder, { recursive: true });
  }
});
