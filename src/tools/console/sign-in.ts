/**
 * Finds the credentials for a request to the console. The console has none of its own: it makes every call as the user, so the
 * API server decides what each user may see.
 */
import { createHash, randomBytes } from 'node:crypto';
import * as z from 'zod';
import { KubeConfig } from '../../system/kubernetes/kube-config.ts';
import { present } from '../../base/assert.ts';
import type { Clock } from '../../base/clock.ts';
import { Access } from '../inspect/access.ts';
import { ApiServer } from '../inspect/api-server.ts';
import { UnknownUserError } from '../inspect/rights.ts';
import { HttpError } from './http-error.ts';
import { CONSOLE_LIMITS } from './limits.ts';
import type { ConsoleMode, Views } from './views.ts';

type Act = (access: Access, session: Views['session']) => Promise<unknown>;

export interface SignIn {
  readonly mode: ConsoleMode;
  /** Runs `act` as the user that this bearer token stands for. */
  as(bearer: string, act: Act): Promise<unknown>;
}

/** Secrets are compared by their hashes, so the time that a comparison takes reveals nothing about them. */
const hashOf = (secret: string): string => createHash('sha256').update(secret).digest('base64');
const randomKey = (): string => randomBytes(16).toString('base64url');

/** On the user's own machine: the kubeconfig stays in this process, and the browser only gets a random key. */
export class KeySignIn implements SignIn {
  readonly mode = 'local';
  readonly key = randomKey();
  readonly #singleUse = new Set<string>();
  readonly #access: Access;

  constructor(access: Access) {
    this.#access = access;
  }

  /** For the command line of a browser, which other users of the machine can read. */
  singleUseKey(): string {
    const key = randomKey();
    this.#singleUse.add(hashOf(key));
    return key;
  }

  async as(bearer: string, act: Act): Promise<unknown> {
    const hash = hashOf(bearer);
    if (hash !== hashOf(this.key) && !this.#singleUse.delete(hash)) throw new HttpError(401, 'this link is no longer valid');
    return act(this.#access, { user: this.#access.config.getCurrentContext(), key: this.key });
  }
}

const review = z.object({ status: z.object({ userInfo: z.object({ username: z.string() }) }) });

/** In the operator's pod: each request brings a Kubernetes token, which is used for this request only. */
export class TokenSignIn implements SignIn {
  readonly mode = 'shared';
  readonly #cluster: KubeConfig['clusters'][number];
  readonly #clock: Clock;
  /** Names by the hash of their token, oldest first. They only decide whose limit a request counts towards. */
  readonly #users = new Map<string, string>();
  #signIns = 0;

  /** @param config only its address and CA of the API server are used */
  constructor(config: KubeConfig, clock: Clock) {
    this.#cluster = present(config.getCurrentCluster(), 'the kubeconfig has a current cluster');
    this.#clock = clock;
  }

  async as(token: string, act: Act): Promise<unknown> {
    const config = new KubeConfig();
    config.loadFromClusterAndUser(this.#cluster, { name: 'user', token });
    const server = new ApiServer(config, this.#clock, CONSOLE_LIMITS.answerBytesMax);
    const hash = hashOf(token);
    try {
      const user = this.#users.get(hash) ?? (await this.#identify(server, hash));
      return await act(new Access(config, 'default', this.#clock, server), { user });
    } catch (error) {
      if (error instanceof UnknownUserError) this.#users.delete(hash);
      throw error;
    } finally {
      await server.close();
    }
  }

  async #identify(server: ApiServer, hash: string): Promise<string> {
    if (this.#signIns >= CONSOLE_LIMITS.signInsMax) throw new HttpError(429, 'too many sign-ins at once; try again');
    this.#signIns += 1;
    const answer = await server
      .ask({
        method: 'POST',
        path: '/apis/authentication.k8s.io/v1/selfsubjectreviews',
        headers: { 'content-type': 'application/json' },
        body: { apiVersion: 'authentication.k8s.io/v1', kind: 'SelfSubjectReview' },
        deadlineMs: CONSOLE_LIMITS.memberMs,
      })
      .finally(() => (this.#signIns -= 1));
    if (!answer.ok) throw new HttpError(502, `the API server cannot be reached: ${answer.reason.message}`);
    if ([401, 403].includes(answer.value.status)) throw new UnknownUserError();
    const { username } = review.parse(answer.value.body).status.userInfo;
    const [oldest = ''] = this.#users.keys();
    if (this.#users.size >= CONSOLE_LIMITS.knownTokensMax) this.#users.delete(oldest);
    this.#users.set(hash, username);
    return username;
  }
}
