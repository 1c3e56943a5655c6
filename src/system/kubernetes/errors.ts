import { stringAt, listAt } from '../../base/json.ts';
export type KubernetesApiErrorKind =
  | 'not-found'
  | 'conflict'
  | 'already-exists'
  | 'invalid'
  | 'forbidden'
  | 'throttled'
  | 'gone'
  | 'timeout'
  | 'unreachable'
  | 'other';

export interface KubernetesApiErrorFields {
  readonly kind: KubernetesApiErrorKind;
  /** The HTTP status; 0 when there was no answer. */
  readonly status: number;
  /** The `reason` of the API server's Status document, such as `AlreadyExists`; empty when there was none. */
  readonly reason: string;
  readonly message: string;
  /** How long the server asked us to wait; null if it did not say. */
  readonly retryAfterMs?: number | null | undefined;
  readonly cause?: unknown;
}

export class KubernetesApiError extends Error {
  override readonly name = 'KubernetesApiError';
  readonly code: `KUBERNETES_${string}`;
  readonly kind: KubernetesApiErrorKind;
  readonly status: number;
  readonly reason: string;
  readonly retryAfterMs: number | null;

  constructor(fields: KubernetesApiErrorFields) {
    super(fields.message, fields.cause === undefined ? undefined : { cause: fields.cause });
    this.code = `KUBERNETES_${fields.kind.toUpperCase().replaceAll('-', '_')}`;
    this.kind = fields.kind;
    this.status = fields.status;
    this.reason = fields.reason;
    this.retryAfterMs = fields.retryAfterMs ?? null;
  }
}

export function isKubernetesApiError(error: unknown, kind?: KubernetesApiErrorKind): error is KubernetesApiError {
  return error instanceof KubernetesApiError && (kind === undefined || error.kind === kind);
}

/** Derives the kind from the `reason` of the Status document, then from the HTTP status. */
export function kindOfResponse(status: number, reason: string): KubernetesApiErrorKind {
  return kindByReason[reason] ?? kindByStatus[status] ?? 'other';
}

const kindByReason: Readonly<Partial<Record<string, KubernetesApiErrorKind>>> = {
  NotFound: 'not-found',
  Conflict: 'conflict',
  AlreadyExists: 'already-exists',
  Invalid: 'invalid',
  BadRequest: 'invalid',
  Forbidden: 'forbidden',
  Unauthorized: 'forbidden',
  TooManyRequests: 'throttled',
  Gone: 'gone',
  Expired: 'gone',
  Timeout: 'timeout',
  ServerTimeout: 'timeout',
};

const kindByStatus: Readonly<Partial<Record<number, KubernetesApiErrorKind>>> = {
  400: 'invalid',
  401: 'forbidden',
  403: 'forbidden',
  404: 'not-found',
  408: 'timeout',
  409: 'conflict',
  410: 'gone',
  415: 'invalid',
  422: 'invalid',
  429: 'throttled',
  504: 'timeout',
};

/** The error for a response other than 2xx. `body` is the parsed JSON, or the text if it isn't JSON. */
export function errorOfResponse(what: string, status: number, body: unknown, retryAfterMs: number | null): KubernetesApiError {
  const reason = stringAt(body, 'reason') ?? '';
  const kind = refersToEarlierObject(reason, body) ? 'conflict' : kindOfResponse(status, reason);
  const text = typeof body === 'string' ? body : (stringAt(body, 'message') ?? '');
  const detail = text === '' ? `HTTP ${status}` : text.slice(0, statusMessageCharactersMax);
  return new KubernetesApiError({ kind, status, reason, message: `${what}: ${detail}`, retryAfterMs });
}

const statusMessageCharactersMax = 2_000;

/**
 * For a patch or an apply with the UID of an earlier object, the API server (1.34) reports an invalid change of an immutable
 * field (422), although a deletion with the same precondition gets a conflict. We treat both as a conflict: the caller must read
 * the object again, and any other reported error concerned the earlier object.
 */
function refersToEarlierObject(reason: string, body: unknown): boolean {
  return reason === 'Invalid' && listAt(body, 'details', 'causes').some((cause) => stringAt(cause, 'field') === 'metadata.uid');
}

/** The error for a successful response whose body we can't use. */
export function malformed(message: string): KubernetesApiError {
  return new KubernetesApiError({ kind: 'other', status: 200, reason: 'Malformed', message });
}
