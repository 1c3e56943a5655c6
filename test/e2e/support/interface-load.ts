/** Clients that keep writing files, objects or etcd keys, and remember what was acknowledged. */
import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../src/base/error-message.ts';
import { waitFor } from './kubernetes.ts';

const PAUSE_MS = 100;

export const sha256 = (content: Buffer): string => createHash('sha256').update(content).digest('hex');

export class Load {
  /** The SHA-256 of the content, by name. */
  readonly acknowledged = new Map<string, string>();
  readonly errors: string[] = [];
  stop: () => Promise<void> = () => Promise.resolve();

  async acknowledgeMore(count: number): Promise<void> {
    const wanted = this.acknowledged.size + count;
    await waitFor(`${count} more writes are acknowledged`, async () => {
      if (this.acknowledged.size < wanted) throw new Error(this.errors.at(-1) ?? 'no errors');
      return Promise.resolve(true);
    });
  }

  get summary(): string {
    return `${this.acknowledged.size} acknowledged, ${this.errors.length} failed ${JSON.stringify([...new Set(this.errors)].slice(0, 5))}`;
  }
}

/** Writes random content of these sizes in turn, each time under a new name. */
export function startWrites(sizes: readonly number[], write: (name: string, content: Buffer) => Promise<void>): Load {
  const load = new Load();
  const stopped = new AbortController();
  const run = async (): Promise<void> => {
    for (let number = 0; !stopped.signal.aborted; number += 1) {
      const [name, content] = [`item-${number}`, randomBytes(sizes[number % sizes.length]!)];
      await write(name, content).then(
        () => load.acknowledged.set(name, sha256(content)),
        (error: unknown) => load.errors.push(errorMessage(error)),
      );
      await sleep(PAUSE_MS);
    }
  };
  const running = run();
  load.stop = async () => {
    stopped.abort();
    await running;
  };
  return load;
}

/** Every tenth file has more than one block of JuiceFS, and more than one chunk. */
const WRITE_FILES = `
  rm -f /tmp/stop; i=0
  until [ -e /tmp/stop ]; do
    i=$((i + 1)); name=$1/$HOSTNAME-$i
    head -c $((i % 10 == 0 ? 5000000 : i * 7919 % 300000)) /dev/urandom >/tmp/content
    if mkdir -p "$1" && dd if=/tmp/content of="$name" bs=1M conv=fsync 2>/tmp/error; then echo "$(sha256sum </tmp/content | cut -c1-64) $name"
    else head -n 1 /tmp/error; fi
    sleep 0.1
  done`;

/** A file counts as acknowledged once its `fsync` has succeeded. */
export function startFiles(namespace: string, pod: string, folder: string): Load {
  const load = new Load();
  const exec = (...words: string[]) => spawn('kubectl', ['--namespace', namespace, 'exec', pod, '-c', 'writer', '--', ...words]);
  const child = exec('sh', '-c', WRITE_FILES, 'sh', folder);
  const closed = once(child, 'close');
  child.stderr.on('data', (text) => load.errors.push(String(text)));
  createInterface(child.stdout).on('line', (line) => {
    const [, checksum, name] = /^([0-9a-f]{64}) (.+)$/.exec(line) ?? [];
    if (checksum && name) load.acknowledged.set(name, checksum);
    else load.errors.push(line);
  });
  load.stop = async () => {
    await Promise.all([once(exec('touch', '/tmp/stop'), 'close'), closed]);
  };
  return load;
}
