/**
 * Competing Paxos proposers: a new round interrupts the previous one (Lamport, "Paxos Made Simple", §2.4). Rounds start at random times.
 * A round succeeds if no other one starts during its vulnerable window.
 */
export interface Duel {
  /** Rounds per millisecond, started by all members combined. */
  readonly roundsPerMs: number;
  readonly windowMs: number;
}

/**
 * The vulnerable window of our Multi-Paxos if only two members are up and each starts half of the rounds. A round fails if the other
 * member starts one before the request arrives, or while it syncs its promise. It also fails if the member itself starts another one
 * while it waits for the promise, which takes a round trip and a sync. With more members, the window is shorter.
 */
export function duelWindowMs(oneWayMs: number, syncMs: number): number {
  return (oneWayMs + syncMs) / 2 + (2 * oneWayMs + syncMs) / 2;
}

/** Mean number of rounds until one succeeds. */
export function roundsUntilSuccess({ roundsPerMs, windowMs }: Duel): number {
  return Math.exp(roundsPerMs * windowMs);
}

/** Mean time until a round succeeds. It is shortest if one round starts per window: e * windowMs. */
export function successMs(duel: Duel): number {
  return roundsUntilSuccess(duel) / duel.roundsPerMs;
}

/** Mean number of rounds if members halve their rate after every failed round. It stays small even if the initial rate is high. */
export function roundsWithBackOff({ roundsPerMs, windowMs }: Duel): number {
  let rounds = 0;
  let reached = 1;
  for (let rate = roundsPerMs; reached > Number.EPSILON; rate /= 2) {
    rounds += reached;
    reached *= -Math.expm1(-rate * windowMs);
  }
  return rounds;
}
