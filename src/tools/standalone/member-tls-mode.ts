/** Decides whether the members of `quorate serve` use TLS among themselves (rule S24). */
import type { TlsMode } from '../../api/tls.ts';
import { isLoopback } from './ports.ts';
import type { MemberAddress } from './store-folder.ts';

/** From this level on, no machine can run release 0.6.0, which only has plain text. */
export const TLS_LEVEL = 6;

/**
 * @param others the members on other machines
 * @param featureLevel 0 while it is unknown
 * @param wasRequired before this start. That stays, because a full disk would fail a change of the mode
 */
export function memberTlsMode(
  bind: string,
  others: readonly MemberAddress[],
  featureLevel: number,
  wasRequired: boolean,
): TlsMode {
  // Its traffic never leaves this machine.
  if (others.length === 0 && isLoopback(bind)) return 'Disabled';
  if (featureLevel >= TLS_LEVEL) return 'Require';
  if (others.some(({ hasTls }) => hasTls !== true)) return 'Disabled';
  return wasRequired ? 'Require' : 'AcceptBoth';
}
