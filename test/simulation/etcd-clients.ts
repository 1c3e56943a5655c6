/**
 * Simulated clients of the etcd API. They call its methods inside the members' processes, without the HTTP server. Every write
 * stores a unique value in two keys, so each revision has one value, on which all replies, reads and events must agree.
 */
import * as api from '../../src/interfaces/etcd/messages/messages.ts';
import { decode, encode } from '../../src/interfaces/etcd/messages/protobuf.ts';
import type { Draft } from '../../src/interfaces/etcd/messages/schema.ts';
import { COMPACTED, FUTURE_REVISION, NO_LEADER, NO_SPACE, UNKNOWN_OUTCOME } from '../../src/interfaces/etcd/store/errors.ts';
import type { Access } from '../../src/interfaces/etcd/server/access.ts';
import type { Call, Method } from '../../src/interfaces/etcd/server/method.ts';
import type { Random } from '../../src/base/random.ts';
import { hold } from '../support/core-checker.ts';
import { EtcdChecker } from './etcd-checker.ts';
import type { Machine, NodeProcess } from './machine.ts';
import type { World } from './world.ts';

const [FIRST_KEY, SECOND_KEY] = [Buffer.from('a'), Buffer.from('b')];
const ALL_KEYS = { key: Buffer.alloc(1), rangeEnd: Buffer.alloc(1) };
const THINK_MS = 600;
const TIMEOUT_MS = 8000;
const CHECK_MS = 500;
/** Compactions keep up to this many revisions, so that some of them overtake a watch and most don't. */
const KEPT_REVISIONS_MAX = 40;
/** A write that fails with one of these must have no effect. */
const REJECTIONS = [NO_LEADER, NO_SPACE].map(({ message }) => message);
const EXPECTED_ERRORS = [...REJECTIONS, ...[UNKNOWN_OUTCOME, COMPACTED, FUTURE_REVISION].map(({ message }) => message)];
const ALLOW_ALL = { allows: () => true, check: () => undefined, checkTxn: () => undefined } as unknown as Access;

class SimulatedCall<Response extends object> implements Call<Response> {
  readonly client = { user: 'default', isTls: false, requiresLeader: false, trust() {}, onEnded() {}, checkCredentials() {} };
  readonly send: (response: Draft<Response>) => void;
  isClosed = false;
  isBlocked = false;
  onDrained = (): void => undefined;
  onClosed = (): void => undefined;

  constructor(send: (response: Draft<Response>) => void) {
    this.send = send;
  }

  hasRoomFor(): boolean {
    return true;
  }

  end(): void {
    this.isClosed = true;
  }
}

export class EtcdClients {
  readonly #world: World;
  readonly #random: Random;
  readonly #checker = new EtcdChecker();
  readonly #methods = new WeakMap<NodeProcess, readonly Method[]>();
  #writes = 0;
  #isStopped = false;

