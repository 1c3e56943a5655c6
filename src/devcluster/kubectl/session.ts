/** Provides the API server, the namespace and the streams to the built-in commands of `quorate-dev kubectl`. */
import type { Writable } from 'node:stream';
import type { ApiServer, RawResponse, RawRequest } from '../../tools/inspect/api-server.ts';
import { pathOf, shownName, unreachable } from './api-types.ts';
import type { ApiType, Place, ApiTypes } from './api-types.ts';
import { KubectlError, refusalOf } from './refusal.ts';
import type { Clock } from '../../base/clock.ts';

const CALL_MS = 30_000;

export interface StoredObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly resourceVersion?: string;
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

export interface KubectlSession {
  readonly server: ApiServer;
  readonly types: ApiTypes;
  /** The namespace from `-n` or from the context. */
  readonly namespace: string;
  readonly clock: Clock;
  readonly stdin: AsyncIterable<Buffer | string>;
  readonly stdout: Writable;
  readonly stderr: Writable;
  readonly signal: AbortSignal;
}

/** Opens a session, runs the command, and closes the session. */
export type InSession = (run: (session: KubectlSession) => Promise<void>) => Promise<void>;

/** One object, or all objects of a type if `name` is null. */
export interface Target {
  readonly type: ApiType;
  readonly name: string | null;
}

/** Parses `TYPE`, `TYPE,TYPE`, `TYPE NAME …`, `TYPE/NAME …`. @throws KubectlError */
export function targetsOf(types: ApiTypes, words: readonly string[]): readonly Target[] {
  const [first, ...rest] = words;
  if (first === undefined) throw new KubectlError('error: Required resource not specified.');
  if (words.some((word) => word.includes('/'))) {
    return words.map((word) => {
      const [typeWord = '', name = ''] = word.split('/');
      const [type] = types.named(typeWord);
      if (!word.includes('/') || type === undefined || name === '') {
        throw new KubectlError(
          'error: there is no need to specify a resource type as a separate argument when passing arguments in resource/name form',
        );
      }
      return { type, name };
    });
  }
  const named = first.split(',').flatMap((word) => types.named(word));
  return rest.length === 0
    ? named.map((type) => ({ type, name: null }))
    : named.flatMap((type) => rest.map((name) => ({ type, name })));
}

type Call = Omit<RawRequest, 'path' | 'deadlineMs'>;

/** Returns the response regardless of its HTTP status. @throws KubectlError if the server is unreachable */
export async function ask({ server }: Pick<KubectlSession, 'server'>, place: Place, call: Call): Promise<RawResponse> {
  const answer = await server.ask({ ...call, path: pathOf(place), deadlineMs: CALL_MS });
  if (!answer.ok) throw unreachable(answer.reason.message);
  return answer.value;
}

/** Returns the body of the response. @throws KubectlError if the status is an error */
export async function call(session: Pick<KubectlSession, 'server'>, place: Place, request: Call, during = ''): Promise<unknown> {
  const answer = await ask(session, place, request);
  if (answer.status >= 300) throw refusalOf(answer, during);
  return answer.body;
}

export function printResult(
  { stdout }: KubectlSession,
  { type, name }: { readonly type: ApiType; readonly name: string },
  word: string,
): void {
  stdout.write(`${shownName(type, name)} ${word}\n`);
}
