/** The KV and Lease services. */
import { randomBytes } from 'node:crypto';
import * as api from '../messages/messages.ts';
import type { Draft } from '../messages/schema.ts';
import { Budget } from '../store/budget.ts';
import { checkRange, checkTxn, operationsIn } from '../store/checks.ts';
import { TOO_MANY_REQUESTS } from '../store/errors.ts';
import { ALL_KEYS, rangeOf } from '../store/key-range.ts';
import { expiryMs, findLease, keysOf, leaseCount, leaseIds } from '../store/leases.ts';
import { KEYS_PER_READ_MAX, WRITE_RESPONSE_BYTES_MAX } from '../store/limits.ts';
import { readRange } from '../store/range.ts';
import type { StoreView } from '../store/store.ts';
import { readTxn } from '../store/transaction.ts';
import type { Access } from './access.ts';
import type { Backend, Caller } from './backend.ts';
import { RENEWALS_PER_STREAM_MAX, SMALL_RESPONSE_BYTES, WRITE_RESPONSES_BYTES_MAX } from './limits.ts';
import { method } from './method.ts';
import type { Call, Method } from './method.ts';
import { Reservations } from './reservations.ts';

/** Returns the revision once all compacted history is removed. @throws EtcdError */
export async function finishCompaction(backend: Backend, caller: Caller): Promise<number> {
  for (;;) {
    const { isCompacting, revision } = await backend.write(caller, { continueCompaction: {} });
    if (!isCompacting) return revision;
  }
}

/** Sends the response to a read, if the member has room for it. @throws EtcdError */
async function read<Response extends object>(
  backend: Backend,
  call: Call<Response>,
  isSerializable: boolean,
  responseOf: (store: StoreView, budget: Budget) => Draft<Response>,
): Promise<void> {
  const respond = (store: StoreView): void => {
    const budget = new Budget(KEYS_PER_READ_MAX);
    const response = responseOf(store, budget);
    if (!call.hasRoomFor(budget.bytes)) throw TOO_MANY_REQUESTS;
    call.send(Object.assign({}, response, { header: backend.header(store.revision) }));
  };
  await backend.read(call, isSerializable, respond, true);
}

function mayReturnKeys({ requestRange, requestPut, requestDeleteRange }: api.RequestOp): boolean {
  return requestRange !== null || (requestPut ?? requestDeleteRange)?.prevKv === true;
}

export function keyMethods(backend: Backend, access: Access): Method[] {
  const responses = new Reservations(WRITE_RESPONSES_BYTES_MAX);
  /**
   * A write can't be rejected once it has taken effect, so it reserves memory for its response first. Most responses are small. If
   * this one isn't, the store reports its size without changing anything, and the write is repeated with a larger reservation.
   */
  const write = async <Response extends object>(
    call: Call<Response>,
    txn: api.TxnRequest,
    responseOf: (response: api.TxnResponse | null) => Draft<Response> | null | undefined,
  ): Promise<void> => {
    const attempt = async (reservedBytes: number): Promise<void> => {
      const neededBytes = await responses.run(reservedBytes, async () => {
        if (reservedBytes > 0 && !call.hasRoomFor(reservedBytes)) throw TOO_MANY_REQUESTS;
        const outcome = await backend.write(call, { txn, reservedBytes });
        const response = Object.assign({}, responseOf(outcome.txn), { header: backend.header(outcome.revision) });
        if (outcome.neededBytes === 0) call.send(response);
        return outcome.neededBytes;
      });
      // Doubling limits the number of attempts if the keys grow in the meantime.
      if (neededBytes > 0) await attempt(Math.min(2 * neededBytes, WRITE_RESPONSE_BYTES_MAX));
    };
    await attempt(operationsIn(txn).some(mayReturnKeys) ? SMALL_RESPONSE_BYTES : 0);
  };
  const checked = ({ client }: Pick<Call, 'client'>, txn: api.TxnRequest): api.TxnRequest => {
    checkTxn(txn);
    access.checkTxn(client.user, txn);
    return txn;
  };
  const txnOf = (operation: Partial<api.RequestOp>): api.TxnRequest => ({
    ...api.TxnRequest.empty,
    success: [{ ...api.RequestOp.empty, ...operation }],
  });
  return [
    method({
      grpcPath: 'KV/Range',
      jsonPaths: ['kv/range'],
      request: api.RangeRequest,
      response: api.RangeResponse,
      async handle(request, call) {
        checkRange(request);
        access.check(call.client.user, 'get', rangeOf(request));
        await read(backend, call, request.serializable, (store, budget) => readRange(store, request, budget, true));
      },
    }),
    method({
      grpcPath: 'KV/Put',
      jsonPaths: ['kv/put'],
      request: api.PutRequest,
      response: api.PutResponse,
      handle: async (requestPut, call) =>
        write(call, checked(call, txnOf({ requestPut })), (txn) => txn?.responses[0]?.responsePut),
    }),
    method({
      grpcPath: 'KV/DeleteRange',
      jsonPaths: ['kv/deleterange'],
      request: api.DeleteRangeRequest,
      response: api.DeleteRangeResponse,
      handle: async (requestDeleteRange, call) =>
        write(call, checked(call, txnOf({ requestDeleteRange })), (txn) => txn?.responses[0]?.responseDeleteRange),
    }),
    method({
      grpcPath: 'KV/Txn',
      jsonPaths: ['kv/txn'],
      request: api.TxnRequest,
      response: api.TxnResponse,
      async handle(txn, call) {
        const operations = operationsIn(checked(call, txn));
        if (operations.some(({ requestPut, requestDeleteRange }) => requestPut ?? requestDeleteRange)) {
          await write(call, txn, (response) => response);
          return;
        }
        const isSerializable = operations.length > 0 && operations.every(({ requestRange }) => requestRange?.serializable);
        await read(backend, call, isSerializable, (store, budget) => readTxn(store, txn, budget));
      },
    }),
    method({
      grpcPath: 'KV/Compact',
      jsonPaths: ['kv/compaction'],
      request: api.CompactionRequest,
      response: api.EmptyResponse,
      async handle({ revision, physical }, call) {
        access.check(call.client.user, 'del', ALL_KEYS);
        const outcome = await backend.write(call, { compact: { revision } });
        if (physical && outcome.isCompacting) await finishCompaction(backend, call);
        call.send({ header: backend.header(outcome.revision) });
      },
    }),
  ];
}

