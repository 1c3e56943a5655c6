/** Defines the layout of a devcluster's data folder. */
import { join } from 'node:path';
import type { Pod } from '../model/kinds.ts';

export class ClusterFolders {
  readonly root: string;
  readonly addressBook: string;
  readonly kubeconfig: string;
  readonly objects: string;
  /** The file with the address prefix of the cluster. */
  readonly network: string;
  readonly keys: string;
  /** The file with the process ids and start times of the containers. */
  readonly processes: string;

  constructor(root: string) {
    this.root = root;
    this.addressBook = join(root, 'addresses.json');
    this.kubeconfig = join(root, 'kubeconfig');
    this.objects = join(root, 'objects');
    this.network = join(root, 'network');
    this.keys = join(root, 'keys');
    this.processes = join(root, 'processes');
  }

  volume(name: string): string {
    return join(this.root, 'volumes', name);
  }

  pod({ metadata }: Pod): string {
    return join(this.root, 'pods', metadata.uid);
  }

  /** The default working directory of containers. */
  home(pod: Pod): string {
    return join(this.pod(pod), 'home');
  }

  logs(pod: Pod, container: string): string {
    return join(this.pod(pod), 'logs', container);
  }

  /** @param restart the number of the start, beginning with 0 */
  log(pod: Pod, container: string, restart: number): string {
    return join(this.logs(pod, container), `${restart}.log`);
  }
}
