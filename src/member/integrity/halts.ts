/** Why a member permanently stopped serving, as it reports it. */
import type { Halt } from '../../api/node-status.ts';

const FENCING_REASONS = ['OutdatedVolume', 'HigherGeneration', 'LogCorrupt', 'StateDiverged'] as const;

/** A different state is evidence of a bug, so a person should examine the member before it is replaced. */
export function haltOf(reason: Halt['reason'], message: string): Halt {
  return { reason, message, needsReplacement: reason !== 'StateDiverged' };
}

/** @param fenced the text in the identity file, which begins with the reason */
export function haltOfFence(fenced: string): Halt {
  return haltOf(FENCING_REASONS.find((reason) => fenced.startsWith(reason)) ?? 'LogCorrupt', fenced);
}
