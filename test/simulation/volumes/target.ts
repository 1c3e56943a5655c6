/** What the workload for full volumes needs from a cluster. The simulator and `make suite NAME=full-volumes` each provide one. */
import type { CallOutcome } from '../../support/resp-client.ts';

export type Command = readonly (string | Buffer)[];

/** A command without a reply after this time counts as unanswered. */
export const REPLY_MS_MAX = 60_000;

export interface Target {
  /** Whether the member has reopened its data for a snapshot since this time, which closes its connections. */
  hasReopened?(name: string, sinceMs: number): boolean;
  readonly names: readonly string[];
  readonly nowMs: number;
  sleep(delayMs: number): Promise<void>;
  /** Sends the commands together, on one connection. */
  send(name: string, commands: readonly Command[]): Promise<readonly CallOutcome[]>;
  /** Kills the member, and starts it again after that time. */
  kill(name: string, downMs: number): Promise<void>;
  /** Begins a backup. The result reads the rest of it, and returns false if the member has refused or cancelled it. */
  beginBackup(): Promise<() => Promise<boolean>>;
  count(what: string): void;
  /** The workload begins this step. */
  announce(step: string): void;
}

const RETRY_MS = 250;
const RETRIES_MS_MAX = 120_000;

/** @param attempt returns what is still wrong, or null. @throws if something stays wrong */
export async function insist(
  target: Target,
  rule: string,
  attempt: () => Promise<string | null>,
  waitMs = RETRIES_MS_MAX,
): Promise<void> {
  const endMs = target.nowMs + waitMs;
  for (let problem = await attempt(); problem !== null; problem = await attempt()) {
    if (target.nowMs > endMs) throw new Error(`${rule}, but after ${waitMs / 1000} s: ${problem}`);
    await target.sleep(RETRY_MS);
  }
}
