/** The entry that sets log time back. The leader doesn't run it first, but applies it once it is committed, like a follower. */
import { Keyspace } from '../keyspace.ts';
import { sealEntry } from './entry.ts';
import type { ChainLink } from './entry.ts';
import { CHANGE } from './kinds.ts';
import { ChangeRecorder } from './recorder.ts';

export interface TimeBack {
  readonly term: number;
  /** That of the state which the entry continues. */
  readonly link: ChainLink;
  /** These three are those of `TimeShift`. */
  readonly fromMs: number;
  readonly toMs: number;
  readonly caughtUpMs: number;
}

export function timeBackEntry(
  { catalog, pages }: Pick<Keyspace, 'catalog' | 'pages'>,
  { term, link, fromMs, toMs, caughtUpMs }: TimeBack,
): readonly Buffer[] {
  const [chain, recorder] = [new Keyspace(catalog, pages), new ChangeRecorder()];
  chain.link = link;
  chain.advanceTime(fromMs);
  recorder.record(CHANGE.nextRevision);
  recorder.record(CHANGE.setTimeBack, toMs, caughtUpMs);
  return sealEntry(chain, term, recorder.out, Infinity);
}
