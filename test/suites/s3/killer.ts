/** Kills the leader and a follower in turn with SIGKILL, and restarts each one before the next kill. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { LocalCluster } from '../../support/local-cluster.ts';
import { eventually } from '../../support/system.ts';

const DOWN_MS = 1000;

export class Killer {
  kills = 0;
  /** Kills whose member is ready again. */
  recoveries = 0;
  #isPaused = false;
  #isStopped = false;
  #outage: Promise<void> = Promise.resolve();
  readonly #running: Promise<void>;

  /** @param pauseMs between a recovery and the next kill */
  constructor(cluster: LocalCluster, pauseMs: number) {
    this.#running = this.#repeat(cluster, pauseMs);
  }

  /** Runs a task while all members are up. */
  async paused<Value>(task: () => Promise<Value>): Promise<Value> {
    this.#isPaused = true;
    try {
      await this.#outage;
      return await task();
    } finally {
      this.#isPaused = false;
    }
  }

  stop(): Promise<void> {
    this.#isStopped = true;
    return this.#running;
  }

  async #repeat(cluster: LocalCluster, pauseMs: number): Promise<void> {
    await sleep(pauseMs);
    while (!this.#isStopped) {
      if (!this.#isPaused) await (this.#outage = this.#killNext(cluster));
      await sleep(pauseMs);
    }
  }

  async #killNext(cluster: LocalCluster): Promise<void> {
    const leader = await cluster.leader();
    const victim = this.kills % 2 === 0 ? leader : cluster.members.find((member) => member !== leader)!;
    this.kills += 1;
    await cluster.kill(victim);
    await sleep(DOWN_MS);
    await cluster.start(victim);
    await eventually(`${victim.name} is ready`, async () => (await cluster.status(victim))?.ready === true);
    this.recoveries += 1;
  }
}
