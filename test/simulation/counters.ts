/** Counts what happened in a run. If a type of fault or a command never occurs in any seed, it is not tested. */
import type { LogEvent } from '../../src/member/status/log.ts';
import type { World } from './world.ts';

export interface Availability {
  asked: number;
  acknowledged: number;
}

export class Counters {
  readonly counts: Record<string, number> = {};
  readonly duringFaults: Availability = { asked: 0, acknowledged: 0 };
  readonly withoutFaults: Availability = { asked: 0, acknowledged: 0 };
  operations = 0;
  unknownOutcomes = 0;

  count(what: string, by = 1): void {
    this.counts[what] = (this.counts[what] ?? 0) + by;
  }

  logged(event: LogEvent): void {
    if (event === 'log-torn') this.count('torn writes truncated');
    if (event === 'removed') this.count('folders set aside');
    if (event === 'rolled-back') this.count('members rolled back');
    if (event === 'snapshot-taken') this.count('snapshots taken');
    if (event === 'pages-adopted') this.count('pages copied');
    if (event === 'pages-ordered') this.count('pages ordered from followers');
    if (event === 'snapshot-damaged') this.count('damaged snapshots skipped');
  }

  /**
   * Called for each client command; the returned function is called with its outcome. During faults, a command counts only if
   * there was a quorum at its start and its end.
   */
  asked(isFaultless: boolean, hasQuorum: () => boolean): (acknowledged: boolean) => void {
    this.operations += 1;
    const hadQuorum = hasQuorum();
    return (acknowledged) => {
      const tally = isFaultless ? this.withoutFaults : this.duringFaults;
      if (!isFaultless && !(hadQuorum && hasQuorum())) return;
      tally.asked += 1;
      if (acknowledged) tally.acknowledged += 1;
    };
  }

  /** Call this while the members still run. Those that have restarted have forgotten their earlier reads. */
  countLocalReads({ machines }: World): void {
    for (const serving of machines.flatMap(({ node }) => node?.serving ?? []))
      if (serving.leadershipsWon === 0 && serving.replica.protocol.isAsynchronous !== true)
        this.count('local reads of followers', serving.readCounts.local);
  }

  finish({ watcher, history, network }: World): void {
    this.unknownOutcomes = history.count('unknown');
    this.count('unknown outcomes', this.unknownOutcomes);
    this.count('refused', history.count('refused'));
    const { elections, needlessElections, truncations, installedSnapshots } = watcher.counters;
    this.count('elections', elections);
    this.count('elections: the former leader had a quorum', needlessElections);
    this.count('truncations', truncations);
    this.count('installed snapshots', installedSnapshots);
    this.count('configurations committed', watcher.configurationChanges);
    this.count('writes held back', network.heldBack);
    this.count('fault: writes delayed', network.slowed);
    this.count('fault: writes reordered', network.overtaken);
  }
}
