/** The services KV and Lease. */
import { randomBytes } from 'node:crypto';
import * as api from '../../etcd/api/messages.ts';
import type { Draft } from '../../etcd/api/schema.ts';
import { Budget } from '../../etcd/budget.ts';
import { checkRange, checkTxn, operationsIn } from '../../etcd/checks.ts';
import { TOO_MANY_REQUESTS } from '../../etcd/errors.ts';
import { ALL_KEYS, rangeOf } from '../../etcd/key-range.ts';
import { expiryMs, findLease, keysOf, leaseCount, leaseIds } from '../../etcd/leases.ts';
import { KEYS_PER_READ_MAX } from '../../etcd/limits.ts';
import { readRange } from '../../etcd/range.ts';
import { runTxn } from '../../etcd/transaction.ts';
import type { Access } from './access.ts';
import type { Backend, Caller } from './backend.ts';
import type { Call, Method } from './call.ts';
import { RENEWALS_PER_STREAM_MAX } from './limits.ts';

/** Lets TypeScript check the handler against its messages. */
export function method<Request extends object, Response extends object>(described: Method<Request, Response>): Method {
  return described;
}

/** Returns the revision once the memory of all compacted history is free. @throws EtcdError */
export async function finishCompaction(backend: Backend, caller: Caller): Promise<number> {
  for (;;) {
    const { isCompacting, revision } = await backend.write(caller, { continueCompaction: {} });
    if (!isCompacting) return revision;
  }
}

/** Whether the response can have more than two values. */
function mayReturnMuch(operations: readonly api.RequestOp[]): boolean {
  const countOf = ({ requestRange: read, requestPut: put, requestDeleteRange: deletion }: api.RequestOp): number => {
    if (read) return rangeOf(read).isSingle ? 1 : read.limit > 0 ? read.limit : Infinity;
    if (deletion?.prevKv) return rangeOf(deletion).isSingle ? 1 : Infinity;
    return put?.prevKv ? 1 : 0;
  };
  return operations.reduce((count, operation) => count + countOf(operation), 0) > 2;
}

