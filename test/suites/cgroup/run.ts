/**
 * Rule S17 under cgroup v2, which also charges socket buffers to a pod. Boots Debian's kernel in QEMU, without a network, and runs
 * guest.ts there. The CPU is emulated, so this needs neither root nor KVM, and says nothing about speed.
 */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { build } from 'esbuild';
import { LocalCluster } from '../../support/local-cluster.ts';
import { RespClient } from '../../support/resp-client.ts';
import { PROGRAM } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import type { Outcome } from './guest.ts';
import { LIMIT_MIB, writeData } from './steps.ts';

const HERE = 'test/suites/cgroup';
const BUSYBOX = '/bin/busybox';
const TIMEOUT_MS = 45 * 60_000;

export async function main(run: Run): Promise<void> {
  const [kernel = ''] = await run.prepare(`${HERE}/kernel.sh`);
  const folder = mkdtempSync(join(tmpdir(), 'quorate-cgroup-'));
  run.defer(() => rmSync(folder, { recursive: true, force: true }));
  const disk = await createDisk(run, folder);
  const outcomeFile = join(folder, 'outcome.json');
  const words = [
    ['-nodefaults', '-no-reboot', '-display', 'none', '-nic', 'none'],
    ['-accel', 'tcg', '-cpu', 'Nehalem', '-smp', '1', '-m', '3G'],
    // The clock counts instructions, so the member does about as much between two checks of its memory as on a slow real CPU.
    ['-icount', 'shift=0'],
    ['-drive', `file=${disk},format=raw,if=none,id=disk,cache=unsafe`, '-device', 'nvme,drive=disk,serial=1'],
    ['-serial', 'stdio', '-serial', `file:${outcomeFile}`],
    ['-kernel', kernel, '-append', 'root=/dev/nvme0n1 rootwait rw init=/init.sh console=ttyS0 quiet panic=-1 mitigations=off'],
  ].flat();
  const hasRun = await run.succeeds('qemu-system-x86_64', words, { timeout: TIMEOUT_MS });
  const text = hasRun ? readFileSync(outcomeFile, 'utf8') : '';
  if (text === '') throw new Error('the virtual machine ended or timed out without a result');
  const { paragraphs, problems } = JSON.parse(text) as Outcome;
  for (const paragraph of paragraphs) run.report(paragraph);
  for (const problem of problems) run.fail(problem);
}

/** Writing the data in the virtual machine would take several minutes. */
async function createData(run: Run, folder: string): Promise<void> {
  const cluster = await LocalCluster.create({ program: PROGRAM, members: 1, hasPassword: false, memoryLimit: `${LIMIT_MIB}Mi` });
  run.defer(() => cluster.stop());
  const member = await cluster.leader();
  await writeData(await RespClient.connect({ host: '127.0.0.1', port: member.clientPort, commandTimeoutMs: TIMEOUT_MS }));
  await cluster.kill(member, 'SIGTERM');
  renameSync(member.folder, folder);
}

/** Returns an ext4 image with the programs and the member's data. */
async function createDisk(run: Run, folder: string): Promise<string> {
  const [root, disk] = [join(folder, 'root'), join(folder, 'disk.img')];
  const libraries = (await run.prepare('ldd', [process.execPath, BUSYBOX])).flatMap((line) => /\/\S+(?= \()/.exec(line) ?? []);
  const files = {
    ...Object.fromEntries(libraries.map((path) => [path, path])),
    // Without it, the loader finds only the libraries in the standard folders.
    'etc/ld.so.cache': '/etc/ld.so.cache',
    busybox: BUSYBOX,
    node: process.execPath,
    'member-node': process.execPath,
    'quorate.cjs': PROGRAM,
    'init.sh': `${HERE}/init.sh`,
    'in-group.sh': `${HERE}/in-group.sh`,
  };
  for (const [name, source] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    copyFileSync(source, join(root, name));
  }
  await build({ entryPoints: [`${HERE}/guest.ts`], outfile: join(root, 'guest.cjs'), bundle: true, platform: 'node' });
  await createData(run, join(root, 'data'));
  await run.prepare('/sbin/mkfs.ext4', ['-q', '-m0', '-d', root, disk, '8G']);
  return disk;
}
