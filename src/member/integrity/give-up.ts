/** The admin call that gives up the keys in the leader's damaged pages, if no member is intact (rule S32). The others are then repaired from it. */
import type { Clock } from '../../base/clock.ts';
import type { Holders } from '../../base/memory/holders.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import { readSlowly } from '../../storage/pages/walk-reads.ts';
import type { Gap } from '../../storage/pages/walk.ts';
import { sealEntry } from '../../storage/keyspace/changes/entry.ts';
import { CHANGE } from '../../storage/keyspace/changes/kinds.ts';
import { ChangeRecorder } from '../../storage/keyspace/changes/recorder.ts';
import { currentLoss, findLoss } from '../../storage/keyspace/content/find-loss.ts';
import { applyLoss, recordLoss } from '../../storage/keyspace/content/loss.ts';
import type { Loss } from '../../storage/keyspace/content/loss.ts';
import { RUN_MS_PER_TURN, TICK_MS } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { Leader } from '../writes/leader.ts';
import type { DamageKeeper } from './damage-keeper.ts';

/** The number of keys that are gone. */
type Outcome = Result<number, 'not-leader' | 'busy' | 'unknown' | 'no-lasting-damage' | 'cannot-give-up' | 'more-damage'>;

const READY_MS_MAX = 5000;

export interface GiveUpParts {
  readonly replica: Replica;
  readonly leader: Leader;
  readonly damageKeeper: DamageKeeper;
  readonly holders: Holders;
  /** Writes a new checkpoint. */
  readonly save: () => Promise<void>;
  readonly clock: Clock;
  readonly log: Log;
}

export class GiveUp {
  readonly #parts: GiveUpParts;
  #running: Promise<Outcome> | null = null;

  constructor(parts: GiveUpParts) {
    this.#parts = parts;
  }

  /** It reads all keys first, so a caller may have to ask again. */
  request(): Promise<Outcome> {
    return (this.#running ??= this.#run().finally(() => (this.#running = null)));
  }

  get #refusal(): Outcome | null {
    const { replica, damageKeeper } = this.#parts;
    const { isStandby, shard } = replica.state;
    if (replica.isStopped || replica.status.role !== 'leader') return refuse('not-leader');
    if (!damageKeeper.isDamaged || damageKeeper.step !== 'no-intact-member') return refuse('no-lasting-damage');
    return isStandby || shard?.incoming || shard?.outgoing || damageKeeper.isStopped ? refuse('cannot-give-up') : null;
  }

  async #run(): Promise<Outcome> {
    const { leader, replica } = this.#parts;
    const { damaged } = replica.state.pages.cache;
    const knownCount = damaged.size;
    const losses = this.#refusal ?? (await this.#find());
    if ('ok' in losses) return losses;
    if (damaged.size > knownCount) return refuse('more-damage');
    // An undone write leaves a key readable that the last checkpoint has only in a damaged page. A replay couldn't keep that key.
    await this.#parts.save();
    for (let leftMs = READY_MS_MAX; !leader.isReady && leftMs > 0; leftMs -= TICK_MS) await this.#pause(TICK_MS);
    if (!leader.isReady) return refuse('busy');
    return new Promise((resolve) =>
      leader.whenAlone((isAlone) => {
        const refusal = isAlone ? (this.#refusal ?? this.#propose(losses, resolve)) : refuse('busy' as const);
        if (refusal) resolve(refusal);
      }),
    );
  }

  async #find(): Promise<readonly Loss<Gap>[] | Outcome> {
    const { replica, holders, clock } = this.#parts;
    const fork = replica.state.fork();
    const release = holders.addReader(() => fork.end());
    let pausedAtMs = clock.monotonicMs();
    const pace = async (): Promise<void> => {
      if (clock.monotonicMs() - pausedAtMs < RUN_MS_PER_TURN) return;
      await this.#pause(0);
      pausedAtMs = clock.monotonicMs();
    };
    try {
      const losses: Loss<Gap>[] = [];
      for (const database of fork.databases) {
        const loss = await readSlowly(fork.pages, findLoss(database), pace);
        if (loss === 'too-large') return refuse('cannot-give-up');
        if (loss) losses.push(loss);
      }
      return losses.length > 0 ? losses : refuse('cannot-give-up');
    } catch (error) {
      if (isPageError(error)) return refuse(fork.pages.isOpen ? 'cannot-give-up' : 'busy');
      throw error;
    } finally {
      release();
      fork.end();
    }
  }

  /** Null if `done` will be called. It tries the entry on a fork first, because one that met further damage would stop this member. */
  #propose(losses: readonly Loss<Gap>[], done: (outcome: Outcome) => void): Outcome | null {
    const { replica, leader, log } = this.#parts;
    const [trial, recorder] = [replica.state.fork(), new ChangeRecorder()];
    try {
      const { size } = trial;
      recorder.record(CHANGE.nextRevision);
      for (const found of losses) {
        const loss = currentLoss(found, trial.databaseAt(found.database));
        if (!loss) return refuse('busy');
        applyLoss(trial, loss);
        recordLoss(recorder, { ...loss, dataBytes: trial.databaseAt(loss.database).dataBytes });
      }
      const [keys, payloads] = [size - trial.size, sealEntry(trial, replica.status.term, recorder.out, Infinity)];
      const hash = trial.hash.toString();
      log.warn({ event: 'keys-given-up', keys }, 'giving up the keys in damaged pages');
      leader.follow(payloads, () => done(replica.state.stateHash === hash ? succeed(keys) : refuse('unknown')));
      return null;
    } catch (error) {
      if (isPageError(error)) return refuse('busy');
      throw error;
    } finally {
      trial.end();
    }
  }

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#parts.clock.schedule(delayMs, resolve));
  }
}
