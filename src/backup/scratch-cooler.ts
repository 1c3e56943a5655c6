import { setImmediate as nextTurn } from 'node:timers/promises';
import { deflateInPool } from '../replication/log/node-deflate.ts';
import { LoadCooler } from '../storage/keyspace/keys/load-cooler.ts';

/** Compresses a state in scratch pages while it is loaded, so that it takes about as much disk space as in a member. */
export function scratchCooler(): LoadCooler {
  return new LoadCooler({ deflate: deflateInPool, roomBytes: () => Infinity, pause: nextTurn });
}
