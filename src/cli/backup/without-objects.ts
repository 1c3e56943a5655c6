/** A snapshot file has the names of objects, but not their chunks. Commands fail instead of omitting them silently. */
import { Option } from '@commander-js/extra-typings';
import { objectsWithChunks } from '../../backup/offline-spaces.ts';
import type { StateMachine } from '../../store/state-machine.ts';

export const WITHOUT_OBJECTS = new Option('--without-objects', 'leave out S3 objects, whose content a file cannot hold').default(
  false,
);

/** @throws if the state has objects with chunks */
export function requireNoObjects(state: StateMachine): void {
  const { length } = objectsWithChunks(state);
  if (length === 0) return;
  throw new Error(
    `a snapshot file cannot hold the content of S3 objects (found ${length}); ` +
      'use an archive (spec.backup, or `quorate archive run` and `seed`), or add --without-objects',
  );
}
