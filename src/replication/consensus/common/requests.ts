/** Requests from the host. Only a leader carries them out. */
import { assertNever } from '../../../base/assert.ts';
import type { Event } from '../core.ts';
import { changeMembers } from './membership.ts';
import type { Leadership } from './peer.ts';
import { read } from './reads.ts';
import type { MemberState } from './state.ts';
import { transferLeadership } from './transfer.ts';

export type Request = Extract<Event, { readonly request: number }>;

export function onRequest(state: MemberState, event: Request): void {
  const { leadership } = state;
  if (!leadership) {
    state.refuse(event.request, 'not-leader');
    return;
  }
  switch (event.type) {
    case 'propose':
      propose(state, leadership, event.request, event.payload);
      return;
    case 'read':
      read(state, leadership, event.request);
      return;
    case 'change-configuration':
      changeMembers(state, leadership, event.request, event.change, event.expectedIndex);
      return;
    case 'transfer-leadership':
      if (state.isSwitchingProtocol) state.refuse(event.request, 'switching-protocol');
      else transferLeadership(state, leadership, event.request, event.to);
      return;
    default:
      assertNever(event);
  }
}

function propose(state: MemberState, leadership: Leadership, request: number, payload: Uint8Array): void {
  if (state.transfer) {
    state.refuse(request, 'transferring');
    return;
  }
  if (state.isSwitchingProtocol) {
    state.refuse(request, 'switching-protocol');
    return;
  }
  // Entries waiting only for our own disk also use memory, even if the others have already committed them.
  const waitingBytes = Math.max(leadership.uncommittedBytes, state.disk.pendingBytes);
  // A single proposal of any size is accepted: the host limits the size of an entry.
  if (waitingBytes > 0 && waitingBytes + payload.length > state.options.uncommittedBytesMax) {
    state.refuse(request, 'busy');
    return;
  }
  const { index, term } = state.appendAsLeader(leadership, 'command', payload);
  state.answer({ type: 'proposed', request, index, term });
}
