/**
 * What the primary knows about another member. In `probe`, the primary's pings contain the epochs of its log, so that the member can find
 * out where the stream can continue.
 */
import { GaplessPeer } from '../common/gapless-peer.ts';

export class ReplicaPeer extends GaplessPeer {
  /** The primary's clock when it sent the last ping that the member answered. */
  confirmedAt = Number.NEGATIVE_INFINITY;
  /** The member's clock in its last pong; 0 if there was none. */
  clock = 0;
}
