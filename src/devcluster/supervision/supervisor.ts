/**
 * Kills the containers if the devcluster itself is killed. A shell script reads from a pipe that only this process keeps open.
 * Each container first writes its process id to the pipe and then starts its program. If the pipe is closed before the word
 * `over` is received, this process has died, and the script kills the recorded processes. It identifies them by id and start
 * time. The script also records the processes in a file. If the script is killed as well, the next start can still kill them.
 */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { readFileSync, existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { join } from 'node:path';
import { present } from '../../base/assert.ts';
import { killIfSame, startTimeOf } from './process-identity.ts';
import type { ProcessIdentity } from './process-identity.ts';
import { findLockHolder, LOCK_FILE } from '../../replication/log/folder-lock.ts';
import { ClusterFolders } from '../runtime/folders.ts';

/** `$1` is the file that records the processes. `$2` is a folder to remove if the devcluster is killed, or empty. */
const SCRIPT = `
trap '' INT TERM HUP
started() {
  if [ -d /proc/self ]; then
    read -r line 2>/dev/null < "/proc/$1/stat" || return 0
    set -- \${line##*) }
    echo "\${20}"
  else
    ps -o lstart= -p "$1" 2>/dev/null | tr -s ' ' '_' | sed 's/^_//; s/_$//'
  fi
}
record() { printf '%s\\n' "$known" > "$file.draft" && mv "$file.draft" "$file"; }
file=$1
folder=$2
known=
over=
while read -r word pid; do
  case $word in
    +) known="$known $pid:$(started "$pid")"; record;;
    -) left=; for each in $known; do [ "\${each%%:*}" = "$pid" ] || left="$left $each"; done; known=$left; record;;
    over) over=yes;;
  esac
done
[ -z "$over" ] || exit 0
for each in $known; do
  pid=\${each%%:*}
  [ -z "\${each#*:}" ] || [ "$(started "$pid")" != "\${each#*:}" ] || kill -s KILL -- "-$pid"
done
[ -z "$folder" ] || rm -rf -- "$folder"
`;

/** Writes the process id to the pipe, then starts the program without the pipe. */
const ANNOUNCE = 'echo "+ $$" >&3; exec "$@" 3>&-';

export class Supervisor {
  readonly #shell: ChildProcess;
  readonly #pipe: Writable;

  /** @param folder the folder to remove if the devcluster is killed; null to remove nothing */
  constructor(recordFile: string, folder: string | null) {
    this.#shell = spawn('/bin/sh', ['-c', SCRIPT, 'sh', recordFile, folder ?? ''], {
      // Run the shell in its own session, so that Ctrl-C in the terminal does not reach it.
      detached: true,
      stdio: ['pipe', 'ignore', 'ignore'],
      env: { PATH: '/usr/local/bin:/usr/bin:/bin' },
    });
    this.#pipe = present(this.#shell.stdin, 'the shell has a pipe');
    // Ignore write errors, which only occur if the shell was killed.
    this.#pipe.on('error', () => undefined);
  }

  get pid(): number {
    return present(this.#shell.pid, '/bin/sh exists');
  }

  /** Wraps a command so that it first announces its process id. The process needs the returned pipe as file descriptor 3. */
  withAnnouncement(command: readonly string[]): { readonly command: readonly string[]; readonly pipe: Writable } {
    return { command: ['/bin/sh', '-c', ANNOUNCE, 'sh', ...command], pipe: this.#pipe };
  }

  forget(pid: number): void {
    this.#pipe.write(`- ${pid}\n`);
  }

  /** Ends the shell without killing anything. Call this after all containers have stopped. Resolves when the shell has exited. */
  async stop(): Promise<void> {
    if (this.#shell.exitCode !== null || this.#shell.signalCode !== null) return;
    const gone = new Promise<void>((resolve) => this.#shell.once('exit', () => resolve()));
    this.#pipe.end('over\n');
    await gone;
  }
}

export function recordedProcesses(file: string): readonly ProcessIdentity[] {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch {
    return [];
  }
  return text
    .trim()
    .split(/\s+/)
    .flatMap((word) => {
      const colon = word.indexOf(':');
      const [pid, startTime] = [Number(word.slice(0, colon)), word.slice(colon + 1)];
      return Number.isInteger(pid) && pid > 1 && startTime !== '' ? [{ pid, startTime }] : [];
    });
}

const EXIT_POLL_MS = 20;
const EXIT_POLLS_MAX = 250;

/**
 * Kills the processes that the last devcluster in this folder left running, and waits until they are gone.
 * @returns the number of processes
 */
export async function killRecorded(file: string): Promise<number> {
  const killed = recordedProcesses(file).filter(killIfSame);
  const isThere = ({ pid, startTime }: ProcessIdentity): boolean => startTimeOf(pid) === startTime;
  for (let look = 0; look < EXIT_POLLS_MAX && killed.some(isThere); look += 1) {
    await new Promise((resolve) => setTimeout(resolve, EXIT_POLL_MS));
  }
  return killed.length;
}

interface Leftovers {
  readonly folders: number;
  readonly processes: number;
}

/**
 * Cleans up after devclusters that were killed together with their supervisor. It removes their temporary folders and kills the
 * processes that are recorded there. Skips folders of other users and of running devclusters.
 * @param parent the folder that contains the temporary folders
 */
export async function removeLeftovers(parent: string, prefix: string): Promise<Leftovers> {
  let [folders, processes] = [0, 0];
  for (const name of readdirSync(parent).filter((one) => one.startsWith(prefix))) {
    const root = join(parent, name);
    if (!isOurs(root) || !existsSync(join(root, LOCK_FILE)) || (await findLockHolder(root)) !== null) continue;
    processes += await killRecorded(new ClusterFolders(root).processes);
    rmSync(root, { recursive: true, force: true, maxRetries: 3 });
    folders += 1;
  }
  return { folders, processes };
}

function isOurs(folder: string): boolean {
  const stat = statSync(folder, { throwIfNoEntry: false });
  return stat?.isDirectory() === true && stat.uid === process.getuid?.();
}
