/**
 * Work for the next turn of the event loop. Node.js accepts one connection per port in each turn, and those of a busy member can take
 * 200 ms. A new client behind 500 others would wait for over a minute. So this work pauses briefly while connections arrive.
 */
import { subscribe } from 'node:diagnostics_channel';

const PAUSE_MS_MAX = 50;
/** Their logins pause too, and a member closes connections if too many haven't logged in. */
const PAUSE_CONNECTIONS_MAX = 32;

/** Oldest first. Later work doesn't overtake them. */
const postponed = new Set<() => void>();
/** Whether this turn has accepted a connection, so that more may wait. */
let hasAccepted = false;
/** Null if work has run since the last connection. */
let pause: { readonly endsMs: number; connections: number } | null = null;

/** Call this once. It applies to all ports of the process. */
export function pauseForNewConnections(): void {
  let acceptedAtMs = -Infinity;
  subscribe('net.server.socket', () => {
    const nowMs = performance.now();
    // No longer than the work before it, so that a flood of connections gets at most half of the time.
    pause ??= { endsMs: nowMs + Math.min(PAUSE_MS_MAX, nowMs - acceptedAtMs), connections: 0 };
    pause.connections += 1;
    acceptedAtMs = nowMs;
    hasAccepted = true;
    setImmediate(() => (hasAccepted = false));
  });
}

function isPaused(): boolean {
  return hasAccepted && pause !== null && pause.connections < PAUSE_CONNECTIONS_MAX && performance.now() < pause.endsMs;
}

/** The returned function cancels the call. */
export function inNextTurn(work: () => void): () => void {
  const attempt = (): void => {
    if (isPaused() || (postponed.size > 0 && postponed.values().next().value !== attempt)) {
      postponed.add(attempt);
      immediate = setImmediate(attempt);
      return;
    }
    postponed.delete(attempt);
    pause = null;
    work();
  };
  let immediate = setImmediate(attempt);
  return () => {
    postponed.delete(attempt);
    clearImmediate(immediate);
  };
}
