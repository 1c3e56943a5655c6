/** Durations in the format of `kubectl`: one or two units, the larger first. */
const SECOND_MS = 1000;
const MINUTE_MS = 60 * SECOND_MS;
const HOUR_MS = 60 * MINUTE_MS;
const DAY_MS = 24 * HOUR_MS;

/** `42s`, `3m10s`, `25m`, `5h12m`, `20h`, `4d3h`, `90d`; `0s` if negative. */
export function duration(ms: number): string {
  const elapsedMs = Math.max(0, ms);
  if (elapsedMs < 2 * MINUTE_MS) return `${Math.floor(elapsedMs / SECOND_MS)}s`;
  if (elapsedMs < 10 * MINUTE_MS) return twoUnits(elapsedMs, MINUTE_MS, 'm', SECOND_MS, 's');
  if (elapsedMs < 3 * HOUR_MS) return `${Math.floor(elapsedMs / MINUTE_MS)}m`;
  if (elapsedMs < 8 * HOUR_MS) return twoUnits(elapsedMs, HOUR_MS, 'h', MINUTE_MS, 'm');
  if (elapsedMs < 2 * DAY_MS) return `${Math.floor(elapsedMs / HOUR_MS)}h`;
  if (elapsedMs < 8 * DAY_MS) return twoUnits(elapsedMs, DAY_MS, 'd', HOUR_MS, 'h');
  return `${Math.floor(elapsedMs / DAY_MS)}d`;
}

function twoUnits(ms: number, largeMs: number, large: string, smallMs: number, small: string): string {
  const rest = Math.floor((ms % largeMs) / smallMs);
  return `${Math.floor(ms / largeMs)}${large}${rest === 0 ? '' : `${rest}${small}`}`;
}

/** Time since an RFC 3339 timestamp; `?` if it is missing or invalid. */
export function since(timestamp: string | null | undefined, nowMs: number): string {
  const atMs = Date.parse(timestamp ?? '');
  return Number.isNaN(atMs) ? '?' : duration(nowMs - atMs);
}

/** Durations with more precision: `312 ms`, `1.2 s`, `14 s`, `3m10s`. */
export function shortTime(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`;
  if (ms < 10_000) return `${(ms / 1000).toFixed(1)} s`;
  return ms < 2 * MINUTE_MS ? `${Math.round(ms / 1000)} s` : duration(ms);
}

/** `1 key`, `12,041 keys`. */
export function counted(count: number, one: string, several = `${one}s`): string {
  return `${countText(count)} ${count === 1 ? one : several}`;
}

/** `12,041`. */
export function countText(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ',');
}
