/** Proposes the ticks that do the leader's upkeep while no client writes. */
import type { Leader, LeaderParts } from './leader.ts';
import type { Replica } from '../replica/replica.ts';
import type { CommandHandler } from './command-handler.ts';
import type { Outcome } from '../calls/command-service.ts';
import type { Clock } from '../../base/clock.ts';

export class UpkeepTicks {
  readonly #replica: Replica;
  readonly #leader: Leader;
  readonly #commands: Pick<CommandHandler, 'proposeOperation'>;
  readonly #clock: Clock;
  #tickInFlight = false;

  constructor(leader: Leader, { replica, ports }: LeaderParts, commands: Pick<CommandHandler, 'proposeOperation'>) {
    this.#replica = replica;
    this.#leader = leader;
    this.#commands = commands;
    this.#clock = ports.clock;
  }

  /** Removes expired keys even if nobody reads them, keys above the limit, and the parts of an entry that was never finished, to free their memory. */
  check(): void {
    const { status, state } = this.#replica;
    if (status.role !== 'leader' || this.#tickInFlight || this.#replica.isStopped || state.isStandby) return;
    const deadlineMs = state.nextDeadlineMs();
    const hasLeftovers = (state.hasParts && state.drafts.isEmpty) || this.#leader.mustEvict || state.hasBacklog;
    if (!hasLeftovers && (deadlineMs === null || deadlineMs > this.#replica.timeMs())) return;
    this.#tickInFlight = true;
    const done = ({ type }: Outcome): void => {
      this.#tickInFlight = false;
      if (type === 'replied' && state === this.#replica.state && state.hasBacklog) this.#clock.schedule(0, () => this.check());
    };
    const propose = (): void => {
      if (this.#replica.status.role === 'leader') this.#commands.proposeOperation({ type: 'tick' }, done);
      else this.#tickInFlight = false;
    };
    const loading = state.readAhead.loadForTick(this.#replica.timeMs());
    if (loading) void loading.then(propose);
    else propose();
  }
}