export function leaseMethods(backend: Backend, access: Access): Method[] {
  return [
    method({
      grpcPath: 'Lease/LeaseGrant',
      jsonPaths: ['lease/grant'],
      request: api.LeaseGrantRequest,
      response: api.LeaseResponse,
      async handle(request, call) {
        access.check(call.client.user, 'set', null);
        const id = request.id || (randomBytes(8).readBigUInt64BE() >> 1n) | 1n;
        const { revision, ttlSeconds } = await backend.write(call, { grant: { id, ttl: request.ttl } });
        call.send({ header: backend.header(revision), id, ttl: ttlSeconds });
      },
    }),
    method({
      grpcPath: 'Lease/LeaseRevoke',
      jsonPaths: ['lease/revoke', 'kv/lease/revoke'],
      request: api.LeaseId,
      response: api.EmptyResponse,
      async handle({ id }, call) {
        const { user } = call.client;
        access.check(user, 'del', null);
        if (!access.allows(user, 'del', ALL_KEYS))
          await backend.read(call, false, (store) => {
            for (const key of keysOf(store, id)) access.check(user, 'del', rangeOf({ key }));
          });
        call.send({ header: backend.header((await backend.write(call, { revoke: { id } })).revision) });
      },
    }),
    method({
      grpcPath: 'Lease/LeaseKeepAlive',
      jsonPaths: ['lease/keepalive'],
      request: api.LeaseId,
      response: api.LeaseResponse,
      stream: { requestsMax: RENEWALS_PER_STREAM_MAX, isEndless: false },
      async handle({ id }, call) {
        access.check(call.client.user, 'set', null);
        const { revision, ttlSeconds } = await backend.write(call, { renew: { id } });
        call.send({ header: backend.header(revision), id, ttl: ttlSeconds });
      },
    }),
    method({
      grpcPath: 'Lease/LeaseTimeToLive',
      jsonPaths: ['lease/timetolive', 'kv/lease/timetolive'],
      request: api.LeaseTimeToLiveRequest,
      response: api.LeaseTimeToLiveResponse,
      handle: async (request, call) =>
        read(backend, call, false, (store, budget) => {
          const { id } = request;
          const lease = findLease(store, id);
          const keys = Array.from(request.keys ? keysOf(store, id) : [], (key) => {
            access.check(call.client.user, 'get', rangeOf({ key }));
            budget.respond({ ...api.KeyValue.empty, key });
            return key;
          });
          const ttl = lease ? Math.max(0, Math.floor((expiryMs(store, lease) - (backend.spaces.timeMs ?? 0)) / 1000)) : -1;
          const grantedTtl = lease?.ttlSeconds ?? 0;
          return { id, ttl: Math.min(ttl, grantedTtl), grantedTtl, keys };
        }),
    }),
    method({
      grpcPath: 'Lease/LeaseLeases',
      jsonPaths: ['lease/leases', 'kv/lease/leases'],
      request: api.Empty,
      response: api.LeaseLeasesResponse,
      handle: async (_request, call) =>
        read(backend, call, false, (store, budget) => {
          access.check(call.client.user, 'get', ALL_KEYS);
          budget.visit(leaseCount(store));
          return { leases: leaseIds(store).map((id) => ({ id })) };
        }),
    }),
  ];
}
