/** A primary and two replicas of Kvrocks, which sync every write, with buffers that fit into 512 MiB. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '../../support/ports.ts';
import { eventually } from '../../support/system.ts';
import { askValkey, Valkey } from './systems.ts';
import type { Member, Programs } from './systems.ts';

const SETTINGS = {
  bind: '127.0.0.1',
  'log-level': 'error',
  workers: '4',
  'rocksdb.write_options.sync': 'yes',
  'rocksdb.block_cache_size': '192',
  'rocksdb.write_buffer_size': '32',
  // All keys have the same value, which would compress to almost nothing.
  'rocksdb.compression': 'no',
};

/** It replicates like Valkey, and reports that in the same way. */
export class Kvrocks extends Valkey {
  override readonly name = 'Kvrocks';
  readonly #program: string;

  constructor(programs: Programs, program: string) {
    super(programs);
    this.#program = program;
  }

  protected override async launch(): Promise<readonly Member[]> {
    const ports = await freePorts(3);
    const members = ports.map((port, index) => {
      const primary = index > 0 && { slaveof: `127.0.0.1 ${ports[0]}` };
      const settings = { ...SETTINGS, port: String(port), dir: mkdtempSync(join(tmpdir(), 'kvrocks-')), ...primary };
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
