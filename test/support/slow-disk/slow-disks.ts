/** Real ext4 volumes on simulated network disks. Each is a loop device on a FUSE file that delays its replies. Needs root on Linux. */
import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statfsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../runner.ts';
import type { Run } from '../runner.ts';
import { eventually } from '../system.ts';

const MIB = 1024 * 1024;
/** The first two are the baseline of AWS' gp3. The latency is an assumption. */
export const DISK = { operationsPerSecond: 3000, mibPerSecond: 125, latencyMs: 0.8 } as const;
export const DISK_TEXT = `${DISK.operationsPerSecond} operations and ${DISK.mibPerSecond} MiB a second`;

function call(command: string, ...words: readonly string[]): string {
  return execFileSync(command, words, { encoding: 'utf8' }).trim();
}

/** It starts without limits, so that data loads quickly. */
export class SlowVolume {
  /** Empty at first. */
  readonly folder: string;
  readonly #programs: string;
  readonly #server: ChildProcess;
  #evictor: ChildProcess | null = null;

  private constructor(folder: string, programs: string, server: ChildProcess) {
    [this.folder, this.#programs, this.#server] = [folder, programs, server];
  }

  /** The volume is removed when the run ends. @param programs the folder with the compiled programs */
  static async create(run: Run, programs: string, bytes: number): Promise<SlowVolume> {
    const home = mkdtempSync(join(programs, 'volume-'));
    const [image, file, mounted] = [join(home, 'image'), join(home, 'file'), join(home, 'mounted')];
    for (const path of [image, file]) writeFileSync(path, '');
    truncateSync(image, bytes);
    // The kernel would otherwise initialize the file system during the measurement.
    call('/sbin/mkfs.ext4', '-q', '-m0', '-b4096', '-Elazy_itable_init=0,lazy_journal_init=0', image);
    const limits = [DISK.operationsPerSecond, DISK.mibPerSecond * MIB, DISK.latencyMs / 1000].map(String);
    // A real disk doesn't wait for a core. It is detached because it must outlive Ctrl-C, until the volume is unmounted.
    const server = spawn('nice', ['-n', '-15', join(programs, 'slow-file'), image, file, ...limits], {
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    await eventually('the simulated disk is mounted', () => server.exitCode !== null || statSync(file).size > 0);
    if (server.exitCode !== null) throw new UsageError('failed to mount the simulated disk with FUSE');
    const volume = new SlowVolume(join(mounted, 'data'), programs, server);
    mount(file, mounted);
    run.defer(async () => {
      await volume.lift();
      call('umount', '--lazy', mounted);
    });
    mkdirSync(volume.folder);
    return volume;
  }

  /** Of all files and folders, including the blocks that they have reserved. */
  get usedBytes(): number {
    const { blocks, bfree, bsize } = statfsSync(this.folder);
    return (blocks - bfree) * bsize;
  }

  /** Applies the limits, and keeps the files out of the kernel's cache. */
  limit(): void {
    // Earlier writes must not use up the budget.
    call('sync', '--file-system', this.folder);
    this.#server.kill('SIGUSR1');
    this.#evictor ??= spawn(join(this.#programs, 'evict-files'), [this.folder], { stdio: ['pipe', 'ignore', 'inherit'] });
  }

  async lift(): Promise<void> {
    const evictor = this.#evictor;
    this.#evictor = null;
    this.#server.kill('SIGUSR2');
    if (evictor?.kill() === true) await once(evictor, 'exit');
  }
}

/** The loop device and the FUSE file are released at once. The kernel keeps both until `folder` is unmounted. */
function mount(file: string, folder: string): void {
  try {
    const device = call('/sbin/losetup', '--find', '--show', '--direct-io=on', file);
    try {
      mkdirSync(folder);
      // A network disk has no cache to flush.
      call('mount', '-o', 'nobarrier', device, folder);
    } finally {
      call('/sbin/losetup', '--detach', device);
    }
  } finally {
    call('umount', '--lazy', file);
  }
}

/** The volumes of one run. Whatever uses them must be stopped by a cleanup that is deferred later. */
export class SlowDisks {
  readonly #run: Run;
  readonly #folder: string;
  readonly #volumeBytes: number;
  readonly #volumes: SlowVolume[] = [];

  constructor(run: Run, volumeBytes: number) {
    if (process.getuid?.() !== 0 || !existsSync('/dev/fuse'))
      throw new UsageError('the simulated disk needs root on Linux, FUSE and loop devices');
    [this.#run, this.#volumeBytes, this.#folder] = [run, volumeBytes, mkdtempSync(join(tmpdir(), 'quorate-disks-'))];
    run.defer(() => rmSync(this.#folder, { recursive: true }));
    for (const name of ['slow-file', 'evict-files'])
      call('gcc', '-std=gnu23', '-O2', '-o', join(this.#folder, name), join(import.meta.dirname, `${name}.c`), '-lfuse3', '-lm');
  }

  async add(): Promise<SlowVolume> {
    const volume = await SlowVolume.create(this.#run, this.#folder, this.#volumeBytes);
    this.#volumes.push(volume);
    return volume;
  }

  /** Applies the limits to these volumes while `act` runs. */
  async limited<Value>(act: () => Promise<Value>, volumes: readonly SlowVolume[] = this.#volumes): Promise<Value> {
    for (const volume of volumes) volume.limit();
    try {
      return await act();
    } finally {
      await Promise.all(volumes.map((volume) => volume.lift()));
    }
  }
}
