/** Updates the address book and the listeners of Services when the API changes. */
import { renameSync, writeFileSync } from 'node:fs';
import type { AddressBook } from '../../base/address-book.ts';
import type { Clock } from '../../base/clock.ts';
import type { ModelClient } from '../model/controllers/client.ts';
import { collectionAt, SERVICES, SLICES } from '../model/controllers/kind-places.ts';
import { sameJson } from '../../base/json.ts';
import type { PodNetwork } from '../runtime/pod-network.ts';
import { clusterNames } from './names.ts';
import { ServiceProxy } from './service-proxy.ts';

export interface ClusterNetworkOptions {
  readonly clock: Clock;
  readonly client: ModelClient;
  readonly network: PodNetwork;
  readonly addressBookFile: string;
}

const WATCHED_COLLECTIONS = new Set([collectionAt(SERVICES), collectionAt(SLICES)]);

export class ClusterNetwork {
  readonly #options: ClusterNetworkOptions;
  readonly #proxy: ServiceProxy;
  readonly #unsubscribe: () => void;
  #written: AddressBook | null = null;
  #cancel: (() => void) | null = null;
  #stopped = false;

  constructor(options: ClusterNetworkOptions) {
    this.#options = options;
    const { client, network } = options;
    this.#proxy = new ServiceProxy({ client: client.as('kube-proxy'), network });
    this.#unsubscribe = client.api.store.onChange(({ collection }) => {
      if (WATCHED_COLLECTIONS.has(collection)) this.updateSoon();
    });
    this.update();
  }

  /** Schedules a single update for all changes that happen at the same time. */
  updateSoon(): void {
    // Closing listeners release their ports, which must not trigger another update.
    if (this.#stopped) return;
    this.#cancel ??= this.#options.clock.schedule(0, () => {
      this.#cancel = null;
      this.update();
    });
  }

  update(): void {
    const { client, network, addressBookFile } = this.#options;
    this.#proxy.update();
    const book: AddressBook = { names: clusterNames(client), ports: network.ports };
    if (this.#written !== null && sameJson(book, this.#written)) return;
    this.#written = book;
    const draft = `${addressBookFile}.draft`;
    writeFileSync(draft, JSON.stringify(book), { mode: 0o600 });
    renameSync(draft, addressBookFile);
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    this.#unsubscribe();
    this.#cancel?.();
    await this.#proxy.close();
  }
}
