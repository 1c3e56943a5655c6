/**
 * The admin call that gives up the keys that no member can read (rule S32). One entry removes what the leader's damaged pages held, and stores
 * again all of it that another member has. The others are then repaired from the leader.
 */
import type { Clock } from '../../base/clock.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { isPageError } from '../../storage/pages/page-file.ts';
import { sealEntry } from '../../storage/keyspace/changes/entry.ts';
import { CHANGE } from '../../storage/keyspace/changes/kinds.ts';
import { ChangeRecorder } from '../../storage/keyspace/changes/recorder.ts';
import { currentLoss } from '../../storage/keyspace/content/find-loss.ts';
import type { Survey } from '../../storage/keyspace/content/find-loss.ts';
import { applyLoss, recordLoss } from '../../storage/keyspace/content/loss.ts';
import { putBack } from '../../storage/keyspace/content/refill.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';
import type { Replica } from '../replica/replica.ts';
import type { Leader } from '../writes/leader.ts';
import type { DamageKeeper } from './damage-keeper.ts';
import type { ExcerptFetch } from './excerpt-fetch.ts';
import { sleep } from './fork-reading.ts';
import type { RangeRepair } from './range-repair.ts';

/** The number of keys that are gone. */
type Outcome = Result<number, 'not-leader' | 'busy' | 'unknown' | 'no-lasting-damage' | 'cannot-give-up' | 'more-damage'>;

const READY_MS_MAX = 5000;
/** A loss is one entry, so the names in it are limited, and so are the keys that it stores again. */
const NAME_BYTES_MAX = 2 * 1024 * 1024;
const ENTRY_BYTES_MAX = 32 * 1024 * 1024;
const PAYLOAD_BYTES_MAX = 1024 * 1024;

export interface GiveUpParts {
  readonly replica: Replica;
  readonly leader: Leader;
  readonly damageKeeper: DamageKeeper;
  readonly repair: RangeRepair;
  readonly fetch: ExcerptFetch;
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
    return (this.#running ??= this.#parts.repair.turns.run(() => this.#run()).finally(() => (this.#running = null)));
  }

  get #refusal(): Outcome | null {
    const { replica, damageKeeper } = this.#parts;
    const { isStandby, shard } = replica.state;
    if (replica.isStopped || replica.status.role !== 'leader') return refuse('not-leader');
    if (!damageKeeper.isDamaged || damageKeeper.step !== 'no-intact-member') return refuse('no-lasting-damage');
    return isStandby || shard?.incoming || shard?.outgoing || damageKeeper.isStopped ? refuse('cannot-give-up') : null;
  }

  async #run(): Promise<Outcome> {
    const { leader, replica, repair, clock } = this.#parts;
    const { damaged } = replica.state.pages.cache;
    const knownCount = damaged.size;
    const survey = this.#refusal ?? (await repair.survey(NAME_BYTES_MAX)) ?? refuse('busy' as const);
    if ('ok' in survey) return survey;
    if (!survey.hasAllLosses || survey.losses.length === 0) return refuse('cannot-give-up');
    if (damaged.size > knownCount) return refuse('more-damage');
    // An undone write leaves a key readable that the last checkpoint has only in a damaged page. A replay couldn't keep that key.
    await this.#parts.save();
    for (let leftMs = READY_MS_MAX; !leader.isReady && leftMs > 0; leftMs -= TICK_MS) await sleep(clock, TICK_MS);
    if (!leader.isReady) return refuse('busy');
    return new Promise((resolve) =>
      leader.whenAlone((isAlone) => resolve(isAlone ? (this.#refusal ?? this.#askOthers(survey)) : refuse('busy'))),
    );
  }

  /** A member that hasn't answered may have the keys. */
  async #askOthers(survey: Survey): Promise<Outcome> {
    const { damageKeeper, fetch } = this.#parts;
    const { sources } = damageKeeper;
    const gaps = survey.gaps.filter(({ part, isInRecord }) => part.kind === 'keys' && !isInRecord);
    const outcome = await fetch.withExcerpts(sources, gaps, (excerpts) =>
      excerpts.length < sources.length ? null : (this.#refusal ?? this.#propose(survey, excerpts)),
    );
    return outcome ?? refuse('busy');
  }

  /** It tries the entry on a fork first, because one that met further damage would stop this member. */
  #propose({ losses }: Survey, excerpts: readonly Keyspace[]): Outcome | Promise<Outcome> {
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
        putBack(trial, loss.database, loss.keys.intervals, excerpts, (key, { value, deadlineMs, length }) => {
          if (recorder.out.length + length > ENTRY_BYTES_MAX) throw new EntryTooLarge();
          recorder.put(key, undefined, value, deadlineMs);
        });
      }
      const [keys, payloads] = [size - trial.size, sealEntry(trial, replica.status.term, recorder.out, PAYLOAD_BYTES_MAX)];
      const hash = trial.hash.toString();
      log.warn({ event: 'keys-given-up', keys }, 'giving up the keys that no member can read');
      return new Promise((resolve) =>
        leader.follow(payloads, () => resolve(replica.state.stateHash === hash ? succeed(keys) : refuse('unknown'))),
      );
    } catch (error) {
      if (error instanceof EntryTooLarge) return refuse('cannot-give-up');
      if (isPageError(error)) return refuse('busy');
      throw error;
    } finally {
      trial.end();
    }
  }
}

class EntryTooLarge extends Error {}