  constructor(world: World, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** Resolves after `stop`, once every watcher has received all acknowledged writes. */
  async run(): Promise<void> {
    await Promise.all([this.#work(), this.#work(), this.#watch(), this.#watch()]);
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** @throws if the member doesn't answer, or lacks an acknowledged write */
  async checkMember(machine: Machine): Promise<void> {
    hold(machine.process !== null && (await this.#read(machine.process)), `etcd: ${machine.name} does not answer the final read`);
  }

  async #work(): Promise<void> {
    while (!this.#isStopped) {
      const process = await this.#nextProcess();
      const choice = this.#random.below(20);
      if (process) await (choice < 13 ? this.#write(process) : choice < 19 ? this.#read(process) : this.#compact(process));
    }
  }

  async #nextProcess(): Promise<NodeProcess | null> {
    const { scheduler, machines } = this.#world;
    await scheduler.sleep(this.#random.fraction() * 2 * THINK_MS);
    const running = machines.flatMap(({ process }) => (process?.node?.serving ? [process] : []));
    return running[this.#random.below(Math.max(1, running.length))] ?? null;
  }

  async #write(process: NodeProcess): Promise<void> {
    const value = Buffer.from(String((this.#writes += 1)));
    const success = [FIRST_KEY, SECOND_KEY].map((key) => ({ requestPut: { key, value, prevKv: true } }));
    const { newest } = this.#checker;
    const result = await this.#call<api.TxnResponse>(process, 'KV/Txn', { success });
    if (typeof result === 'string' && REJECTIONS.includes(result)) this.#checker.rejected(String(value));
    if (typeof result === 'string') return;
    this.#checker.written(newest, result.header!.revision, String(value), result.responses[0]!.responsePut!.prevKv);
    this.#world.counters.count('etcd: writes');
  }

  async #read(process: NodeProcess): Promise<boolean> {
    const { newest } = this.#checker;
    const result = await this.#call<api.RangeResponse>(process, 'KV/Range', ALL_KEYS);
    if (typeof result !== 'string') this.#checker.read(newest, result.header!.revision, result.kvs);
    return typeof result !== 'string';
  }

  async #compact(process: NodeProcess): Promise<void> {
    const revision = Math.max(1, this.#checker.newest - this.#random.below(KEPT_REVISIONS_MAX));
    this.#checker.compacting(revision);
    await this.#call(process, 'KV/Compact', { revision });
  }

  /** Like a real client, it resumes after its last event when it moves to another member. Sometimes it stops reading. */
  async #watch(): Promise<void> {
    const { scheduler, counters } = this.#world;
    const position = { next: 2 };
    const isDone = (): boolean => this.#isStopped && position.next > this.#checker.newest;
    while (!isDone()) {
      const process = await this.#nextProcess();
      if (!process) continue;
      const call = new SimulatedCall<api.WatchResponse>((draft) => {
        if (call.isClosed) return;
        const response = decode(api.WatchResponse, encode(api.WatchResponse, draft));
        position.next = this.#checker.watched(position.next, response);
        counters.count('etcd: events', response.events.length);
        if (response.canceled) call.end();
      });
      const request = (draft: Draft<api.WatchRequest>): void => this.#send(process, 'Watch/Watch', draft, call, () => call.end());
      request({ createRequest: { ...ALL_KEYS, startRevision: position.next, prevKv: true, progressNotify: true } });
      counters.count('etcd: watches');
      while (process.isAlive && !call.isClosed && !isDone() && this.#random.below(20) > 0) {
        await scheduler.sleep(CHECK_MS);
        call.isBlocked = this.#random.below(3) === 0;
        if (!call.isBlocked) process.deliver(() => call.onDrained());
        if (!this.#isStopped && this.#random.below(4) === 0) request({ progressRequest: {} });
      }
      call.end();
      process.deliver(() => call.onClosed());
    }
  }

  /** Returns the response or the message of the error. */
  async #call<Response extends object>(process: NodeProcess, name: string, request: object): Promise<Response | string> {
    const { response: type } = this.#methodOf(process, name);
    return new Promise((resolve) => {
      const call = new SimulatedCall<object>((draft) => resolve(decode(type, encode(type, draft)) as Response));
      this.#send(process, name, request, call, resolve);
      this.#world.scheduler.after(TIMEOUT_MS, () => {
        call.end();
        resolve('timeout');
      });
    });
  }

  #send(process: NodeProcess, name: string, request: object, call: Call, onError: (message: string) => void): void {
    const method = this.#methodOf(process, name);
    process.deliver(() => {
      method.handle(decode(method.request, encode(method.request, request)), call).catch((error: unknown) => {
        if (error instanceof Error && EXPECTED_ERRORS.includes(error.message)) onError(error.message);
        else this.#world.failed(null, error);
      });
    });
  }

  /** Sets up a process like src/interfaces/etcd/server/server.ts does, when it is first used. */
  #methodOf(process: NodeProcess, name: string): Method {
    if (!this.#methods.has(process)) {
      const { build, clock, node } = process;
      const backend = new build.EtcdBackend(node!);
      const watches = new build.WatchService(backend, ALLOW_ALL);
      backend.spaces.onChange(() => watches.onChange());
      const check = (): void => {
        clock.schedule(CHECK_MS, check);
        watches.check(clock.monotonicMs());
      };
      check();
      this.#methods.set(process, [...build.keyMethods(backend, ALLOW_ALL), watches.method]);
    }
    return this.#methods.get(process)!.find(({ grpcPath }) => grpcPath === name)!;
  }
}
