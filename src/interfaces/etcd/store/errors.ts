/** The errors of the etcd API. Clients match etcd's errors by their exact text (api/v3rpc/rpctypes/error.go). */

/** gRPC status codes. */
export const CODES = {
  invalidArgument: 3,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  unauthenticated: 16,
} as const;

/** Ends a request. The store throws it only before it changes anything, and `apply` turns it into a reply. */
export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

const ofEtcd = (code: keyof typeof CODES, text: string): EtcdError => new EtcdError(CODES[code], `etcdserver: ${text}`);

export const EMPTY_KEY = ofEtcd('invalidArgument', 'key is not provided');
export const KEY_NOT_FOUND = ofEtcd('invalidArgument', 'key not found');
export const VALUE_PROVIDED = ofEtcd('invalidArgument', 'value is provided');
export const LEASE_PROVIDED = ofEtcd('invalidArgument', 'lease is provided');
export const TOO_MANY_OPERATIONS = ofEtcd('invalidArgument', 'too many operations in txn request');
export const DUPLICATE_KEY = ofEtcd('invalidArgument', 'duplicate key given in txn request');
export const INVALID_SORT = ofEtcd('invalidArgument', 'invalid sort option');
export const REQUEST_TOO_LARGE = ofEtcd('invalidArgument', 'request is too large');
export const COMPACTED = ofEtcd('outOfRange', 'mvcc: required revision has been compacted');
export const FUTURE_REVISION = ofEtcd('outOfRange', 'mvcc: required revision is a future revision');
export const NO_SPACE = ofEtcd('resourceExhausted', 'mvcc: database space exceeded');
export const TOO_MANY_REQUESTS = ofEtcd('resourceExhausted', 'too many requests');
export const LEASE_NOT_FOUND = ofEtcd('notFound', 'requested lease not found');
export const LEASE_EXISTS = ofEtcd('failedPrecondition', 'lease already exists');
export const LEASE_TOO_LONG = ofEtcd('outOfRange', 'too large lease TTL');
export const USER_EMPTY = ofEtcd('invalidArgument', 'user name is empty');
export const AUTH_FAILED = ofEtcd('invalidArgument', 'authentication failed, invalid user ID or password');
export const AUTH_NOT_ENABLED = ofEtcd('failedPrecondition', 'authentication is not enabled');
export const INVALID_TOKEN = ofEtcd('unauthenticated', 'invalid auth token');
export const PERMISSION_DENIED = ofEtcd('permissionDenied', 'permission denied');
export const STOPPED = ofEtcd('unavailable', 'server stopped');
/** The request had no effect. */
export const NO_LEADER = ofEtcd('unavailable', 'no leader');
/** The write may have taken effect (rule S14). */
export const UNKNOWN_OUTCOME = ofEtcd('unavailable', 'request timed out, possibly due to previous leader failure');

/** A limit that etcd doesn't have. */
export function limitExceeded(message: string): EtcdError {
  return new EtcdError(CODES.invalidArgument, `quorate: ${message}`);
}

export const NO_MEMORY_FOR_HISTORY = limitExceeded(
  'the values that the request replaces or deletes exceed the available memory; change fewer keys at a time',
);
