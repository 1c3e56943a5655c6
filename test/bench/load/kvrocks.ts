/** A primary and two replicas of Kvrocks, which sync every write. */
import { execFileSync } from 'node:child_process';
import { freePorts } from '../../support/ports.ts';
import { eventually } from '../../support/system.ts';
import { askValkey, Valkey } from './systems.ts';
import type { Member, Programs } from './systems.ts';

const SETTINGS = { bind: '127.0.0.1', 'log-level': 'error', 'rocksdb.write_options.sync': 'yes' };

export function versionOfKvrocks(program: string): string {
  return /\d+\.\d+\.\d+/.exec(execFileSync(program, ['--version'], { encoding: 'utf8' }))?.[0] ?? 'unknown';
}

/** It replicates like Valkey, and reports that in the same way. */
export class Kvrocks extends Valkey {
  override readonly name = 'Kvrocks';
  readonly #program: string;
  readonly #settings: Readonly<Record<string, string>>;

  constructor(programs: Programs, program: string, settings: Readonly<Record<string, string>>, folders: readonly string[]) {
    super(programs, { folders });
    this.#settings = settings;
    this.#program = program;
  }

  protected override async launch(): Promise<readonly Member[]> {
    const ports = await freePorts(3);
    const members = ports.map((port, index) => {
      const primary = index > 0 && { slaveof: `127.0.0.1 ${ports[0]}` };
      const settings = { ...SETTINGS, ...this.#settings, port: String(port), dir: this.folderOf(index), ...primary };
      const args = Object.entries(settings).flatMap(([name, value]) => [`--${name}`, value]);
      return { address: `127.0.0.1:${port}`, processId: this.run(this.#program, args) };
    });
    for (const replica of members.slice(1))
      await eventually('the replica is connected', async () =>
        (await askValkey(replica, 'INFO')).includes('master_link_status:up'),
      );
    return members;
  }
}
