/** The applications of a sharded cluster, half of them with cluster clients, and the checks of what they saw. */
import { slotOf } from '../../../src/storage/keyspace/keys/key.ts';
import { PROTOCOLS } from '../../../src/replication/consensus/protocols.ts';
import { present } from '../../../src/base/assert.ts';
import { SLOTS } from '../../../src/base/slots.ts';
import { hold } from '../../support/core-checker.ts';
import { answerOf } from '../../support/history/history.ts';
import type { Words } from '../../support/history/history.ts';
import { checkLinearizable } from '../../support/history/linearizability.ts';
import type { CallOutcome } from '../../support/resp-client.ts';
import type { ClientPort, Connect, Connection } from '../client-connection.ts';
import { startClients } from '../clients.ts';
import { readAll } from '../final-read.ts';
import { History } from '../history.ts';
import { Jobs } from '../jobs.ts';
import { Messages } from '../messages.ts';
import type { Endpoint } from '../network.ts';
import { Queues, readLists } from '../queues.ts';
import type { ShardedCluster } from './cluster.ts';
import { ShardConnection } from './connection.ts';
import type { ClientError } from './connection.ts';
import { stockOf } from './stock.ts';
import type { Stock } from './stock.ts';

const TIMEOUT_MS = 6000;
/** Log time stands still while a shard has no leader. */
const LOG_TIME_ERROR_MS = 1000;
/** A move takes milliseconds and a failover seconds. To save processor time, clients are fast only for this long after a move begins. */
const RUSH_MS = 80;
const THINK_MS = { rush: 2, otherwise: 250 };
/** A new leader waits for its predecessor's report, and then the other shards wait for the message. */
const LOSS_NOTICED_MS = 10_000;
const PORTS: readonly ClientPort[] = ['client', 'cluster'];

/** A list to which one client appends rising numbers. */
interface Journal {
  readonly key: string;
  readonly acknowledged: Set<string>;
  readonly unknown: Set<string>;
}

export class Load {
  readonly errors: ClientError[] = [];
  readonly #cluster: ShardedCluster;
  readonly #history: History;
  readonly #stock: Stock;
  readonly #journals: Journal[] = [];
  readonly #queues: Queues[] = [];
  readonly #workers: Promise<void>[] = [];
  readonly #stoppable: { stop(): void }[] = [];
  #messages: Messages | null = null;
  /** A later member misses messages until all others know its shard. */
  #firstHosts: readonly string[] = [];
  #stocked: readonly string[] = [];
  #rushUntilMs = 0;
  #isStopped = false;

  constructor(cluster: ShardedCluster) {
    this.#cluster = cluster;
    this.#history = new History(cluster.scheduler, () => undefined);
    this.#stock = stockOf(this.#drawTag());
    cluster.stepListeners.push(({ type }, moment) => {
      if (type === 'begin' && moment === 'committed') this.#rush();
    });
  }

