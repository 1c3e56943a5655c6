/** Numbers on their way between a script and its commands. Scripts store these texts, so old logs keep their own (rule S16). */
import { doubleText } from '../../base/double-text.ts';
import { numberText } from './language/numbers.ts';
import { run } from './language/run-state.ts';

/** A number as the argument of a command. */
export function argumentText(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  if (!Number.isFinite(value)) return numberText(value);
  const hasAllDigits = !run.isOnce && Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 63;
  return hasAllDigits ? String(BigInt(value)) : doubleText(value);
}

/** A double in a reply of RESP2. */
export function repliedText(value: number): string {
  if (run.isOnce || value === 0 || !Number.isFinite(value)) return doubleText(value);
  return Math.abs(value) >= 1e17 ? value.toExponential() : String(value);
}
