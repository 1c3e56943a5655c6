/**
 * Reads and writes one key of each interface through every member, and records the calls as GET and SET for the linearizability checkers.
 * Unlike the clients of a Workload, readers stay with their member and don't wait for replies. So a frozen member wakes up to reads that
 * began after the others had acknowledged newer writes.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage } from '../../../src/base/error-message.ts';
import { EtcdClient } from '../etcd-client.ts';
import { PASSWORD } from '../local-cluster.ts';
import type { LocalMember } from '../local-cluster.ts';
import { RespClient } from '../resp-client.ts';
import { S3Client } from '../s3-client.ts';
import { eventually } from '../system.ts';
import { HistoryRecorder } from './history.ts';
import type { RecordedAnswer, RecordedHistory, Words } from './history.ts';

/** The test creates it. */
export const BUCKET = 'registers';
const WRITE_PAUSE_MS = 30;
const RECONNECT_PAUSE_MS = 100;
/** Followers learn of a commit with the next heartbeat. */
const SETTLE_MS = 150;
/** The checkers' work grows with the number of calls that overlap. */
const OPEN_READS_MAX = 3;

/** A call rejects unless it has certainly succeeded. */
interface Connection {
  get(key: string): Promise<string | null>;
  set(key: string, value: string): Promise<unknown>;
  close(): void;
}

interface Api {
  readonly name: string;
  readonly readPauseMs: number;
  readonly connect: (member: LocalMember) => Promise<Connection>;
}

async function connectRedis({ clientPort: port }: LocalMember): Promise<Connection> {
  const client = await RespClient.connect({ host: '127.0.0.1', port, password: PASSWORD, commandTimeoutMs: 60_000 });
  return {
    get: async (key) => {
      const reply = await client.ask('GET', key);
      return reply.type === 'bulk' ? reply.bytes.toString() : null;
    },
    set: (key, value) => client.ask('SET', key, value),
    close: () => client.close(),
  };
}

async function connectEtcd({ etcdPort }: LocalMember): Promise<Connection> {
  const client = new EtcdClient(etcdPort);
  await client.logIn('default', PASSWORD).catch((error: unknown) => {
    client.session.destroy();
    throw error;
  });
  return {
    get: async (key) => (await client.range(key)).kvs[0]?.value.toString() ?? null,
    set: (key, value) => client.put(key, value),
    close: () => client.session.destroy(),
  };
}

async function connectS3(member: LocalMember): Promise<Connection> {
  const client = new S3Client(member);
  const ask = async (line: string, body?: string): Promise<string | null> => {
    const { outcome, bytes } = await client.ask(line, body);
    if (outcome !== 200 && outcome !== 'NoSuchKey') throw new Error(`${line}: ${outcome}`);
    return outcome === 200 ? bytes.toString() : null;
  };
  await ask(`HEAD /${BUCKET}`);
  return {
    get: (key) => ask(`GET /${BUCKET}/${key}`),
    set: (key, value) => ask(`PUT /${BUCKET}/${key}`, value),
    close: () => undefined,
  };
}

const APIS: readonly Api[] = [
  { name: 'redis', readPauseMs: 5, connect: connectRedis },
  { name: 'etcd', readPauseMs: 20, connect: connectEtcd },
  { name: 's3', readPauseMs: 40, connect: connectS3 },
];

/** The reader or the writer of one interface on one member. */
interface Client {
  readonly number: number;
  readonly api: Api;
  readonly member: LocalMember;
  readonly key: string;
  readonly open: Set<Promise<void>>;
  connection: Connection | null;
  succeeded: number;
}

export class RegisterLoad {
  readonly #name: string;
  readonly #recorder = new HistoryRecorder();
  readonly #readers: readonly Client[];
  readonly #writers: readonly Client[];
  readonly #running: readonly Promise<void>[];
  #values = 0;
  #isStopping = false;
  #isWriting = true;

  /** @param name the prefix of the keys, which must be new */
  constructor(name: string, members: readonly LocalMember[]) {
    let clients = 0;
    const clientOf = (api: Api, member: LocalMember): Client => ({
      ...{ number: (clients += 1), api, member, key: `${name}-${api.name}` },
      ...{ open: new Set(), connection: null, succeeded: 0 },
    });
    const everywhere = (): Client[] => APIS.flatMap((api) => members.map((member) => clientOf(api, member)));
    [this.#name, this.#readers, this.#writers] = [name, everywhere(), everywhere()];
    this.#running = [
      ...this.#readers.map((client) => this.#run(client, client.api.readPauseMs, OPEN_READS_MAX, () => this.#read(client))),
      ...this.#writers.map((client) => this.#run(client, WRITE_PAUSE_MS, 1, () => this.#write(client))),
    ];
  }

  /** Waits until further reads and writes of each interface have succeeded on each of these members. */
  async progress(members: readonly LocalMember[], calls: number): Promise<void> {
    const clients = [...this.#readers, ...this.#writers].filter(({ member }) => members.includes(member));
    for (const [client, goal] of clients.map((each) => [each, each.succeeded + calls] as const))
      await eventually(`${client.member.name} answers calls for ${client.key}`, () => client.succeeded >= goal);
  }

  /** Sends one more read of each interface to every member, even if earlier ones are still open. */
  readNow(): void {
    for (const client of this.#readers) this.#read(client);
  }

  /** Calls `act` once no write has been open for a moment. Reads continue. */
  async betweenWrites(act: () => void): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#writers.flatMap(({ open }) => [...open]));
    await sleep(SETTLE_MS);
    act();
    this.#isWriting = true;
  }

  async stop(): Promise<RecordedHistory> {
    this.#isStopping = true;
    await Promise.all(this.#running);
    return { name: this.#name, initial: {}, logTimeErrorMs: null, operations: this.#recorder.operations() };
  }

  async #run(client: Client, pauseMs: number, openMax: number, call: () => void): Promise<void> {
    while (!this.#isStopping) {
      client.connection ??= await client.api.connect(client.member).catch(() => null);
      if (client.open.size < openMax) call();
      await sleep(client.connection ? pauseMs : RECONNECT_PAUSE_MS);
    }
    await Promise.all(client.open);
    client.connection?.close();
  }

  #read(client: Client): void {
    this.#record(client, ['GET', client.key], async (connection) => {
      const text = await connection.get(client.key);
      return text === null ? { type: 'null' } : { type: 'bulk', text };
    });
  }

  #write(client: Client): void {
    if (!this.#isWriting) return;
    const value = String((this.#values += 1));
    this.#record(client, ['SET', client.key, value], async (connection) => {
      await connection.set(client.key, value);
      return { type: 'simple', text: 'OK' };
    });
  }

  #record(client: Client, words: Words, call: (connection: Connection) => Promise<RecordedAnswer>): void {
    const { connection } = client;
    if (!connection) return;
    const operation = this.#recorder.invoke(client.number, { type: 'command', words });
    const onAnswer = (answer: RecordedAnswer): void => {
      this.#recorder.return(operation, { type: 'ok', answer });
      client.succeeded += 1;
    };
    const onFailure = (error: unknown): void => {
      this.#recorder.return(operation, { type: 'unknown', reason: errorMessage(error) });
      connection.close();
      if (client.connection === connection) client.connection = null;
    };
    const ended: Promise<void> = call(connection)
      .then(onAnswer, onFailure)
      .finally(() => client.open.delete(ended));
    client.open.add(ended);
  }
}
