/**
 * Accounts for single jobs while members fall silent (rule S35). A worker waits on a queue of its own. A producer pushes one job through
 * another member, at once if the worker's member falls silent, and then tries to take it back. The job must come back, or reach the
 * worker. It may only be lost if the member was alive after the push, and the worker got no reply.
 */
import type { Random } from '../../src/base/random.ts';
import { hold } from '../support/core-checker.ts';
import { describeOutcome } from '../support/resp-client.ts';
import type { CallOutcome } from '../support/resp-client.ts';
import { connectTo } from './delivery-world.ts';
import type { DeliveryWorld } from './delivery-world.ts';
import type { Machine, NodeProcess } from './machine.ts';
import { isUncertain } from './queues.ts';

const WORKERS = 3;
const CHECK_MS = 20;
const WAIT_MS_MAX = 4000;
const JOB = 'the-job';

const LIST = { push: `RPUSH QUEUE ${JOB}`, take: 'LPOP QUEUE' };
const KINDS = [
  { wait: 'BLPOP QUEUE 0', ...LIST },
  { wait: 'BLMPOP 0 1 QUEUE RIGHT', ...LIST },
  { wait: 'BZPOPMIN QUEUE 0', push: `ZADD QUEUE 1 ${JOB}`, take: 'ZPOPMIN QUEUE' },
] as const;

export class Jobs {
  readonly #world: DeliveryWorld;
  readonly #random: Random;
  #queues = 0;
  #isStopped = false;

  constructor(world: DeliveryWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** @throws if a job is lost */
  async run(): Promise<void> {
    const work = async (random: Random): Promise<void> => {
      while (!this.#isStopped) {
        await this.#world.network.scheduler.sleep(CHECK_MS);
        const machine = this.#draw(random);
        if (machine?.process) await this.#sendJob(machine.process, random);
      }
    };
    await Promise.all(Array.from({ length: WORKERS }, () => work(this.#random.split())));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #sendJob(member: NodeProcess, random: Random): Promise<void> {
    const { network } = this.#world;
    const kind = KINDS[random.below(KINDS.length)] ?? KINDS[0];
    const queue = `jobs:${(this.#queues += 1)}`;
    const wordsOf = (text: string): string[] => text.replace('QUEUE', queue).split(' ');
    const worker = connectTo(network, 'job-worker', member.host);
    if (!(await worker.opened)) return;
    const [waited] = worker.send([wordsOf(kind.wait)]);
    const endMs = network.scheduler.nowMs + random.fraction() * WAIT_MS_MAX;
    while (network.scheduler.nowMs < endMs && !this.#isStopped && !this.#isSilent(member))
      await network.scheduler.sleep(CHECK_MS);
    const producer = connectTo(network, 'job-producer', this.#draw(random, member.host)?.name ?? member.host);
    const isStillSilent = this.#watchSilence(member);
    const [pushed, taken] = (await producer.opened) ? await Promise.all(producer.send([kind.push, kind.take].map(wordsOf))) : [];
    producer.close('the job is pushed');
    if (isAnswer(pushed) && isAnswer(taken) && !this.#world.mayLoseWrites()) {
      const wasSilent = isStillSilent() && producer.host !== member.host;
      const what = `the job in ${queue}, which ${kind.wait} on ${member.host} waited for,`;
      this.#world.count(wasSilent ? 'jobs: pushed while the member was silent' : 'jobs: pushed');
      if (hasJob(taken)) worker.close('the job was taken back');
      else hold(!wasSilent, `jobs: ${what} was handed to a member that had been silent since before the push`);
      const outcome = await waited;
      if (hasJob(taken)) hold(!hasJob(outcome), `jobs: ${what} was delivered twice`);
      else hold(hasJob(outcome) || isUncertain(outcome), `jobs: ${what} is lost: ${outcome && describeOutcome(outcome)}`);
    }
    worker.close('the worker is done');
  }

  #draw(random: Random, except?: string): Machine | undefined {
    const machines = this.#world.machines.filter(({ name, isUp }) => isUp && name !== except);
    return machines[random.below(Math.max(1, machines.length))];
  }

  /** No other member can get an answer from it. */
  #isSilent({ isAlive, isPaused, host }: NodeProcess): boolean {
    const { machines, network } = this.#world;
    const isCut = ({ name }: Machine): boolean => name === host || network.isCut(name, host) || network.isCut(host, name);
    return !isAlive || isPaused || machines.every(isCut);
  }

  /** The returned function tells whether it has been silent without a break since this call. */
  #watchSilence(member: NodeProcess): () => boolean {
    const { network } = this.#world;
    const [wasDead, wasSilent] = [!member.isAlive, this.#isSilent(member)];
    const chances = (): number => network.heals + member.resumes + this.#world.machines.length;
    const before = chances();
    return () => wasDead || (wasSilent && chances() === before);
  }
}

function isAnswer(outcome: CallOutcome | undefined): boolean {
  return outcome?.type === 'replied' && outcome.reply.type !== 'error';
}

function hasJob(outcome: CallOutcome | undefined): boolean {
  const contains = (reply: (CallOutcome & { type: 'replied' })['reply']): boolean =>
    reply.type === 'array' ? reply.items.some(contains) : reply.type === 'bulk' && reply.bytes.toString() === JOB;
  return outcome?.type === 'replied' && contains(outcome.reply);
}
