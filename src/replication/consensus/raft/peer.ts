/**
 * What the leader knows about another member. In `probe`, it sends one small append at a time, to find out where the logs agree.
 */
import { GaplessPeer } from '../common/gapless-peer.ts';
import type { Member } from '../core.ts';

export class RaftPeer extends GaplessPeer {
  /** In `probe`: an append was sent. Wait for its answer or for that of a heartbeat. */
  probeSent = false;

  constructor(member: Member, nextIndex: number) {
    super(member);
    this.nextIndex = nextIndex;
  }

  override recordSent(lastIndex: number, now: number): void {
    if (this.state === 'probe') this.probeSent = true;
    else super.recordSent(lastIndex, now);
  }

  override becomeProbe(nextIndex: number): void {
    super.becomeProbe(nextIndex);
    this.probeSent = false;
  }
}
