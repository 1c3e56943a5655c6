/** Runs real client libraries while the leader changes and while slots move. SECTION selects one of the two, and ONLY some clients. */
import { table } from '../../support/report.ts';
import { chosen, UsageError } from '../../support/runner.ts';
import type { Run } from '../../support/runner.ts';
import { changeLeaders, hasLeaderModes } from './leader-changes.ts';
import { compileClients, knownClients } from './programs.ts';
import type { Client } from './programs.ts';
import { hasShardModes, moveSlots } from './slot-moves.ts';

interface Section {
  readonly name: string;
  readonly accepts: (client: Client) => boolean;
  /** Gets at least one client, and only those that it accepts. */
  readonly run: (run: Run, clients: readonly Client[]) => Promise<void>;
}

const SECTIONS: readonly Section[] = [
  { name: 'leaders', accepts: hasLeaderModes, run: changeLeaders },
  { name: 'slots', accepts: hasShardModes, run: moveSlots },
];

export async function main(run: Run): Promise<void> {
  const sections = chosen(SECTIONS, ({ name }) => name, 'SECTION');
  const named = chosen(await knownClients(run), ({ name }) => name);
  const clients = named.filter((client) => sections.some(({ accepts }) => accepts(client)));
  if (clients.length === 0) throw new UsageError('no client matches all of ONLY, SECTION and MODE');
  await compileClients(run);
  const versions = clients.flatMap(({ name, version }) => (version === null ? [] : [[name, version]]));
  if (versions.length > 0) run.report(table(['Library', 'Version'], versions));
  for (const section of sections) {
    const accepted = clients.filter(section.accepts);
    if (accepted.length > 0) await section.run(run, accepted);
  }
}
