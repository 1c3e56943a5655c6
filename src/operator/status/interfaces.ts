/** What status says about `spec.interfaces`. */
import { interfacesOf } from '../../api/interfaces.ts';
import type { InterfaceName } from '../../api/interfaces.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { answerOf } from '../plan/observation.ts';
import type { Observation } from '../plan/observation.ts';
import { endpointOf } from '../render/interfaces.ts';

/** An endpoint appears once a ready member serves it, and stays during outages, because its address doesn't change. */
export function endpointsOf({ cluster, members }: Observation): Pick<StorageClusterStatus, 'endpoints'> {
  const isServed = (name: InterfaceName): boolean =>
    cluster.status?.endpoints?.[name] !== undefined ||
    members.map(answerOf).some((answer) => answer?.ready === true && answer.interfaces?.includes(name) === true);
  const served = interfacesOf(cluster.spec).filter(isServed);
  return served.length === 0 ? {} : { endpoints: Object.fromEntries(served.map((name) => [name, endpointOf(cluster, name)])) };
}
