/** The production archiver, restorer and link, set up from the arguments that the operator has rendered. */
import { archiverRequest } from '../../../src/api/archiver-calls.ts';
import { memberId, clusterId } from '../../../src/api/identity.ts';
import { claimsInText } from '../../../src/api/shards.ts';
import { linkAnswer, linkRequest, ordersRequest } from '../../../src/api/site-calls.ts';
import type { Archive } from '../../../src/backup/archive/archive.ts';
import { Archiver } from '../../../src/backup/archive/archiver.ts';
import type { RestoreTarget } from '../../../src/backup/archive/choose-backup.ts';
import type { MemberClient } from '../../../src/backup/archive/member-client.ts';
import { Restorer } from '../../../src/backup/archive/restorer.ts';
import { Surveyor } from '../../../src/backup/archive/surveyor.ts';
import { Link } from '../../../src/backup/sites/link.ts';
import { OwnSite } from '../../../src/backup/sites/own-site.ts';
import { copyFrom } from '../../../src/backup/sites/peer.ts';
import type { Peer } from '../../../src/backup/sites/peer.ts';
import { present } from '../../../src/base/assert.ts';
import type { Clock } from '../../../src/base/clock.ts';
import type { Random } from '../../../src/base/random.ts';
import type { StructuredLog } from '../../../src/base/structured-log.ts';

const HOUR_MS = 3_600_000;

export interface Program {
  run(signal: AbortSignal): Promise<void>;
  isReady(): boolean;
  /** To the operator. */
  answer(request: unknown): object;
  /** What a link offers to the other site. */
  readonly site?: { readonly link: Link; readonly own: OwnSite };
}

export interface Surroundings {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: StructuredLog<string>;
  archiveAt(location: string): Archive;
  memberAt(address: string): MemberClient;
  /** Runs `act` in the link that has this address. */
  callSite<Value>(address: string, act: (there: NonNullable<Program['site']>) => Value | Promise<Value>): Promise<Value>;
}

export const viaJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));

class Flags {
  readonly #words: readonly string[];

  constructor(words: readonly string[]) {
    this.#words = words;
  }

  all(name: string): readonly string[] {
    return this.#words.filter((word) => word.startsWith(`--${name}=`)).map((word) => word.slice(name.length + 3));
  }

  text(name: string): string {
    return present(this.all(name)[0], `the operator passes --${name}`);
  }

  number(name: string): number | undefined {
    return this.all(name).map(Number)[0];
  }
}

export function programOf(args: readonly string[], around: Surroundings): Program {
  const [command, second = '', third = ''] = args;
  const flags = new Flags(args);
  if (command === 'link') return linkOf(second, flags, around);
  const archive = around.archiveAt(third);
  const task = (second === 'run' ? archiverOf : second === 'seed' ? restorerOf : surveyorOf)(archive, flags, around);
  return {
    run: (signal) => task.run(signal),
    isReady: () => task.report().problem === null && task.report().recoverable !== undefined,
    answer: (request) => task.report(archiverRequest.parse(request)),
  };
}

function archiverOf(whole: Archive, flags: Flags, around: Surroundings): Archiver {
  const number = flags.number('shard') ?? 0;
  const shard = number === 0 ? undefined : { number, clusterId: clusterId().parse(flags.text('cluster-id')), whole };
  const window = flags.text('recovery-window');
  return new Archiver({
    ...around,
    archive: shard ? whole.shardsOf(shard.clusterId) : whole,
    shard,
    members: flags.all('address').map((address) => around.memberAt(address)),
    logIntervalMs: Number(flags.text('log-interval')) * 1000,
    recoveryWindowMs: Number.parseInt(window, 10) * HOUR_MS * (window.endsWith('d') ? 24 : 1),
  });
}

function targetOf(flags: Flags): RestoreTarget {
  return { timeMs: flags.all('time').map(Date.parse)[0], backup: flags.all('backup')[0], clusterId: flags.all('cluster-id')[0] };
}

function surveyorOf(archive: Archive, flags: Flags, around: Surroundings): Surveyor {
  return new Surveyor({ ...around, archive, request: flags.text('request'), target: targetOf(flags) });
}

function restorerOf(archive: Archive, flags: Flags, around: Surroundings): Restorer {
  const number = flags.number('shard') ?? 0;
  const generation = flags.number('new-generation') ?? flags.number('generation');
  const member = memberId().parse(flags.text('member-id'));
  const lost =
    flags.number('generation') === undefined
      ? undefined
      : {
          number,
          alsoLost: flags.all('also-lost').map(Number),
          clusterId: flags.text('cluster-id'),
          owners: claimsInText.parse(flags.text('owners')),
        };
  return new Restorer({
    ...around,
    archive,
    shard: { number, count: flags.number('shards') ?? 1 },
    lost,
    target: targetOf(flags),
    member: around.memberAt(flags.text('address')),
    cluster: {
      memberId: member,
      clusterId: clusterId().parse(flags.text('new-cluster-id')),
      generation: generation === undefined ? undefined : { number: generation, id: member },
    },
    skipsDamaged: flags.all('damaged-objects').includes('Skip'),
  });
}

function linkOf(address: string, flags: Flags, around: Surroundings): Program {
  const own = new OwnSite(
    flags.all('address').map((member) => around.memberAt(member)),
    around.clock,
    (member) => around.memberAt(member),
  );
  const peer: Peer = {
    isDirect: true,
    pollMs: 100,
    read: async (request) =>
      linkAnswer.parse(
        await around.callSite(address, (there) => viaJson(there.link.answer(linkRequest.parse(viaJson(request))))),
      ),
    copy: async (shard) => copyFrom(await around.callSite(address, (there) => there.own.snapshot(shard))),
    positions: () => around.callSite(address, (there) => there.own.positions()),
  };
  const link = new Link({ ...around, site: flags.text('site'), own, peer });
  return {
    run: (signal) => link.run(signal),
    isReady: () => true,
    answer: (request) => {
      const { orders, shards, members } = ordersRequest.parse(request);
      return link.report(orders, shards, members);
    },
    site: { link, own },
  };
}
