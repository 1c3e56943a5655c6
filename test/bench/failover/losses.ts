/** Counts the acknowledged writes that a system loses when its leader dies. Each client counts up in a key of its own. */
import { setTimeout as sleep } from 'node:timers/promises';
import { present } from '../../../src/base/assert.ts';
import * as api from '../../../src/interfaces/etcd/messages/messages.ts';
import { EtcdClient } from '../../support/etcd-client.ts';
import { sum } from '../../support/report.ts';
import { RespClient } from '../../support/resp-client.ts';
import { eventually } from '../../support/system.ts';
import { portOf } from '../load/systems.ts';
import type { Member, System } from '../load/systems.ts';

export const CLIENTS = 20;
export const LINK_MS = 1;
const LOAD_MS = 1000;

export interface Losses {
  readonly acknowledged: number;
  readonly lost: number;
}

/** Its calls throw unless the server has acknowledged them. */
interface Connection {
  write(key: string, value: number): Promise<void>;
  /** 0 if the key is missing. */
  read(key: string): Promise<number>;
  close(): void;
}

async function connectWithResp({ password, waitsForReplica }: System, member: Member): Promise<Connection> {
  const client = await RespClient.connect({ host: '127.0.0.1', port: portOf(member), password });
  return {
    write: async (key, value) => {
      const waiting = waitsForReplica ? [['WAITAOF', 1, 1, 0]] : [];
      await Promise.all([['SET', key, value], ...waiting].map((command) => client.ask(...command)));
    },
    read: async (key) => {
      const reply = await client.ask('GET', key);
      return reply.type === 'bulk' ? Number(reply.bytes.toString()) : 0;
    },
    close: () => client.close(),
  };
}

function connectWithGrpc(member: Member): Connection {
  const client = new EtcdClient(portOf(member));
  return {
    write: async (key, value) => {
      await client.call('KV/Put', [api.PutRequest, api.PutResponse], {
        key: Buffer.from(key),
        value: Buffer.from(String(value)),
      });
    },
    read: async (key) => {
      const { kvs } = await client.call('KV/Range', [api.RangeRequest, api.RangeResponse], { key: Buffer.from(key) });
      return Number(kvs[0]?.value.toString() ?? 0);
    },
    close: () => client.session.destroy(),
  };
}

async function connect(system: System, member: Member): Promise<Connection> {
  return system.protocol === 'resp' ? connectWithResp(system, member) : connectWithGrpc(member);
}

/** Writes 1, 2, 3 and so on until a write fails. Returns the last value that was acknowledged. */
async function countUp(connection: Connection, key: string, onAcknowledged: () => void): Promise<number> {
  let value = 0;
  try {
    for (; ; value += 1) {
      await connection.write(key, value + 1);
      onAcknowledged();
    }
  } catch {
    return value;
  } finally {
    connection.close();
  }
}

async function readAll(system: System, member: Member, keys: readonly string[]): Promise<readonly number[]> {
  let values: readonly number[] | null = null;
  await eventually('the new leader answers', async () => {
    const connection = await connect(system, member);
    values = await Promise.all(keys.map((key) => connection.read(key))).catch(() => null);
    connection.close();
    return values !== null;
  });
  return present(values as readonly number[] | null, 'just read');
}

/** Starts the system, kills its leader under load, and stops the system. @param outageMs how long the members are cut off before that */
export async function countLosses(system: System, outageMs: number): Promise<Losses> {
  await system.start(LINK_MS);
  try {
    const [first, ...survivors] = await system.members();
    const leader = present(first, 'has members');
    const keys = Array.from({ length: CLIENTS }, (_, at) => `client-${at}`);
    const clients = await Promise.all(keys.map(async (key) => ({ key, connection: await connect(system, leader) })));
    await Promise.all(clients.map(({ key, connection }) => connection.write(key, 0)));
    let hasAcknowledged = false;
    const counting = Promise.all(clients.map(({ key, connection }) => countUp(connection, key, () => (hasAcknowledged = true))));
    // With `WAITAOF`, this can take a second: while all clients wait, Valkey's replicas report their syncs only that often.
    await eventually(`${system.name} acknowledges a write`, () => hasAcknowledged);
    await sleep(LOAD_MS);
    if (outageMs > 0) system.setOutage(true);
    await sleep(outageMs);
    process.kill(leader.processId, 'SIGKILL');
    const acknowledged = await counting;
    if (outageMs > 0) system.setOutage(false);
    const stored = await readAll(system, await system.failOver(survivors), keys);
    const lost = acknowledged.map((value, at) => Math.max(0, value - (stored[at] ?? 0)));
    return { acknowledged: sum(acknowledged), lost: sum(lost) };
  } finally {
    await system.stop();
  }
}
