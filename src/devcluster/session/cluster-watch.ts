/** Polls the state of a cluster and runs the built-in writer. It needs only a kubeconfig. */
import { pause } from '../../base/timing.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import type { Clock } from '../../base/clock.ts';
import type { Access } from '../../tools/inspect/access.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { Scene } from '../live-view/scene.ts';
import { readSnapshot } from './look.ts';
import type { ClusterSnapshot } from './look.ts';
import { WriteTally } from './write-tally.ts';
import { Writer } from './writer.ts';

export interface ClusterWatchOptions {
  readonly access: Access;
  /** Name of the StorageCluster. */
  readonly cluster: string;
  readonly clock: Clock;
  /** When the program started, on the monotonic clock. All times in a scene are relative to it. */
  readonly beganAtMs: number;
  /** 0 to disable the writer. */
  readonly writesPerSecond: number;
  /**
   * The key of the writer's counter. Each writer needs its own key, because increments by other clients would be reported as
   * errors.
   */
  readonly key: string;
  /** Returns the current polling interval. */
  readonly pollMs: () => number;
  /** Called after each poll. If it fails, the error is shown and polling continues. */
  readonly onPoll?: () => Promise<void>;
}

export const EMPTY_SNAPSHOT: ClusterSnapshot = {
  cluster: null,
  members: [],
  nodes: [],
  plan: null,
  events: [],
  pods: [],
  target: null,
};

export class ClusterWatch {
  readonly #options: ClusterWatchOptions;
  readonly #tally = new WriteTally();
  readonly #abort = new AbortController();
  readonly #writer: Writer | null;
  #looking: Promise<void> = Promise.resolve();
  #writing: Promise<void> = Promise.resolve();
  #last = EMPTY_SNAPSHOT;
  #note: string | null = null;

  constructor(options: ClusterWatchOptions) {
    this.#options = options;
    const { clock, beganAtMs, writesPerSecond, key } = options;
    const sinceStart: Clock = { ...clock, monotonicMs: () => clock.monotonicMs() - beganAtMs };
    const target = (): ClusterSnapshot['target'] => this.#last.target;
    this.#writer =
      writesPerSecond === 0 ? null : new Writer({ clock: sinceStart, tally: this.#tally, key, writesPerSecond, target });
  }

  get last(): ClusterSnapshot {
    return this.#last;
  }

  get nowMs(): number {
    return this.#options.clock.monotonicMs() - this.#options.beganAtMs;
  }

  start(): void {
    this.#looking = this.#look();
    if (this.#writer !== null) this.#writing = this.#writer.run(this.#abort.signal);
  }

  /** The current state, without steps, suggestions and key bindings. */
  scene(): Scene {
    const { cluster, members, nodes, plan, events } = this.#last;
    return {
      ...{ elapsedMs: this.nowMs, wallMs: this.#options.clock.wallMs(), version: BUILD_VERSION, steps: [] },
      ...{ cluster, members, nodes, plan, events },
      writes: this.#writer === null ? null : this.#tally.view(this.nowMs),
      ...{ suggestions: [], keys: '' },
      notes: this.#note === null ? [] : [this.#note],
    };
  }

  /**
   * Stops the writer and reads its counter. Returns false if no member answers within `withinMs`, and true if there is no
   * writer.
   */
  async finishWriting(withinMs: number): Promise<boolean> {
    this.#abort.abort();
    await this.#writing;
    if (this.#writer === null || this.#tally.acknowledgedCount === 0) return true;
    return (await this.#writer.readBack(withinMs)) !== null;
  }

  async stop(): Promise<void> {
    this.#abort.abort();
    await Promise.all([this.#writing, this.#looking]);
  }

  async #look(): Promise<void> {
    const { access, cluster, clock, pollMs: lookMs, onPoll: looked } = this.#options;
    do {
      try {
        this.#last = await readSnapshot(access, cluster, clock.wallMs());
        await looked?.();
        this.#note = null;
      } catch (error) {
        if (this.#abort.signal.aborted) return;
        this.#note = `refresh failed: ${errorMessage(error)}`;
      }
    } while (await pause(clock, lookMs(), this.#abort.signal));
  }
}
