/** Requests that wait for their pages. The later requests of the same connection wait behind them, and all others continue (rule S14). */
import type { Attempts } from '../pages/attempts.ts';
import type { Command } from '../store/command.ts';
import type { Replica } from './replica.ts';

/** The pages of this many commands of a connection are loaded together. */
const EXPECTED_COMMANDS_MAX = 256;

interface Line<Request> {
  readonly requests: Request[];
  loads: number;
  commandsLeft: number;
}

export class ColdRequests<Request> {
  readonly #replica: Replica;
  readonly #commandsOf: (request: Request) => Iterable<Command>;
  readonly #lines = new Map<unknown, Line<Request>>();

  constructor(replica: Replica, commandsOf: (request: Request) => Iterable<Command>) {
    this.#replica = replica;
    this.#commandsOf = commandsOf;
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
    const line = { requests: [request], loads: 0, commandsLeft };
    this.#lines.set(connection, line);
    // Once its keys are cached, it may have missed the first of many values.
    const { readAhead } = this.#replica.state;
    if (attempts.lookupCount === 0) readAhead.patiently(attempts, () => this.#expect(line, request, 0));
    else if (attempts.lookupCount === 1)
      this.#await(
        line,
        readAhead.load(() => this.#expect(line, request, 1)),
      );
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
        this.#replica.state.readAhead.load(() => this.#expect(line, request, 0)),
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

  #expect(line: Line<Request>, request: Request, skippedCount: number): void {
    let count = 0;
    for (const command of this.#commandsOf(request)) {
      if (line.commandsLeft <= 0) return;
      line.commandsLeft -= Math.max(1, command.keys.length);
      if ((count += 1) > skippedCount) this.#replica.state.readAhead.expect(command);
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
