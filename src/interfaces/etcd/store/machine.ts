/** The state machine of the space `etcd`: the format of its operations in the log, and how they are applied. */
import { MalformedBytesError } from '../../../base/bytes.ts';
import type { SpaceMachine } from '../../../base/space.ts';
import { CompactionRequest, Empty, LeaseGrantRequest, LeaseId, TxnRequest, TxnResponse } from '../messages/messages.ts';
import { decode, encode } from '../messages/protobuf.ts';
import { flag, integer, message, NO_BYTES, optional, text } from '../messages/schema.ts';
import type { Draft, MessageOf } from '../messages/schema.ts';
import { checkTxn, operationsIn } from './checks.ts';
import { CODES, COMPACTED, EtcdError, FUTURE_REVISION, REQUEST_TOO_LARGE } from './errors.ts';
import { expire, grant, renew, revoke, setTimeBack } from './leases.ts';
import { REQUEST_BYTES_MAX } from './limits.ts';
import { Store } from './store.ts';
import { writeTxn } from './transaction.ts';

const Expiry = message({ leadership: integer(1) });
const Skip = message({ revisions: integer(1) });

/** Exactly one of the optional fields is set. The field numbers are part of the log format. */
export const Operation = message({
  txn: optional(1, () => TxnRequest),
  compact: optional(2, () => CompactionRequest),
  continueCompaction: optional(3, () => Empty),
  grant: optional(4, () => LeaseGrantRequest),
  renew: optional(5, () => LeaseId),
  revoke: optional(6, () => LeaseId),
  expire: optional(7, () => Expiry),
  /** With `txn`: the memory that the client's member has reserved for the keys and values in the response. */
  reservedBytes: integer(8),
  /** See revision-jump.ts. */
  skip: optional(15, () => Skip),
});
export type Operation = MessageOf<typeof Operation>;

export const Outcome = message({
  /** 0 if the operation succeeded. */
  errorCode: integer(1),
  errorMessage: text(2),
  revision: integer(3),
  txn: optional(4, () => TxnResponse),
  ttlSeconds: integer(5),
  isCompacting: flag(6),
  /** If not 0, the transaction had no effect because its response needs this much reserved memory. */
  neededBytes: integer(7),
});
export type Outcome = MessageOf<typeof Outcome>;

export const etcdMachine: SpaceMachine = {
  apply(space, payload) {
    const store = new Store(space);
    const outcome = attempt(() => run(store, parse(payload)));
    return space.isAnswered ? encode(Outcome, { ...outcome, revision: store.revision }) : NO_BYTES;
  },

  setTimeBack,

  addsData(payload) {
    const operation = attempt(() => parse(payload));
    if (!('txn' in operation)) return false;
    return operation.txn ? operationsIn(operation.txn).some(({ requestPut }) => requestPut) : operation.grant !== null;
  },
};

function attempt<Value>(act: () => Value): Value | { readonly errorCode: number; readonly errorMessage: string } {
  try {
    return act();
  } catch (error) {
    if (error instanceof EtcdError) return { errorCode: error.code, errorMessage: error.message };
    if (error instanceof MalformedBytesError) return { errorCode: CODES.invalidArgument, errorMessage: error.message };
    throw error;
  }
}

function parse(payload: Buffer): Operation {
  if (payload.length > REQUEST_BYTES_MAX) throw REQUEST_TOO_LARGE;
  return decode(Operation, payload);
}

function run(store: Store, operation: Operation): Draft<Outcome> {
  if (operation.txn) {
    checkTxn(operation.txn);
    return writeTxn(store, operation.txn, operation.reservedBytes);
  }
  if (operation.grant) return { ttlSeconds: grant(store, operation.grant.id, operation.grant.ttl) };
  if (operation.renew) return { ttlSeconds: renew(store, operation.renew.id) };
  if (operation.compact || operation.continueCompaction) {
    if (operation.compact) compact(store, operation.compact.revision);
    store.continueCompaction();
    return { isCompacting: store.isCompacting };
  }
  if (operation.revoke) revoke(store, operation.revoke.id);
  else if (operation.expire) expire(store, Math.max(0, operation.expire.leadership));
  else if (operation.skip) skip(store, Math.max(1, operation.skip.revisions));
  else throw new EtcdError(CODES.unimplemented, 'quorate: this version does not support the operation');
  return {};
}

function skip(store: Store, revisions: number): void {
  store.setNumber('revision', store.revision + revisions);
  store.beginCompaction(store.revision);
}

function compact(store: Store, revision: number): void {
  if (revision === 0 && store.compactRevision === 0) return;
  if (revision <= store.compactRevision) throw COMPACTED;
  if (revision > store.revision) throw FUTURE_REVISION;
  store.beginCompaction(revision);
}
