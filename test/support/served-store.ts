/** Runs `quorate serve` as a user does. */
import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { RespClient } from './resp-client.ts';
import { eventually } from './system.ts';

export class ServedStore {
  /** Everything that it has printed. */
  output = '';
  readonly child: ChildProcess;
  /** Resolves with the exit code once the members have ended too, because they share its output. */
  readonly closed: Promise<number | null>;

  constructor(command: readonly string[], cwd: string, env: Readonly<Record<string, string>> = {}) {
    const [file = '', ...words] = command;
    this.child = spawn(file, words, { cwd, env: { PATH: process.env['PATH'], ...env }, detached: true });
    for (const stream of [this.child.stdout, this.child.stderr]) stream?.on('data', (bytes) => (this.output += String(bytes)));
    this.closed = new Promise((resolve) => this.child.once('close', resolve));
  }

  async ready(): Promise<this> {
    await this.printed('Ready to accept connections');
    return this;
  }

  async printed(text: string): Promise<void> {
    await eventually(`quorate serve prints ${text}`, () => this.output.includes(text) || this.child.exitCode !== null);
    if (!this.output.includes(text)) throw new Error(`quorate serve has ended:\n${this.output}`);
  }

  /** Like Ctrl-C, which reaches the whole process group. */
  stop(): Promise<number | null> {
    if (this.child.pid && this.child.exitCode === null && this.child.signalCode === null) process.kill(-this.child.pid, 'SIGINT');
    return this.closed;
  }
}

/** Sends one command over a new connection, and returns the text of the reply. */
export async function askStore(at: { host?: string; port: number; password?: string }, ...words: string[]): Promise<string> {
  const client = await RespClient.connect({ host: '127.0.0.1', ...at });
  try {
    const outcome = await client.call(...words);
    if (!('reply' in outcome)) return JSON.stringify(outcome);
    const { reply } = outcome;
    return 'bytes' in reply ? String(reply.bytes) : 'text' in reply ? reply.text : JSON.stringify(reply);
  } finally {
    client.close();
  }
}
