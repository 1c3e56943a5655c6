/** Why a member must never serve again. The identity file has it as one text: `<reason>: <message>`. */
const FENCE_REASONS = ['OutdatedVolume', 'HigherGeneration', 'LogCorrupt', 'StateDiverged'] as const;
export type FenceReason = (typeof FENCE_REASONS)[number];

export function fenceText(reason: FenceReason, message: string): string {
  return `${reason}: ${message}`;
}

/** An unknown reason counts as damage. */
export function fenceReasonOf(text: string): FenceReason {
  return FENCE_REASONS.find((reason) => text.startsWith(reason)) ?? 'LogCorrupt';
}
