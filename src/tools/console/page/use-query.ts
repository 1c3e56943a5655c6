import { useEffect, useState } from 'preact/hooks';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import type { Views } from '../views.ts';
import { bearer } from './session.ts';

export const REFRESH_MS = { fast: 2_000, slow: 5_000 } as const;
/** A value counts as stale if its refresh is this late. */
const LATE_MS = 8_000;
const TIMEOUT_MS = 30_000;

export type Place = Readonly<Record<'namespace' | 'cluster', string>>;

export interface Failure {
  /** 0 if there was no response. */
  readonly status: number;
  readonly message: string;
}

interface State<Value> {
  readonly last: { readonly value: Value; readonly atMs: number } | null;
  readonly failure: Failure | null;
}

export interface Query<Value> extends State<Value> {
  readonly isStale: boolean;
}

export async function ask<Name extends keyof Views>(
  name: Name,
  search = '',
  secret = bearer(),
): Promise<Result<Views[Name], Failure>> {
  const headers = { 'x-quorate-console': '1', ...(secret === null ? {} : { authorization: `Bearer ${secret}` }) };
  try {
    const response = await fetch(`api/${name}?${search}`, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    if (response.ok) return succeed((await response.json()) as Views[Name]);
    return refuse({ status: response.status, message: await response.text() });
  } catch {
    return refuse({ status: 0, message: 'the console cannot be reached' });
  }
}

/**
 * Repeats a query while the tab is visible. If the parameters can change, give the component a `key`, to discard the old value.
 * @param refreshMs null: ask only once
 */
export function useQuery<Name extends keyof Views>(
  name: Name,
  parameters: Readonly<Record<string, string>>,
  refreshMs: number | null,
): Query<Views[Name]> {
  const search = new URLSearchParams(parameters).toString();
  const [state, setState] = useState<State<Views[Name]>>({ last: null, failure: null });
  const [, setNowMs] = useState(0);
  useEffect(() => {
    let isCurrent = true;
    let dueAtMs = Infinity;
    const refresh = async (): Promise<void> => {
      dueAtMs = Infinity;
      const answer = await ask(name, search);
      if (!isCurrent) return;
      dueAtMs = Date.now() + (refreshMs ?? Infinity);
      if (answer.ok) setState({ last: { value: answer.value, atMs: Date.now() }, failure: null });
      // After an outage, the last value is still useful. After a deletion or the loss of a permission, it must disappear.
      else
        setState(({ last }) => ({ last: [401, 403, 404].includes(answer.reason.status) ? null : last, failure: answer.reason }));
    };
    const tick = (): void => {
      setNowMs(Date.now());
      if (!document.hidden && Date.now() >= dueAtMs) void refresh();
    };
    const timer = setInterval(tick, 500);
    void refresh();
    return () => {
      isCurrent = false;
      clearInterval(timer);
    };
  }, [name, search, refreshMs]);
  const isLate = state.last !== null && Date.now() - state.last.atMs > (refreshMs ?? Infinity) + LATE_MS;
  return { ...state, isStale: isLate || state.failure !== null };
}
