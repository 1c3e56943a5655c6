/** A member that is loading its data doesn't know the feature level yet (rule S16). Commands that depend on the level wait for it. */
import { FEATURE_LEVEL_MAX } from '../../base/build.ts';
import { DATABASES_MIN } from '../../base/databases.ts';
import { HOLD_CHECK_MS, HOLD_MS } from '../../member/limits.ts';
import { optionAt } from '../../store/arguments.ts';
import type { CommandArguments } from '../../store/command.ts';
import { prepareCommand, restrictScript } from '../command-table.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import { isMemorySetting } from '../server-commands/memory-settings.ts';
import type { ClientState } from './client-state.ts';

export function dependsOnLevel(name: string, words: CommandArguments, { database, user }: ClientState): boolean {
  const second = words.length > 1 ? optionAt(words, 1) : '';
  if (name === 'select') return Number(second) >= DATABASES_MIN;
  if (name === 'config') return second === 'SET' && words.some((_, at) => isMemorySetting(optionAt(words, at).toLowerCase()));
  if (name === 'client') return second === 'PAUSE';
  if (name === 'migrate') return true;
  const [oldest, newest] = [prepareCommand(words, 1, database), prepareCommand(words, FEATURE_LEVEL_MAX, database)];
  if (oldest.type !== newest.type) return true;
  // A restricted script carries the level with it.
  return user !== null && oldest.type === 'command' && restrictScript(oldest, 1, user.permissions) !== oldest;
}

/** Waits as long as a command would for a leader. Returns a function that cancels the wait. */
export function awaitLevel({ service, registry: { clock } }: SessionEnvironment, done: (isKnown: boolean) => void): () => void {
  const deadlineMs = clock.monotonicMs() + HOLD_MS;
  const check = (): void => {
    const isKnown = service.commandFacts() !== null;
    if (isKnown || clock.monotonicMs() >= deadlineMs) done(isKnown);
    else cancel = clock.schedule(HOLD_CHECK_MS, check);
  };
  let cancel = clock.schedule(HOLD_CHECK_MS, check);
  return () => cancel();
}