export function keyMethods(backend: Backend, access: Access): Method[] {
  let lastTurn = Promise.resolve();
  // The response to a write can't be rejected afterwards, so writes with large responses run one at a time.
  const inTurn = (
    call: Pick<Call, 'isCrowded'>,
    operations: readonly api.RequestOp[],
    run: () => Promise<void>,
  ): Promise<void> => {
    if (!mayReturnMuch(operations)) return run();
    const turn = lastTurn.then(() => (call.isCrowded ? Promise.reject(TOO_MANY_REQUESTS) : run()));
    lastTurn = turn.catch(() => undefined);
    return turn;
  };
  const write = async (call: Caller & Pick<Call, 'client'>, operation: Draft<api.RequestOp>) => {
    const txn = { ...api.TxnRequest.empty, success: [{ ...api.RequestOp.empty, ...operation } as api.RequestOp] };
    checkTxn(txn);
    access.checkTxn(call.client.user, txn);
    const outcome = await backend.write(call, { txn });
    return { header: backend.header(outcome.revision), response: outcome.txn?.responses[0] };
  };
  return [
    method({
      ...{ grpcPath: 'KV/Range', jsonPaths: ['kv/range'], request: api.RangeRequest, response: api.RangeResponse },
      async handle(request, call) {
        checkRange(request);
        access.check(call.client.user, 'get', rangeOf(request));
        await backend.read(call, request.serializable, (store) => {
          const response = readRange(store, request, new Budget(KEYS_PER_READ_MAX), true);
          call.send({ ...response, header: backend.header(store.revision) }, true);
        });
      },
    }),
    method({
      ...{ grpcPath: 'KV/Put', jsonPaths: ['kv/put'], request: api.PutRequest, response: api.PutResponse },
      async handle(requestPut, call) {
        const { header, response } = await write(call, { requestPut });
        call.send({ ...response?.responsePut, header });
      },
    }),
    method({
      ...{
        grpcPath: 'KV/DeleteRange',
        jsonPaths: ['kv/deleterange'],
        request: api.DeleteRangeRequest,
        response: api.DeleteRangeResponse,
      },
      async handle(requestDeleteRange, call) {
        await inTurn(call, [{ ...api.RequestOp.empty, requestDeleteRange }], async () => {
          const { header, response } = await write(call, { requestDeleteRange });
          call.send({ ...response?.responseDeleteRange, header });
        });
      },
    }),
    method({
      ...{ grpcPath: 'KV/Txn', jsonPaths: ['kv/txn'], request: api.TxnRequest, response: api.TxnResponse },
      async handle(txn, call) {
        checkTxn(txn);
        access.checkTxn(call.client.user, txn);
        const operations = operationsIn(txn);
        if (operations.some(({ requestPut, requestDeleteRange }) => requestPut ?? requestDeleteRange)) {
          await inTurn(call, operations, async () => {
            const outcome = await backend.write(call, { txn });
            call.send({ ...outcome.txn, header: backend.header(outcome.revision) });
          });
          return;
        }
        const isSerializable = operations.length > 0 && operations.every(({ requestRange }) => requestRange?.serializable);
        await backend.read(call, isSerializable, (store) =>
          call.send({ ...runTxn(store, txn, new Budget(KEYS_PER_READ_MAX)), header: backend.header(store.revision) }, true),
        );
      },
    }),
    method({
      ...{ grpcPath: 'KV/Compact', jsonPaths: ['kv/compaction'], request: api.CompactionRequest, response: api.EmptyResponse },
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
  const paths = (name: string): string[] => [`lease/${name}`, `kv/lease/${name}`];
  return [
    method({
      ...{
        grpcPath: 'Lease/LeaseGrant',
        jsonPaths: ['lease/grant'],
        request: api.LeaseGrantRequest,
        response: api.LeaseResponse,
      },
      async handle(request, call) {
        access.check(call.client.user, 'set', null);
        const id = request.id || (randomBytes(8).readBigUInt64BE() >> 1n) | 1n;
        const { revision, ttlSeconds } = await backend.write(call, { grant: { id, ttl: request.ttl } });
        call.send({ header: backend.header(revision), id, ttl: ttlSeconds });
      },
    }),
    method({
      ...{ grpcPath: 'Lease/LeaseRevoke', jsonPaths: paths('revoke'), request: api.LeaseId, response: api.EmptyResponse },
      async handle({ id }, call) {
        const { user } = call.client;
        access.check(user, 'del', null);
        if (!access.allows(user, 'del', ALL_KEYS))
          await backend.read(call, false, (store) =>
            keysOf(store, id).forEach((key) => access.check(user, 'del', rangeOf({ key }))),
          );
        call.send({ header: backend.header((await backend.write(call, { revoke: { id } })).revision) });
      },
    }),
    method({
      ...{ grpcPath: 'Lease/LeaseKeepAlive', jsonPaths: ['lease/keepalive'], request: api.LeaseId, response: api.LeaseResponse },
      stream: { requestsMax: RENEWALS_PER_STREAM_MAX, isEndless: false },
      async handle({ id }, call) {
        access.check(call.client.user, 'set', null);
        const { revision, ttlSeconds } = await backend.write(call, { renew: { id } });
        call.send({ header: backend.header(revision), id, ttl: ttlSeconds });
      },
    }),
    method({
      ...{ grpcPath: 'Lease/LeaseTimeToLive', jsonPaths: paths('timetolive') },
      ...{ request: api.LeaseTimeToLiveRequest, response: api.LeaseTimeToLiveResponse },
      handle: async (request, call) =>
        backend.read(call, false, (store) => {
          const { id } = request;
          const lease = findLease(store, id);
          const keys = request.keys ? keysOf(store, id) : [];
          const budget = new Budget(KEYS_PER_READ_MAX);
          for (const key of keys) {
            access.check(call.client.user, 'get', rangeOf({ key }));
            budget.respond({ ...api.KeyValue.empty, key });
          }
          const ttl = lease ? Math.max(0, Math.floor((expiryMs(store, lease) - (backend.spaces.timeMs ?? 0)) / 1000)) : -1;
          const grantedTtl = lease?.ttlSeconds ?? 0;
          call.send({ header: backend.header(store.revision), id, ttl: Math.min(ttl, grantedTtl), grantedTtl, keys }, true);
        }),
    }),
    method({
      ...{ grpcPath: 'Lease/LeaseLeases', jsonPaths: paths('leases'), request: api.Empty, response: api.LeaseLeasesResponse },
      handle: async (_request, call) =>
        backend.read(call, false, (store) => {
          access.check(call.client.user, 'get', ALL_KEYS);
          new Budget(KEYS_PER_READ_MAX).visit(leaseCount(store));
          call.send({ header: backend.header(store.revision), leases: leaseIds(store).map((id) => ({ id })) }, true);
        }),
    }),
  ];
}
