/**
 * Keeps probes and heartbeats going while a command blocks the thread with reads or writes of pages (rule S18). Node.js needs its event loop
 * for connections, so a short-lived process takes over the HTTP port, and sends signs of life to the other members.
 * Nothing may read pages in the middle of a command, so the answers use a status that is at most a second older than the block.
 */
import { spawn } from 'node:child_process';
import type { Writable } from 'node:stream';
import type { NodeStatus } from '../api/node-status.ts';
import type { Clock } from '../base/clock.ts';
import { errorMessage } from '../base/error-message.ts';
import { LEADERLESS_READY_MS } from '../member/settings/limits.ts';
import type { Log } from '../member/status/log.ts';
import type { SignOfLife } from '../replication/peers/sign-of-life.ts';
import type { MemberTls } from '../system/tls/member-tls.ts';
import { standInProgram } from './stand-in-program.ts';
import type { StandInOrder } from './stand-in-program.ts';

const REFRESH_MS = 1000;
/** Starting the process takes about 50 ms of another core, which a shorter block isn't worth. */
const START_AFTER_MS = 250;
const REPORT_MS = 50;
const SILENCE_MS_MAX = 5000;
const LOGGED_MS_MIN = 1000;

export interface StandInParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly tls: Pick<MemberTls, 'contextOptions'> | undefined;
  /** Of the socket on which the HTTP server listens; null if there is none. */
  readonly descriptor: () => number | null;
  readonly signsOfLife: () => readonly SignOfLife[];
  /** Called between commands. `answerClients` is then called during blocks, and must not use pages. */
  readonly prepare: () => { readonly status: NodeStatus; readonly answerClients: () => void };
}

export class StandIn {
  readonly #parts: StandInParts;
  #prepared: ReturnType<StandInParts['prepare']> | null = null;
  #cancelRefresh: () => void = () => undefined;
  /** Null between blocks. It has no input if the process couldn't be started. */
  #block: { readonly input: Writable | null; reportedMs: number } | null = null;

  constructor(parts: StandInParts) {
    this.#parts = parts;
  }

  start(): void {
    this.#refresh();
  }

  #refresh(): void {
    this.#cancelRefresh = this.#parts.clock.schedule(REFRESH_MS, () => this.#refresh());
    try {
      this.#prepared = this.#parts.prepare();
    } catch (error) {
      if (this.#prepared) this.#onError(error);
      this.#prepared = null;
    }
  }

  stop(): void {
    this.#cancelRefresh();
    this.#prepared = null;
  }

  /** See `NodePorts.whileBlocked`. */
  whileBlocked(blockedMs: number): void {
    if (blockedMs < START_AFTER_MS || !this.#prepared) return;
    const block = (this.#block ??= { input: this.#takeOver(this.#prepared.status), reportedMs: 0 });
    if (blockedMs - block.reportedMs < REPORT_MS) return;
    block.reportedMs = blockedMs;
    block.input?.write(`${Math.round(blockedMs)}\n`);
    this.#prepared.answerClients();
  }

  #onError(error: unknown): void {
    this.#parts.log.warn(
      { event: 'stand-in-failed', error: errorMessage(error) },
      'probes get no answer while a command waits for the disk',
    );
  }

  #takeOver(status: NodeStatus): Writable | null {
    const { clock, log, tls } = this.#parts;
    const onError = (error: unknown): void => this.#onError(error);
    let input: Writable | null = null;
    clock.schedule(0, () => {
      const ms = Math.round(this.#block?.reportedMs ?? 0);
      if (ms >= LOGGED_MS_MIN) log.warn({ event: 'blocked-by-disk', ms }, 'all commands waited for the disk');
      this.#block = null;
      input?.end();
    });
    const descriptor = this.#parts.descriptor();
    if (descriptor === null) return null;
    const order: StandInOrder = {
      status,
      tls: tls?.contextOptions,
      signsOfLife: this.#parts.signsOfLife(),
      readyMs: LEADERLESS_READY_MS,
      silenceMsMax: SILENCE_MS_MAX,
    };
    try {
      const words = ['--max-semi-space-size=1', '--eval', `(${standInProgram.toString()})()`];
      const child = spawn(process.execPath, words, { stdio: ['pipe', 'ignore', 'ignore', descriptor], env: {} });
      child.on('error', onError).on('exit', (code) => code === 0 || onError(`its exit status is ${code ?? child.signalCode}`));
      child.unref();
      input = child.stdin?.on('error', onError) ?? null;
      input?.write(`${JSON.stringify(order)}\n`);
    } catch (error) {
      onError(error);
    }
    return input;
  }
}
