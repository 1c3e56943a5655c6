/** Simulated machines on one network, which a script drives. The run fails if a member exits or halts. */
import { NodeHttpBackend } from '../../src/server/http-backend.ts';
import type { LogFields } from '../../src/member/status/log.ts';
import { NodeMetrics } from '../../src/server/metrics.ts';
import { present } from '../../src/base/assert.ts';
import { FIRST_GENERATION, parseClusterId } from '../../src/base/ids.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { SeededRandom } from '../../src/base/random.ts';
import { hold } from '../support/core-checker.ts';
import type { Machine, MachineWorld } from './machine.ts';
import { Network } from './network.ts';
import { Scheduler } from './scheduler.ts';

const POLL_MS = 10;
const WAIT_MS_MAX = 60_000;
const CALL_TIMEOUT_MS = 1000;

const metrics = new NodeMetrics();

export abstract class ScriptedCluster implements MachineWorld {
  abstract readonly limits: MachineWorld['limits'];
  readonly protocol: ProtocolName;
  readonly scheduler = new Scheduler();
  readonly network: Network;
  readonly random: SeededRandom;
  readonly counts: Record<string, number> = {};
  machines: readonly Machine[] = [];
  readonly #trace: ((line: string) => void) | null;
  #failure: { readonly error: unknown } | null = null;

  constructor(protocol: ProtocolName, seed: number, trace: ((line: string) => void) | null) {
    this.protocol = protocol;
    this.random = new SeededRandom(seed);
    this.network = new Network(this.scheduler, this.random.split());
    this.#trace = trace;
  }

  get nowMs(): number {
    return this.scheduler.nowMs;
  }

  /** Lets time pass until the script ends. @throws if it fails, or if a rule is violated */
  async run(script: () => Promise<void>): Promise<void> {
    const state = { isDone: false };
    this.spawn(script().then(() => void (state.isDone = true)));
    while (!state.isDone) await this.scheduler.run(this.nowMs + POLL_MS, () => this.settled());
    // Unhandled rejections are reported in a turn of the real event loop.
    await new Promise<void>((resolve) => setImmediate(resolve));
    this.settled();
  }

  /** The run fails if this concurrent activity does. */
  spawn(activity: Promise<unknown>): void {
    activity.catch((error: unknown) => this.failed(null, error));
  }

  async until(what: string, isTrue: () => boolean): Promise<void> {
    const endMs = this.nowMs + WAIT_MS_MAX;
    while (!isTrue()) {
      hold(this.nowMs < endMs, `timed out waiting until ${what}`);
      await this.scheduler.sleep(POLL_MS);
    }
  }

  /** The members that a Service would send clients to. */
  readyHosts(): readonly string[] {
    return this.machines.filter(({ node }) => node?.readiness().ready === true).map(({ name }) => name);
  }

  /** Starts the machines as one group. */
  async bootstrap(id: string, machines: readonly Machine[], featureLevel?: number): Promise<void> {
    for (const machine of machines) machine.start();
    await this.until('the new members have ids', () => machines.every(({ memberId }) => memberId !== null));
    const members = machines.map(({ memberId, name }) => ({ id: present(memberId, 'it has an id'), name }));
    const clusterId = present(parseClusterId(id), 'a cluster id');
    const request = { clusterId, generation: FIRST_GENERATION, epoch: 1, members, featureLevel };
    await Promise.all(machines.map((machine) => this.call(machine, (backend) => backend.bootstrap(request))));
    this.machines = [...this.machines, ...machines];
  }

  /** An admin call. Null if the member is down or doesn't answer. */
  async call<Value>(
    machine: Machine | null,
    act: (backend: NodeHttpBackend) => Promise<Value>,
    timeoutMs = CALL_TIMEOUT_MS,
  ): Promise<Value | null> {
    const node = machine?.node;
    if (!node) return null;
    const parts = { node, metrics, adminToken: () => null, interfaces: [], stop: () => undefined };
    return Promise.race([act(new NodeHttpBackend(parts)), this.scheduler.sleep(timeoutMs).then(() => null)]);
  }

  count(what: string, by = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + by;
  }

  trace(who: string, what: string, details: object = {}): void {
    this.#trace?.(`${this.nowMs.toFixed(2).padStart(10)} ${who.padEnd(5)} ${what} ${JSON.stringify(details)}`);
  }

  failed(_machine: Machine | null, error: unknown): void {
    this.#failure ??= { error };
  }

  exited(machine: Machine, reason: string): void {
    this.failed(machine, new Error(`${machine.name} exited: ${reason}`));
  }

  logged(machine: Machine, { event, ...fields }: LogFields, message: string): void {
    this.count(event);
    if (event === 'halted' || event === 'state-differs') this.exited(machine, `${message} ${JSON.stringify(fields)}`);
    this.trace(machine.name, message, fields);
  }

  // Frames and disks have no faults of their own here; the simulation of one shard covers those.
  readonly served = (): void => undefined;
  readonly frameLeaves = (): number => 1;
  readonly beforeDiskOperation = (): void => undefined;
  readonly diskFault = (): null => null;
  readonly misdirect = (): null => null;

  /** Called after every event. */
  protected settled(): void {
    if (this.#failure) throw this.#failure.error;
  }
}