  async writeStock(): Promise<void> {
    await this.#cluster.until('a member is ready', () => this.#cluster.readyHosts().length > 0);
    await this.#ask(this.#stock.writes);
    // An asynchronous protocol has replicated it by then.
    await this.#cluster.scheduler.sleep(50);
    this.#stocked = await this.#ask(this.#stock.reads);
    hold(this.errors.length === 0, `failed to write the stock: ${this.errors[0]?.text}`);
    await this.#cluster.until(
      'the stock is in layers',
      () => this.#cluster.leaderOf(0)?.node?.serving?.replica.state.tables[0]?.hasLayers === true,
    );
  }

  start({ hasWorkers = true } = {}): void {
    const cluster = this.#cluster;
    const thinkMs = (): number => this.#thinkMs;
    const world = { network: cluster.network, hosts: () => cluster.readyHosts(), count: cluster.count.bind(cluster) };
    // The names of these clients end with their numbers.
    const connect: Connect = (client, ...rest) => this.#connector(PORTS[Number(client.host.at(-1)) % 2]!)(client, ...rest);
    const options = {
      ...{ clients: 4, keys: 8, pipelineShare: 0.3, transactionShare: 0.25, deadlineShare: 0.1, timeoutMs: TIMEOUT_MS },
      tag: this.#drawTag(),
      get thinkMs() {
        return thinkMs();
      },
    };
    this.#rush();
    const clients = startClients(
      { ...world, connect, history: this.#history, asked: () => () => undefined },
      options,
      cluster.random.split(),
    );
    const tag = this.#drawTag();
    for (const [number, port] of PORTS.entries()) {
      const queuesWorld = {
        ...world,
        connect: this.#connector(port),
        tag: this.#drawTag(),
        get thinkMs() {
          return thinkMs();
        },
      };
      if (hasWorkers) this.#queues.push(new Queues(queuesWorld, cluster.random.split()));
      this.#appendTo(`journal${this.#drawTag()}`, port);
      this.#usePair(clients.length + number, tag, port);
    }
    const deliveries = {
      ...world,
      get machines() {
        return cluster.machines;
      },
      mayLoseWrites: () => this.#mayLoseWrites,
    };
    this.#firstHosts = cluster.readyHosts();
    this.#messages = new Messages(deliveries, cluster.random.split());
    const jobs = hasWorkers ? [new Jobs(deliveries, cluster.random.split())] : [];
    for (const worker of [...clients, ...this.#queues, ...jobs, this.#messages]) {
      this.#stoppable.push(worker);
      this.#add(worker.run());
    }
  }

  /** Changes the large list faster than it can be copied, until the slots are sealed. */
  flood(): void {
    const isOpen = (): boolean => this.#cluster.ownership.stateOf(0)?.outgoing?.phase !== 'sealed';
    // With a small cache and a slow disk, the rounds before the throttle can outlast the rush.
    let isCopying = false;
    this.#cluster.stepListeners.push(({ type }) => {
      if (type === 'start' || type === 'phase') isCopying = type === 'start';
    });
    for (const port of PORTS)
      this.#work(port, async (connection) => {
        do await Promise.all(connection.send([['RPUSH', this.#stock.largeList, 'more']]));
        while ((isCopying || this.#thinkMs === THINK_MS.rush) && isOpen() && connection.isOpen);
      });
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const worker of this.#stoppable) worker.stop();
    // The member ends the wait of a blocked worker within three seconds.
    await Promise.all(this.#workers);
  }

  /** @param isCalm if so, only the subscribers of members that were stopped, or got a snapshot, may have lost their connections */
  async checkMessages(isCalm: boolean): Promise<void> {
    const messages = present(this.#messages, 'the load has started');
    const { scheduler, stopped, copied } = this.#cluster;
    const endMs = this.#cluster.nowMs + LOSS_NOTICED_MS;
    while ((isCalm || messages.finding !== null) && this.#cluster.nowMs < endMs) await scheduler.sleep(100);
    hold(messages.finding === null, messages.finding ?? '');
    const disconnected = this.#firstHosts.filter(
      (host) => messages.disconnected.has(host) && !stopped.has(host) && !copied.has(host),
    );
    hold(!isCalm || disconnected.length === 0, `subscribers on ${disconnected.join(', ')} were disconnected without a failure`);
    messages.close();
  }

  /** If an asynchronous protocol has failed over, only what was replicated long before must be there. */
  async check(): Promise<void> {
    const { network } = this.#cluster;
    const mayLoseWrites = this.#mayLoseWrites;
    const unexpected = this.errors.find(({ isOutage }) => !isOutage);
    hold(unexpected === undefined, `an error that no failure explains: ${unexpected?.text}`);
    const stock = await this.#ask(this.#stock.reads);
    const changed = stock.findIndex((answer, at) => answer !== this.#stocked[at]);
    hold(changed === -1, `${this.#stock.reads[changed]?.slice(0, 2).join(' ')} now returns ${stock[changed]?.slice(0, 200)}`);
    for (const journal of this.#journals)
      checkJournal(journal, await readLists(network, this.#drawHost(), [journal.key]), mayLoseWrites);
    const finalReadsFrom = this.#history.operations().length;
    await readAll(network, this.#history, this.#drawHost(), this.#history.keys());
    if (mayLoseWrites) return;
    for (const queues of this.#queues) {
      const finding = queues.check(await readLists(network, this.#drawHost(), queues.lists));
      hold(finding === null, finding ?? '');
    }
    const finding = this.#isAsynchronous ? this.#checkWrites(finalReadsFrom) : this.#history.check(LOG_TIME_ERROR_MS);
    hold(finding === null, finding ?? '');
  }

  /** Replicas may return outdated values, so of the reads, only the final ones count. */
  #checkWrites(finalReadsFrom: number): string | null {
    const operations = this.#history
      .operations()
      .filter(({ call }, at) => at >= finalReadsFrom || call.type !== 'command' || !['GET', 'MGET'].includes(call.words[0]!));
    const verdict = checkLinearizable(operations, { logTimeErrorMs: LOG_TIME_ERROR_MS });
    return verdict.type === 'linearizable' ? null : `the writes are ${verdict.type}: ${verdict.explanation}`;
  }

  get #mayLoseWrites(): boolean {
    return this.#isAsynchronous && this.#cluster.counts.failovers !== undefined;
  }

  get #isAsynchronous(): boolean {
    return PROTOCOLS[this.#cluster.protocol].isAsynchronous === true;
  }

  get #thinkMs(): number {
    return this.#cluster.nowMs < this.#rushUntilMs ? THINK_MS.rush : THINK_MS.otherwise;
  }

  #rush(): void {
    this.#rushUntilMs = this.#cluster.nowMs + RUSH_MS;
  }

  /** A plain client sends three numbers at once, which must keep their order. */
  #appendTo(key: string, port: ClientPort): void {
    const journal: Journal = { key, acknowledged: new Set(), unknown: new Set() };
    this.#journals.push(journal);
    let last = 0;
    this.#work(port, async (connection) => {
      const numbers = Array.from({ length: port === 'client' ? 3 : 1 }, () => String((last += 1)));
      const outcomes = await Promise.all(connection.send(numbers.map((number) => ['RPUSH', key, number])));
      for (const [at, outcome] of outcomes.entries()) {
        if (outcome.type === 'replied' && outcome.reply.type === 'integer') journal.acknowledged.add(numbers[at]!);
        else if (isUnknown(outcome)) journal.unknown.add(numbers[at]!);
      }
    });
  }

  #usePair(client: number, tag: string, port: ClientPort): void {
    const [left, right] = [`left${tag}`, `right${tag}`];
    let count = 0;
    this.#work(port, async (connection) => {
      const value = `${client}-${(count += 1)}`;
      const words = count % 2 === 0 ? ['MGET', left, right] : ['MSET', left, value, right, value];
      const open = this.#history.invoke(client, { type: 'command', words });
      this.#history.return(open, await connection.send([words])[0]!);
    });
  }

  #work(port: ClientPort, act: (connection: Connection) => Promise<void>): void {
    const random = this.#cluster.random.split();
    const work = async (): Promise<void> => {
      let connection: Connection | null = null;
      while (!this.#isStopped) {
        if (connection?.isOpen !== true) {
          connection?.close('the worker reconnects');
          connection = this.#cluster.readyHosts().length > 0 ? this.#connect(port) : null;
        }
        if (connection && (await connection.opened)) await act(connection);
        await this.#cluster.scheduler.sleep(random.fraction() * this.#thinkMs);
      }
      connection?.close('the worker is done');
    };
    this.#add(work());
  }

  #add(worker: Promise<void>): void {
    this.#workers.push(worker);
    this.#cluster.spawn(worker);
  }

  async #ask(commands: readonly Words[]): Promise<string[]> {
    const connection = this.#connect('client');
    await connection.opened;
    const outcomes = await Promise.all(connection.send(commands));
    connection.close('all is answered');
    return outcomes.map((outcome) => JSON.stringify(outcome.type === 'replied' ? answerOf(outcome.reply) : outcome));
  }

  #connector(port: ClientPort): Connect {
    return (...parts) => new ShardConnection(this.#cluster, port, this.errors, ...parts);
  }

  #connect(port: ClientPort): Connection {
    const worker: Endpoint = { host: 'worker', isAlive: true, deliver: (act) => act() };
    return this.#connector(port)(worker, this.#drawHost(), TIMEOUT_MS);
  }

  #drawHost(): string {
    const hosts = this.#cluster.readyHosts();
    return present(hosts[this.#cluster.random.below(hosts.length)], 'a member is ready');
  }

  /** A hash tag in the upper half of the slots, which are the ones that move. */
  #drawTag(): string {
    const tag = `{${this.#cluster.random.hex(4)}}`;
    return slotOf(Buffer.from(tag)) >= SLOTS / 2 ? tag : this.#drawTag();
  }
}

function isUnknown(outcome: CallOutcome): boolean {
  if (outcome.type !== 'replied') return outcome.type === 'lost';
  return outcome.reply.type === 'error' && outcome.reply.message.startsWith('UNKNOWNOUTCOME');
}

function checkJournal({ key, acknowledged, unknown }: Journal, found: readonly string[], mayLoseWrites: boolean): void {
  const distinct = new Set(found);
  hold(distinct.size === found.length, `${key}: a write was applied twice: ${found.join(' ')}`);
  const rejected = found.find((number) => !acknowledged.has(number) && !unknown.has(number));
  hold(rejected === undefined, `${key}: the rejected write ${rejected} was applied`);
  const known = found.filter((number) => acknowledged.has(number)).map(Number);
  hold(
    known.every((number, at) => number > (known[at - 1] ?? 0)),
    `${key}: writes of one connection changed their order: ${known.join(' ')}`,
  );
  const lost = [...acknowledged].filter((number) => !distinct.has(number));
  hold(mayLoseWrites || lost.length === 0, `${key}: acknowledged writes are lost: ${lost.join(' ')}`);
}
