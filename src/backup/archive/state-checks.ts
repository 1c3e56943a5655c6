/** What is checked after a backup and after each entry, wherever they are replayed. */
import { FEATURE_LEVEL_MAX } from '../../base/build.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';

export class FeatureLevelError extends Error {
  override readonly name = 'FeatureLevelError';
}

/** Entries that this version cannot decode would look damaged. */
export function checkFeatureLevel({ featureLevel }: StateMachine): void {
  if (featureLevel > FEATURE_LEVEL_MAX)
    throw new FeatureLevelError(`the archive has feature level ${featureLevel}; use a newer version`);
}

/** @throws FeatureLevelError, or MalformedBytesError unless this is the state that the members had */
export function checkState(state: StateMachine, index: number, expectedHash: string): void {
  checkFeatureLevel(state);
  const { stateHash } = state;
  if (stateHash !== expectedHash)
    throw new MalformedBytesError(`the state hash at entry ${index} is ${stateHash}, but the members had ${expectedHash}`);
}
