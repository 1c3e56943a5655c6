/** Requests that wait for their pages. The later requests of the same connection wait behind them, and all others continue (rule S14). */
import type { Attempts } from '../../storage/pages/attempts.ts';
import type { Replica } from '../replica/replica.ts';
import type { Trials } from '../../storage/keyspace/keys/read-ahead.ts';
import { Run } from '../../storage/keyspace/commands/run.ts';
import { commandsOf } from '../../storage/keyspace/commands/operation.ts';
import type { Operation } from '../../storage/keyspace/commands/operation.ts';

/** The pages of this many commands of a connection are loaded together. */
const EXPECTED_COMMANDS_MAX = 256;
/** The trial reads of all connections that wait for the same page run without a pause, so each gets only about a millisecond. */
const TRIED_ELEMENTS_MAX = 1024;

interface Line<Request> extends Trials {
  readonly requests: Request[];
  loads: number;
  commandsLeft: number;
}

export class ColdRequests<Request> {
  readonly #replica: Replica;
  readonly #workOf: (request: Request) => Run | Operation | null;
  readonly #lines = new Map<unknown, Line<Request>>();
  /** Operations, and commands of runs. A pipeline may wait many times, but each of its commands is only searched once. */
  readonly #expected = new WeakSet<object>();

  constructor(replica: Replica, workOf: (request: Request) => Run | Operation | null) {
    this.#replica = replica;
    this.#workOf = workOf;
  }

  get isEmpty(): boolean {
    return this.#lines.size === 0;
  }

  has(connection: unknown): boolean {
    return this.#lines.has(connection);
  }

  /** For a request that has just missed pages. */
  add(connection: unknown, request: Request, attempts: Attempts): void {
    const commandsLeft = Math.min(EXPECTED_COMMANDS_MAX, this.#replica.state.pages.cache.expectedCountMax);
    const line = { requests: [request], loads: 0, commandsLeft, elementsLeft: TRIED_ELEMENTS_MAX };
    this.#lines.set(connection, line);
    const [{ readAhead }, work] = [this.#replica.state, this.#workOf(request)];
    if (work instanceof Run) this.#expected.add(work.first);
    if (work instanceof Run && work.count > 1)
      this.#await(
        line,
        readAhead.load(() => this.#expect(line, work), 'long-command'),
      );
    // Once its keys are cached, it may have missed the first of many values.
    else if (attempts.lookupCount === 0) readAhead.patiently(attempts, () => this.#expect(line, work));
    this.#await(line, attempts.load());
  }

  /** Keeps the request if an earlier one of its connection waits. */
  holds(connection: unknown, request: Request): boolean {
    const line = this.#lines.get(connection);
    if (!line) return false;
    line.requests.push(request);
    if (line.commandsLeft > 0)
      this.#await(
        line,
        this.#replica.state.readAhead.load(() => this.#expect(line, this.#workOf(request)), 'long-command'),
      );
    return true;
  }

  /** Removes the requests of the connections whose pages have arrived. */
  takeLoaded(): Request[] {
    return this.#take(({ loads }) => loads === 0);
  }

  /** Removes all requests of each connection that has a matching one. */
  take(matches: (request: Request) => boolean = () => true): Request[] {
    return this.#take(({ requests }) => requests.some(matches));
  }

  #take(matches: (line: Line<Request>) => boolean): Request[] {
    const taken: Request[] = [];
    for (const [connection, line] of this.#lines) {
      if (!matches(line)) continue;
      this.#lines.delete(connection);
      for (const request of line.requests) taken.push(request);
    }
    return taken;
  }

  #expect(line: Line<Request>, work: Run | Operation | null): void {
    const parts = work instanceof Run ? work.commands : work ? [work] : [];
    for (const [place, part] of parts.entries()) {
      if (line.commandsLeft <= 0) return;
      line.commandsLeft -= 1;
      if (this.#expected.has(part)) continue;
      this.#expected.add(part);
      if (work instanceof Run) this.#replica.state.readAhead.expectInRun(work, place, line);
      for (const command of work && !(work instanceof Run) ? commandsOf(work) : []) {
        line.commandsLeft -= Math.max(0, command.keys.length - 1);
        this.#replica.state.readAhead.expect(command, line);
      }
    }
  }

  #await(line: Line<Request>, loading: Promise<void> | null): void {
    if (!loading) return;
    line.loads += 1;
    void loading.then(() => {
      if ((line.loads -= 1) === 0) this.#replica.wake();
    });
  }
}
