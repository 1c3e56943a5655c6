/**
 * Which keys may be evicted, and by which policy. The settings are part of the replicated state: a leader puts its configuration there,
 * and CONFIG SET overrides parts of it until that configuration changes.
 */
import { evictionPolicyOf } from '../../../base/eviction-policy.ts';
import type { EvictionChoice, EvictionPolicy } from '../../../base/eviction-policy.ts';

/** The `bytesMax` of an explicit `maxmemory 0`: whatever the member can hold. Stored from this feature level on. */
export const [UNLIMITED_BYTES, UNLIMITED_LEVEL] = [Number.MAX_SAFE_INTEGER, 6];

/** What CONFIG SET can change. */
export interface EvictionChange {
  readonly policy?: EvictionPolicy;
  /** `maxmemory`, 0 for the default, or `UNLIMITED_BYTES`. */
  readonly bytesMax?: number;
}

/** The keys of a database that may be evicted. */
export class KeyFilter {
  /** Equal for filters that match the same keys. */
  readonly text: string;
  readonly matchesAll: boolean;
  readonly #needsDeadline: boolean;
  readonly #prefixes: readonly Buffer[] | null;

  constructor(needsDeadline: boolean, prefixes: readonly string[] | undefined) {
    this.text = JSON.stringify([needsDeadline, prefixes]);
    this.matchesAll = !needsDeadline && !prefixes;
    this.#needsDeadline = needsDeadline;
    this.#prefixes = prefixes?.map((prefix) => Buffer.from(prefix)) ?? null;
  }

  matches(key: { startsWith(prefix: Buffer): boolean }, hasDeadline: boolean): boolean {
    if (this.#needsDeadline && !hasDeadline) return false;
    return this.#prefixes?.some((prefix) => key.startsWith(prefix)) ?? true;
  }
}

export class EvictionSettings {
  static readonly none = new EvictionSettings({ policy: 'noeviction' });
  /** For the log and snapshots. */
  readonly text: string;
  /** Equal for settings that come from the same configuration. */
  readonly origin: string;
  readonly policy: EvictionPolicy;
  readonly bytesMax: number;
  readonly isEnabled: boolean;
  readonly filter: KeyFilter;
  readonly #configured: EvictionChoice;

  constructor(configured: EvictionChoice, { policy = configured.policy, bytesMax = 0 }: EvictionChange = {}) {
    const { databases, prefixes } = configured;
    this.#configured = { policy: configured.policy, databases, prefixes };
    this.origin = JSON.stringify(this.#configured);
    this.text = JSON.stringify({ configured: this.#configured, policy, bytesMax });
    this.policy = policy;
    this.bytesMax = bytesMax;
    this.isEnabled = policy !== 'noeviction';
    this.filter = new KeyFilter(policy.startsWith('volatile'), prefixes);
  }

  /** CONFIG SET has changed something. */
  get isOverridden(): boolean {
    return this.policy !== this.#configured.policy || this.bytesMax > 0;
  }

  /** @param text an `EvictionChange` as JSON, or the `text` of other settings. The result is null if it is neither */
  with(text: string): EvictionSettings | null {
    const { configured = this.#configured, policy = this.policy, bytesMax = this.bytesMax } = fieldsIn(text) ?? { policy: null };
    const known = evictionPolicyOf(policy);
    if (!known || !isChoice(configured) || typeof bytesMax !== 'number' || bytesMax < 0) return null;
    return new EvictionSettings(configured, { policy: known, bytesMax });
  }

  coversDatabase(number: number): boolean {
    return this.isEnabled && (this.#configured.databases?.includes(number) ?? true);
  }

  /** The limit for data that is in force on a member with this limit. @param evictionBytes the default while keys are evicted */
  limit(memberBytesMax: number, evictionBytes = memberBytesMax): number {
    if (this.bytesMax > 0) return Math.min(this.bytesMax, memberBytesMax);
    return this.isEnabled ? Math.min(evictionBytes, memberBytesMax) : memberBytesMax;
  }
}

function fieldsIn(text: string): Readonly<Record<string, unknown>> | null {
  try {
    const parsed: unknown = JSON.parse(text);
    return typeof parsed === 'object' && parsed !== null ? { ...parsed } : null;
  } catch {
    return null;
  }
}

function isChoice(value: unknown): value is EvictionChoice {
  const { policy, databases, prefixes }: Record<string, unknown> = { ...(value as object | null) };
  const isListOf = (list: unknown, type: string): boolean =>
    list === undefined || (Array.isArray(list) && list.every((item) => typeof item === type));
  return evictionPolicyOf(policy) !== undefined && isListOf(databases, 'number') && isListOf(prefixes, 'string');
}
