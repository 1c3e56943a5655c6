/** The pods of archivers and links, their storage, and the network between the two sites. */
import type { Clock } from '../../../src/base/clock.ts';
import type { Random } from '../../../src/base/random.ts';
import type { ContainerExit, ContainerRequest } from '../../../src/devcluster/model/kubelet/runtime.ts';
import type { SimulatedProgram } from '../../../src/devcluster/model/kubelet/simulated-runtime.ts';
import { ArchiverClient } from '../../../src/operator/observe/archiver.ts';
import type { Members, MembersEvents } from '../members.ts';
import type { OperatorProcess } from '../operator-process.ts';
import { SimulatedClock } from '../process-clock.ts';
import { clusterOf } from '../scene.ts';
import { Bucket } from './bucket.ts';
import { memberAt } from './member-calls.ts';
import { programOf, viaJson } from './programs.ts';
import type { Program, Surroundings } from './programs.ts';

const STORAGE_MS = 5;
const BETWEEN_SITES_MS = 25;
const SITE_CALL_MS_MAX = 5000;

interface Running {
  readonly pod: string;
  readonly node: string;
  readonly program: Program;
  /** Without telling the kubelet. */
  readonly end: () => void;
  readonly exit: (exit: ContainerExit) => void;
}

const sleep = (clock: Clock, delayMs: number): Promise<void> => new Promise((resolve) => void clock.schedule(delayMs, resolve));

export class Companions {
  readonly bucket = new Bucket();
  #partitions = 0;
  readonly #members: Members;
  readonly #random: Random;
  readonly #events: MembersEvents;
  /** By the address of the pod. */
  readonly #running = new Map<string, Running>();

  constructor(members: Members, random: Random, events: MembersEvents) {
    this.#members = members;
    this.#random = random;
    this.#events = events;
  }

  static runsIn({ args }: ContainerRequest): boolean {
    return args[0] === 'archive' || args[0] === 'link';
  }

  get pods(): readonly string[] {
    return [...this.#running.values()].map(({ pod }) => pod);
  }

  program({ pod, node, args, address }: ContainerRequest, exit: (exit: ContainerExit) => void): SimulatedProgram {
    const { scheduler } = this.#members.network;
    // An archiver lets the event loop run between the parts of a backup.
    scheduler.stepsBetweenTurns = 1;
    let isAlive = true;
    const clock = new SimulatedClock(scheduler, (act) => (isAlive ? act() : undefined));
    const program = programOf(args, this.#surroundings(pod.metadata.name, clock));
    const end = (): void => {
      if (isAlive) this.#running.delete(address);
      isAlive = false;
    };
    this.#running.set(address, { pod: pod.metadata.name, node, program, end, exit });
    const aborter = new AbortController();
    const done = program.run(aborter.signal).catch((error: unknown) => this.#events.failed(null, error));
    return {
      probe: ({ httpGet }) =>
        isAlive && (httpGet?.path !== '/readyz' || program.isReady()) ? { ok: true } : { ok: false, message: 'not ready' },
      terminate: () => {
        aborter.abort();
        // An archiver first uploads the rest of the log.
        void (program.site ? Promise.resolve() : done).then(() => exit({ exitCode: 0, reason: 'Completed' }));
        return null;
      },
      ended: end,
    };
  }

  /** Sends SIGKILL. The kubelet restarts the container. */
  kill(pod: string): void {
    const running = [...this.#running.values()].find((each) => each.pod === pod);
    running?.end();
    running?.exit({ exitCode: 137, reason: 'Error' });
  }

  /** Calls between the two links get no answer until the returned function is called. */
  cutSites(): () => void {
    this.#partitions += 1;
    this.#events.trace('the sites are cut off', {});
    return () => void (this.#partitions -= 1);
  }

  powerLost(node: string): void {
    for (const running of this.#running.values()) if (running.node === node) running.end();
  }

  /** The production client, without its sockets and signatures. */
  clientOf(process: OperatorProcess): ArchiverClient {
    const answerOf = (host: string, body: string): unknown => {
      const running = this.#running.get(host);
      if (running === undefined) throw new Error('connection refused');
      return viaJson(running.program.answer(JSON.parse(body)));
    };
    return new (class extends ArchiverClient {
      protected override async call(host: string, _path: string, _token: string, body: string): Promise<unknown> {
        await sleep(process.clock, 1);
        const answer = answerOf(host, body);
        await sleep(process.clock, 1);
        return answer;
      }
    })(process.clock, (address) => address);
  }

  #surroundings(pod: string, clock: Clock): Surroundings {
    const say = (fields: object, message: string): void => this.#events.trace(message, { pod, ...fields });
    const travel = (): Promise<void> => (this.#partitions > 0 ? new Promise(() => undefined) : sleep(clock, BETWEEN_SITES_MS));
    return {
      clock,
      random: this.#random.split(),
      log: { debug: () => undefined, info: say, warn: say, error: say },
      archiveAt: (location) => this.bucket.archiveAt(location, () => sleep(clock, STORAGE_MS)),
      memberAt: (address) => memberAt(this.#members, address, clock),
      callSite: (address, act) =>
        new Promise((resolve, reject) => {
          const call = async () => {
            await travel();
            const answer = await act(this.#linkOf(clusterOf(address)));
            await travel();
            return answer;
          };
          call()
            .then(resolve, reject)
            .finally(clock.schedule(SITE_CALL_MS_MAX, () => reject(new Error('no answer'))));
        }),
    };
  }

  #linkOf(cluster: string): NonNullable<Program['site']> {
    for (const { pod, program } of this.#running.values()) if (program.site && clusterOf(pod) === cluster) return program.site;
    throw new Error('connection refused');
  }
}
