/** What the operator reports and creates for a cluster with `spec.sites`. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { load } from 'js-yaml';
import type { LinkReport } from '../../../../src/api/site-calls.ts';
import type { Sites } from '../../../../src/api/site-fields.ts';
import { conditionOf } from '../../../../src/api/storage-cluster.ts';
import type { StorageClusterStatus } from '../../../../src/api/storage-cluster.ts';
import { refuse, succeed } from '../../../../src/base/result.ts';
import type { Observation } from '../../../../src/operator/plan/observation.ts';
import { linkDeployment, linkService } from '../../../../src/operator/render/link.ts';
import { podTemplate } from '../../../../src/operator/render/pod-template.ts';
import { deriveStatus } from '../../../../src/operator/status/derive.ts';
import { statusPatch } from '../../../../src/operator/status/difference.ts';
import { NOTHING_DONE } from '../../../../src/operator/status/outcome.ts';
import { LINK_SILENT_MS_MAX } from '../../../../src/operator/status/sites.ts';
import { field } from '../../../support/model-api.ts';
import { healthy, leaderOf, NOW_MS, planOf, voters } from '../../../support/operator-observation.ts';
import { firstShard } from '../../../../src/operator/shard.ts';

const WEST: Sites = { self: 'west', primary: 'east', peer: { address: 'east.example.com:7948' }, keySecret: 'site-key' };
const FOLLOWING: LinkReport = {
  role: 'Standby',
  state: 'Connected',
  confirmation: 'h-0',
  lagMs: 240,
  lagBytes: 0,
  throughMs: NOW_MS,
};
const SETTINGS = { imageRepository: 'quorate' };

function statusOf(observation: Observation, previous = observation.shard.cluster.status, afterMs = 0): StorageClusterStatus {
  const later = { ...observation, shard: firstShard({ ...observation.shard.cluster, status: previous }) };
  return deriveStatus(later, planOf(later), NOTHING_DONE, NOW_MS + afterMs);
}

const reporting = (report: LinkReport | string, primary = 'east'): Observation => ({
  ...healthy(3, { sites: { ...WEST, primary } }),
  link: typeof report === 'string' ? refuse(report) : succeed(report),
});
const reasonsOf = ({ conditions = [] }: StorageClusterStatus) =>
  (['Ready', 'Degraded'] as const).map((type) => conditionOf(conditions, type)?.reason);

test.each<[Partial<LinkReport>, string, readonly string[]]>([
  [{}, 'east', ['AllMembersReady', 'AsExpected']],
  [{ state: 'Copying' }, 'east', ['Updating', 'AsExpected']],
  [{ state: 'SwitchingOver' }, 'west', ['Updating', 'AsExpected']],
  [{ state: 'Disconnected' }, 'east', ['SiteFailing', 'SiteFailing']],
  [{ role: 'Primary', state: 'Disconnected' }, 'west', ['AllMembersReady', 'AsExpected']],
  [{ role: 'Primary', state: 'TwoPrimaries' }, 'west', ['SiteFailing', 'SiteFailing']],
  [{ role: 'Fenced', state: 'Diverged' }, 'west', ['SiteFailing', 'SiteFailing']],
])('a link that reports %j while the spec names %s gives %j', (changes, primary, reasons) => {
  expect(reasonsOf(statusOf(reporting({ ...FOLLOWING, ...changes }, primary)))).toEqual(reasons);
});

test('the command for a promotion comes with the time after which writes may be lost, and only once the spec asks for it', () => {
  const report: LinkReport = { ...FOLLOWING, state: 'Disconnected', message: 'no answer' };
  expect(statusOf(reporting(report)).sites).toMatchObject({ message: 'no answer', completeThrough: '2026-01-01T12:00:00.000Z' });
  expect(statusOf(reporting(report, 'west')).sites?.message).toMatch(
    /after 2026-01-01T12:00:00.000Z may be lost, and run kubectl -n \S+ annotate stc orders --overwrite quorate.io\/promote-site=h-0$/,
  );
});

test('the lag alone causes one write a minute, and none while it stays below a second', () => {
  const first = statusOf(reporting(FOLLOWING));
  const patchAfter = (afterMs: number, lagMs: number) =>
    statusPatch(first, statusOf(reporting({ ...FOLLOWING, lagMs, throughMs: NOW_MS + afterMs }), first, afterMs));
  expect([patchAfter(120_000, 900), patchAfter(30_000, 4200)]).toEqual([null, null]);
  expect(patchAfter(60_000, 4200)).toMatchObject({ sites: { lagSeconds: 5 } });
});

test('a silent link leaves no lag in the status, and fails after two minutes', () => {
  const starting = statusOf(reporting('no report'), statusOf(reporting(FOLLOWING)));
  expect(starting.sites).toEqual({ state: 'Starting', since: expect.any(String), message: 'no report' });
  expect(reasonsOf(statusOf(reporting('no report'), starting, LINK_SILENT_MS_MAX))).toEqual(['SiteFailing', 'SiteFailing']);
});

test('a standby whose spec.sites was removed is not Ready', () => {
  const status = statusOf({ ...healthy(3), leader: leaderOf({ members: voters(3), status: { isStandby: true } }) });
  expect([status.sites?.message, ...reasonsOf(status)]).toEqual([
    expect.stringContaining('spec.sites'),
    'SiteFailing',
    'SiteFailing',
  ]);
});

test('spec.sites changes no member, and spec.sites.primary does not restart the link', () => {
  const [plain, standby, primary] = [healthy(3), reporting(FOLLOWING), reporting(FOLLOWING, 'west')].map(
    ({ shard }) => shard.cluster,
  );
  const members = podTemplate(firstShard(plain!), SETTINGS);
  expect(podTemplate(firstShard(standby!), SETTINGS)).toEqual(members);
  expect(linkDeployment(primary!, members)).toEqual(linkDeployment(standby!, members));
  expect([linkDeployment(plain!, members), linkDeployment(standby!, members)?.metadata.name]).toEqual([null, 'orders-link']);
});

test("with the guide's example of an archive, the link reads the other site's folder, and has no Service", () => {
  const [, yaml = ''] = /```yaml(.*?)```/s.exec(readFileSync('docs/guides/standby.md', 'utf8')) ?? [];
  const { cluster } = healthy(3, load(yaml) as { sites: Sites }).shard;
  const pod = field(linkDeployment(cluster, podTemplate(firstShard(cluster), SETTINGS)), 'spec.template.spec');
  expect(field(pod, 'containers.0.args')).toEqual(
    expect.arrayContaining(['s3://backups/east/orders', '--keys=/etc/quorate/keys']),
  );
  expect(linkService(cluster)).toBeNull();
});

test.each(['promote-site', 'discard-site-data'])('status shows whether %s is still armed', (name) => {
  const annotation = `quorate.io/${name}`;
  const stateWith = (report: LinkReport): string | undefined => {
    const observation = reporting(report);
    const metadata = { ...observation.shard.cluster.metadata, annotations: { [annotation]: 'h-0' } };
    return statusOf({ ...observation, shard: firstShard({ ...observation.shard.cluster, metadata }) }).confirmations?.[0]?.state;
  };
  expect([stateWith(FOLLOWING), stateWith({ ...FOLLOWING, confirmation: 'h-1' })]).toEqual(['Armed', 'Expired']);
});
