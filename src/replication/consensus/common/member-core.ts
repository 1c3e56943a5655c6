/** A member as its host sees it: the protocol changes the state, and the state collects the effects. */
import type { Configuration, CoreStatus, Effects, Entry, Event, Progress, ProtocolEvent, ReplicationCore } from '../core.ts';
import { grantLeases, holdsBack, onMessageToLeader, takeHeldChange } from './lease-grants.ts';
import { askForLease, holdsGrantedLease, onMessageToHolder, reportReceipt, returnLease } from './lease-holder.ts';
import { isCaughtUp } from './membership.ts';
import { hasCommittedInTerm, needsNoRound } from './reads.ts';
import type { MemberState } from './state.ts';

export interface ProtocolSteps<Message, State extends MemberState<Message>> {
  readonly handle: (state: State, event: ProtocolEvent<Message>) => void;
  /** The leader's tasks after any event. Each depends on the state, not on the event. */
  readonly lead: (state: State, leadership: NonNullable<State['leadership']>) => void;
}

export class MemberCore<Message, State extends MemberState<Message>> implements ReplicationCore<Message> {
  readonly #state: State;
  readonly #steps: ProtocolSteps<Message, State>;

  constructor(state: State, steps: ProtocolSteps<Message, State>) {
    this.#state = state;
    this.#steps = steps;
  }

  step(event: Event<Message>): Effects<Message> {
    const state = this.#state;
    this.#run(event);
    if (state.deferredExit !== null && !state.isPromised) {
      this.#run({ type: 'leader-exited', id: state.deferredExit });
      state.deferredExit = null;
    }
    const change = state.leadership && takeHeldChange(state, state.leadership);
    if (change) this.#run(change);
    if (state.leadership) grantLeases(state, state.leadership);
    else reportReceipt(state);
    return state.takeEffects();
  }

  #run(event: Event<Message>): void {
    const state = this.#state;
    if (event.type === 'renew-lease') askForLease(state);
    else if (event.type === 'return-lease') returnLease(state);
    else if (event.type === 'lease-message') onLeaseMessage(state, event);
    // The report may be wrong, and then the leader still relies on the promise.
    else if (event.type === 'leader-exited' && state.isPromised && state.leader?.id === event.id) state.deferredExit = event.id;
    else if (event.type !== 'change-configuration' || !state.leadership || !holdsBack(state, state.leadership, event))
      this.#steps.handle(state, event);
    const leadership: State['leadership'] = state.leadership;
    if (leadership) this.#steps.lead(state, leadership);
  }

  localReadIndex(): number | null {
    const state = this.#state;
    if (state.leadership) return needsNoRound(state, state.leadership) ? state.applyThrough : null;
    return holdsGrantedLease(state) ? state.receivedIndex : null;
  }

  entries(from: number, through: number): readonly Entry[] {
    return this.#state.log.slice(from, through);
  }

  configurationAt(index: number): Configuration {
    return this.#state.log.configurationAt(index);
  }

  termAt(index: number): number | null {
    return index > this.#state.lastIndex ? null : this.#state.log.termAt(index);
  }

  status(): CoreStatus {
    const state = this.#state;
    const { log, leadership, lastIndex, commitIndex } = state;
    return {
      id: state.options.id,
      role: state.role,
      term: state.term,
      leader: state.leader,
      firstIndex: log.base.index + 1,
      lastIndex,
      position: state.position,
      durableIndex: state.disk.durableThrough(lastIndex),
      commitIndex,
      settled: leadership !== null && hasCommittedInTerm(state, leadership),
      configuration: state.configuration,
      committedConfiguration: log.configurationAt(commitIndex),
      progress: progress(state),
      uncommittedBytes: leadership?.uncommittedBytes ?? 0,
      logMemoryBytes: log.memoryBytes,
      transferTarget: leadership ? (state.transfer?.target.id ?? null) : null,
      discardedCommands: state.discardedCommands,
      healing: state.isHealing,
    };
  }
}

function progress(state: MemberState): Progress[] {
  const all: Progress[] = [];
  for (const peer of state.leadership?.peers.values() ?? []) {
    if (peer.removalIndex !== null) continue;
    const { position, state: replication } = state.progressOf(peer);
    const active = peer.answeredWithin(state.options.electionTicks, state.now);
    all.push({
      id: peer.member.id,
      matchIndex: peer.matchIndex,
      active,
      caughtUp: isCaughtUp(state, peer),
      position,
      state: replication,
    });
  }
  return all;
}

function onLeaseMessage(state: MemberState, { from, message }: Extract<Event, { readonly type: 'lease-message' }>): void {
  if (message.type === 'grant' || message.type === 'recall') onMessageToHolder(state, message);
  else if (state.leadership) onMessageToLeader(state, state.leadership, from, message);
}
