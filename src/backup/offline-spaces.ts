/** What backups, restores and recoveries do with the spaces of a state that no member runs. */
import { revisionJumpOperation } from '../interfaces/etcd/store/revision-jump.ts';
import { StoreView } from '../interfaces/etcd/store/store.ts';
import { ownersOf, removalOf } from '../interfaces/s3/objects/contents.ts';
import type { BlobOwner } from '../interfaces/s3/objects/contents.ts';
import type { SpaceOperation } from '../storage/keyspace/commands/operation.ts';
import type { StateMachine } from '../storage/keyspace/state-machine.ts';

/** Apply these after every restore or recovery, because clients may have seen later writes than the state has. */
export function revisionJumpOperations({ spaces, timeMs }: StateMachine, nowMs: number): readonly SpaceOperation[] {
  return spaces.view('etcd').bytes === 0
    ? []
    : [{ type: 'space', space: 'etcd', payload: revisionJumpOperation(nowMs - timeMs) }];
}

export function removalOperations(owners: readonly BlobOwner[]): readonly SpaceOperation[] {
  return owners.map((owner) => ({ type: 'space', space: 'objects', payload: Buffer.from(JSON.stringify(removalOf(owner))) }));
}

export function dropOperation(blob: string): SpaceOperation {
  return { type: 'space', space: 'objects', payload: Buffer.from(JSON.stringify({ type: 'drop', blobs: [blob] })) };
}

/** The objects and multipart uploads whose content is in chunks, which snapshots don't include. */
export function objectsWithChunks({ spaces }: StateMachine): readonly BlobOwner[] {
  return ownersOf(spaces.view('objects'), () => true);
}

/** Redis keys, S3 objects and etcd keys together. */
export function keysOfAllInterfaces({ keys, spaces }: StateMachine): number {
  return keys + spaces.view('objects').table('objects').size + new StoreView(spaces.view('etcd')).keyCount;
}
