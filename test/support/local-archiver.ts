/** The parts of an archiver for a local cluster, which a test drives step by step. */
import { join } from 'node:path';
import { pino } from 'pino';
import { Archive } from '../../src/backup/archive/archive.ts';
import type { RestoreTarget } from '../../src/backup/archive/choose-backup.ts';
import type { ArchiveLog } from '../../src/backup/archive/log.ts';
import { LogShipper } from '../../src/backup/archive/log-shipper.ts';
import { MemberClient } from '../../src/backup/archive/member-client.ts';
import { Restorer } from '../../src/backup/archive/restorer.ts';
import { sealedStore } from '../../src/backup/archive/sealed-store.ts';
import { folderOf } from '../../src/backup/archive/timeline.ts';
import type { NewCluster } from '../../src/backup/archive/transfer.ts';
import { Verifier } from '../../src/backup/archive/verifier.ts';
import { sameAddress } from '../../src/base/address-book.ts';
import { systemClock } from '../../src/system/clock.ts';
import { systemRandom } from '../../src/system/random.ts';
import { waitFor } from '../scenarios/kubernetes.ts';
import { archiveStore, archiveWords } from './buckets/archive-place.ts';
import { TOKEN } from './local-cluster.ts';
import type { LocalCluster, LocalMember } from './local-cluster.ts';

export const clientOf = ({ httpPort }: LocalMember) =>
  new MemberClient({ host: '127.0.0.1', port: httpPort }, { token: () => TOKEN, authorities: null, addresses: sameAddress });
export const storeOf = ({ folder }: LocalCluster) => sealedStore(archiveStore(join(folder, 'archive')), () => []);
export const wordsOf = ({ folder }: LocalCluster) => archiveWords(join(folder, 'archive'));

/** Runs one attempt of a restore into an empty member. Returns the skipped objects. @throws its problem */
export async function seedMember(
  archive: Archive,
  target: RestoreTarget,
  to: LocalMember,
  cluster: NewCluster,
  skipsDamaged = false,
): Promise<readonly unknown[]> {
  const [skipped, reasons]: [unknown[], unknown[]] = [[], []];
  const log: ArchiveLog = {
    debug: () => undefined,
    info: () => undefined,
    warn: (fields) => void skipped.push(fields['object']),
    error: (fields) => void reasons.push(fields['reason']),
  };
  const restorer = new Restorer({ archive, target, member: clientOf(to), cluster, skipsDamaged, clock: systemClock, log });
  await restorer.run(AbortSignal.abort());
  if (reasons.length > 0) throw new Error(reasons.join());
  return skipped;
}

/** Like a new process, it knows only what is in the store. */
export function archiverOf(cluster: LocalCluster, store = storeOf(cluster), number = 0) {
  const whole = new Archive(store);
  const shard = number === 0 ? undefined : { number, clusterId: 'local-test', whole };
  const archive = shard ? whole.shardsOf(shard.clusterId) : whole;
  const parts = {
    archive,
    shard,
    members: cluster.members.filter((member) => member.shard === number).map(clientOf),
    logIntervalMs: 1000,
    clock: systemClock,
    random: systemRandom,
    log: pino({ enabled: false }),
  };
  const shipper = new LogShipper(parts);
  const verifier = new Verifier(parts, shipper);
  /** Returns a recoverable time after all writes so far. */
  const ship = async (): Promise<number> => {
    const { confirmed } = await waitFor('a leader', () => shipper.ship());
    return waitFor('the log is archived', async () => {
      const { throughMs } = archive.timeline(folderOf(await shipper.ship(true))).segments.at(-1)!;
      return throughMs > confirmed.timeMs ? throughMs : null;
    });
  };
  const round = async (...names: readonly string[]): Promise<number> => {
    await ship();
    await verifier.run(
      folderOf(shipper.leader!),
      names.map((name) => ({ uid: name, name })),
    );
    return ship();
  };
  return { parts, archive, shipper, verifier, ship, round, timeline: () => archive.timeline(folderOf(shipper.leader!)) };
}
