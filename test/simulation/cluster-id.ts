import { present } from '../../src/base/assert.ts';
import { parseClusterId } from '../../src/base/ids.ts';

export const CLUSTER_ID = present(parseClusterId('orders'), 'a cluster id');
