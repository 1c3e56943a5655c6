/** The value with which a person accepts a loss (rule S28). It belongs to one incident, so a forgotten annotation can't apply to the next. */
import { CONFIRMATION_UNUSED_MS_MAX } from '../../api/constants.ts';
import type { LinkOrders, SiteState } from '../../api/site-calls.ts';
import type { Random } from '../../base/random.ts';
import { historyName } from '../../storage/keyspace/changes/site-history.ts';
import type { Orders } from './decide.ts';

const INCIDENT_DIGITS = 8;

export class Confirmation {
  readonly #random: Pick<Random, 'hex'>;
  /** A link that has just started can't know what has happened before, so it begins with a new one. */
  #incident = '';
  #unusedSinceMs: number | null = null;

  constructor(random: Pick<Random, 'hex'>) {
    this.#random = random;
    this.endIncident();
  }

  valueFor({ record }: SiteState): string | undefined {
    return record && !record.isCopying ? `${historyName(record)}-${record.epoch}-${this.#incident}` : undefined;
  }

  check(orders: LinkOrders | null, state: SiteState): Orders | null {
    const isValid = (value: string | undefined): boolean => value !== undefined && value === this.valueFor(state);
    return (
      orders && {
        primary: orders.primary,
        mayPromote: isValid(orders.promote),
        mayDiscard: isValid(orders.discard),
        restoredEpoch: orders.restoredEpoch,
      }
    );
  }

  endIncident(): void {
    [this.#incident, this.#unusedSinceMs] = [this.#random.hex(INCIDENT_DIGITS), null];
  }

  /** Call this while the standby follows. A person may confirm first, and change spec.sites.primary a moment later. */
  expireIfUnused(orders: Orders | null, nowMs: number): void {
    this.#unusedSinceMs = orders?.mayPromote || orders?.mayDiscard ? (this.#unusedSinceMs ?? nowMs) : null;
    if (nowMs - (this.#unusedSinceMs ?? nowMs) >= CONFIRMATION_UNUSED_MS_MAX) this.endIncident();
  }
}
