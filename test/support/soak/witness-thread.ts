/** Runs the witnesses in a thread of their own. The workloads keep the main thread busy for seconds, which would count as waits. */
import { once } from 'node:events';
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads';
import type { MessagePort } from 'node:worker_threads';
import type { RespAddress } from '../resp-client.ts';
import { Witness } from './witness.ts';
import type { Progress } from './witness.ts';

interface Setup {
  readonly addresses: readonly RespAddress[];
  readonly password: string;
}

export interface Testimony {
  readonly acknowledged: number;
  readonly waitsMs: readonly number[];
  /** Empty until the end. */
  readonly faults: readonly string[];
}

/** Results are in the order of the addresses. Ask one question at a time. */
export class WitnessThread {
  readonly #worker: Worker;

  constructor(setup: Setup) {
    this.#worker = new Worker(new URL(import.meta.url), { workerData: { witnesses: setup } });
  }

  soFar(): Promise<readonly Testimony[]> {
    return this.#ask(null);
  }

  /** Stops the writes, and checks them. */
  finish(required: readonly Progress[]): Promise<readonly Testimony[]> {
    return this.#ask(required);
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  async #ask(required: readonly Progress[] | null): Promise<readonly Testimony[]> {
    this.#worker.postMessage(required);
    const [answer] = (await once(this.#worker, 'message')) as [readonly Testimony[]];
    return answer;
  }
}

function serve(port: MessagePort, { addresses, password }: Setup): void {
  const witnesses = addresses.map((address, number) => new Witness(address, password, `witness:${number}`));
  const testify = async (witness: Witness, required: Progress | undefined): Promise<Testimony> => {
    const faults = required ? await witness.stop().then(() => witness.faults(required)) : [];
    return { acknowledged: witness.acknowledged.length, waitsMs: witness.waitsMs, faults };
  };
  port.on('message', (required: readonly Progress[] | null) => {
    void Promise.all(witnesses.map((witness, at) => testify(witness, required?.[at]))).then((all) => port.postMessage(all));
  });
}

const setup = isMainThread ? undefined : (workerData as { readonly witnesses?: Setup } | null)?.witnesses;
if (parentPort && setup) serve(parentPort, setup);
