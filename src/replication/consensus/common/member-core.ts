/** A member as its host sees it: `handle` changes the state, and the state collects the effects. */
import type { Configuration, CoreStatus, Effects, Event, Progress, ReplicationCore } from '../core.ts';
import { isCaughtUp } from './membership.ts';
import { hasCommittedInTerm } from './reads.ts';
import type { MemberState } from './state.ts';

export class MemberCore<Message, State extends MemberState<Message>> implements ReplicationCore<Message> {
  readonly #state: State;
  readonly #handle: (state: State, event: Event<Message>) => void;

  constructor(state: State, handle: (state: State, event: Event<Message>) => void) {
    this.#state = state;
    this.#handle = handle;
  }

  step(event: Event<Message>): Effects<Message> {
    const state = this.#state;
    // The report may be wrong, and then the leader still relies on the promise.
    if (event.type === 'leader-exited' && state.isPromised && state.leader?.id === event.id) state.deferredExit = event.id;
    else this.#handle(state, event);
    if (state.deferredExit !== null && !state.isPromised) {
      this.#handle(state, { type: 'leader-exited', id: state.deferredExit });
      state.deferredExit = null;
    }
    return state.takeEffects();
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
