/** How the methods of the etcd API are declared, and what they see of a call. */
import type { Draft, MessageType } from '../messages/schema.ts';
import { CODES, EtcdError } from '../store/errors.ts';

export interface Client {
  /** Empty if the method needs no credentials and the client sent none. */
  readonly user: string;
  readonly isTls: boolean;
  readonly requiresLeader: boolean;
  /** Lifts the limits for unauthenticated connections. */
  trust(): void;
  /** A stream can outlive the password or the user that it was opened with. @throws EtcdError */
  checkCredentials(): void;
  /** Called once: with null after a success, and with `cancelled` if the call was closed before it ended. */
  onEnded(outcome: EtcdError | 'cancelled' | null): void;
}

export interface Call<Response extends object = object> {
  readonly client: Client;
  readonly isClosed: boolean;
  /** Whether this client, or all clients together, have too many unread responses. */
  readonly isBlocked: boolean;
  /** Called when the client has read all responses. */
  onDrained: () => void;
  onClosed: () => void;
  /** Whether the member can buffer another response of this size. */
  hasRoomFor(bytes: number): boolean;
  send(response: Draft<Response>): void;
  end(error: EtcdError | null): void;
}

export interface Method<Request extends object = object, Response extends object = object> {
  readonly grpcPath: string;
  readonly jsonPaths: readonly string[];
  readonly request: MessageType<Request>;
  readonly response: MessageType<Response>;
  /** If true, clients need no credentials. */
  readonly isAnonymous?: boolean;
  /**
   * Only for streams: how many requests are handled at once, and whether responses continue after the last request. With `needsRequest`,
   * an empty input counts as a request, as in a call that is no stream.
   */
  readonly stream?: { readonly requestsMax: number; readonly isEndless: boolean; readonly needsRequest?: boolean };
  /** Sends its responses to the call. @throws EtcdError, which ends the call */
  handle(request: Request, call: Call<Response>): Promise<void>;
}

/** Lets TypeScript check the handler against its messages. */
export function method<Request extends object, Response extends object>(described: Method<Request, Response>): Method {
  return described;
}

const PATH_LENGTH_MAX = 128;

/** Each pattern matches the paths of both gRPC and the JSON gateway. */
const ALTERNATIVES: readonly (readonly [RegExp, string])[] = [
  [/\/(MoveLeader|transfer-leadership)$/, 'use `kubectl quorate promote`'],
  [/Cluster\/Member|\/cluster\/member\//, 'change members with spec.replicas of the StorageCluster'],
  [/Auth\/|\/auth\//, 'manage users and their permissions in spec.users of the StorageCluster'],
  [/^\/(v3lockpb|v3electionpb|v3\/lock|v3\/election)/, 'use the locks and elections of your client library'],
  [/^\/v2\//, 'use version 3 of the API'],
  [/^\/metrics$/, 'members serve their metrics on the HTTP port'],
  [/^\/(readyz|livez)/, 'use /health'],
];

/** The errors for calls of etcd that Quorate doesn't have (docs/reference/compatibility.md, "Differences from etcd"). */
export function unsupportedCall(verb: string, path: string): EtcdError {
  const shown = path.slice(0, PATH_LENGTH_MAX);
  const alternative = ALTERNATIVES.find(([pattern]) => pattern.test(shown))?.[1];
  return new EtcdError(CODES.unimplemented, `quorate: ${verb} ${shown} is not supported${alternative ? `; ${alternative}` : ''}`);
}
