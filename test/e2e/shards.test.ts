/** Tests a StorageCluster with shards (test/scenarios/shards.ts) on a real cluster. */
import { shards } from '../scenarios/shards.ts';
import { KIND } from './support/kubernetes.ts';

shards(KIND);
