/** Tests a StorageCluster with shards (test/scenarios/shards.ts) on a devcluster. */
import { shards } from '../shards.ts';
import { startedDevcluster } from './kubernetes.ts';

shards(startedDevcluster());
