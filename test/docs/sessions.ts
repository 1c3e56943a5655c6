/**
 * Defines which test runs which blocks of commands. A session consists of some sections of a page. Their blocks run in order, in the same
 * shell and environment. A test of the repository fails if a block belongs to no session, or if no test runs a session.
 */
import { blocksOf, hasCommands } from './blocks.ts';
import type { Block } from './blocks.ts';

export interface Session {
  readonly name: string;
  readonly page: string;
  /** In the order of the page. */
  readonly headings: readonly string[];
  /** The file of the test that runs the session. */
  readonly test: string;
}

/** Sessions that run on several kinds of clusters. The tests for each kind call the functions in this file. */
const CLUSTER_PAGES = 'test/docs/cluster-pages.ts';
const SHARD_BACKUPS = 'test/docs/shard-backup-page.ts';

export const SESSIONS: readonly Session[] = [
  { name: 'the demo', page: 'README.md', headings: ['A write survives its leader'], test: CLUSTER_PAGES },
  {
    name: 'the tour',
    page: 'docs/guides/get-started.md',
    headings: ['1. Create a cluster', '2. Write and read', '3. Kill the leader', '4. Delete the cluster'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'scaling',
    page: 'docs/guides/scale.md',
    headings: ['Add or remove members', 'Store more data'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'shards',
    page: 'docs/guides/shards.md',
    headings: ['Check your application', 'Add shards', 'Remove shards'],
    test: CLUSTER_PAGES,
  },
  { name: 'a lost shard', page: 'docs/guides/restore.md', headings: ['Replace a lost shard'], test: SHARD_BACKUPS },
  {
    name: 'upgrading',
    page: 'docs/guides/update.md',
    headings: ['Upgrade the members'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'maintenance',
    page: 'docs/guides/maintain.md',
    headings: ['Drain a node', 'Hibernate', 'Delete and restore a cluster'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'a deleted namespace',
    page: 'docs/guides/maintain.md',
    headings: ['Take back the volumes of a deleted namespace'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'users',
    page: 'docs/guides/users.md',
    headings: ['Add users', 'Check the status', 'Rotate a password'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'a new password',
    page: 'docs/guides/connect.md',
    headings: ['Change the password'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'platform rules',
    page: 'docs/guides/platform.md',
    headings: ['Label every object', 'Use your own password Secret'],
    test: 'test/docs/pages/platform.test.ts',
  },
  {
    name: 'client certificates',
    page: 'docs/guides/tls.md',
    headings: ['Client certificates'],
    test: 'test/docs/pages/platform.test.ts',
  },
  { name: 'monitoring', page: 'docs/guides/monitor.md', headings: ['Look at a cluster'], test: CLUSTER_PAGES },
  { name: 'what blocks', page: 'docs/reference/gates.md', headings: ['Gates'], test: CLUSTER_PAGES },
  {
    name: 'failures',
    page: 'docs/guides/recover.md',
    headings: ['Replace a member', 'Restore the quorum'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'recovery on Kubernetes',
    page: 'docs/guides/recover.md',
    headings: ['Recover without a quorum'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'backup on Kubernetes',
    page: 'docs/guides/back-up.md',
    headings: ['Copy a cluster through a file'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'archive',
    page: 'docs/guides/back-up.md',
    headings: ['Turn on backups', 'Take and schedule backups'],
    test: CLUSTER_PAGES,
  },
  { name: 'a restore to a time', page: 'docs/guides/restore.md', headings: ['Restore to a time'], test: CLUSTER_PAGES },
  {
    name: 'restores',
    page: 'docs/guides/restore.md',
    headings: ['Restore in place', 'Keep a backup', 'Run restore drills'],
    test: CLUSTER_PAGES,
  },
  {
    name: 'a standby',
    page: 'docs/guides/standby.md',
    headings: [
      'Connect two sites',

      'Switch over',
      'Promote after a disaster',
      'Bring the old primary back',
    ],
    test: 'test/docs/standby-page.ts',
  },
  {
    name: 'a store by hand',
    page: 'docs/guides/without-kubernetes.md',
    headings: ['Start a store', 'Add members on other machines'],
    test: 'test/integration/docs/serve.long.test.ts',
  },
  {
    name: 'recovery by hand',
    page: 'docs/guides/without-kubernetes.md',
    headings: ['Recover when a majority is lost'],
    test: 'test/integration/docs/recovery.long.test.ts',
  },
  {
    name: 'backup by hand',
    page: 'docs/guides/without-kubernetes.md',
    headings: ['Back up and restore'],
    test: 'test/integration/docs/recovery.long.test.ts',
  },
  {
    name: 'archive by hand',
    page: 'docs/guides/without-kubernetes.md',
    headings: ['Back up objects'],
    test: 'test/integration/docs/recovery.long.test.ts',
  },
  {
    name: 'migration',
    page: 'docs/guides/migrate.md',
    headings: ['Import from a running server', 'Keys with a TTL', 'Import from a Redis Cluster', 'Import an RDB file'],
    test: 'test/integration/docs/migrate.long.test.ts',
  },
  {
    name: 'the way back',
    page: 'docs/guides/migrate.md',
    headings: ['Let Redis or Valkey follow the cluster', 'Export an RDB file'],
    test: 'test/integration/docs/migrate.long.test.ts',
  },
  {
    name: 'a Sentinel setup',
    page: 'docs/guides/migrate.md',
    headings: ['Switch a Sentinel setup, and back', 'Switch to the cluster', 'Switch back to the old servers'],
    test: 'test/integration/docs/sentinel.long.test.ts',
  },
  {
    name: 'the plugin installed',
    page: 'docs/reference/kubectl-plugin.md',
    headings: ['Install'],
    test: 'test/integration/docs/install.long.test.ts',
  },
  {
    name: 'choosing a protocol',
    page: 'docs/guides/choose.md',
    headings: ['Choose a protocol'],
    test: 'test/unit/tools/cli/plugin/advise.test.ts',
  },
  {
    name: 'release files',
    page: 'docs/guides/get-started.md',
    headings: ['Install the files', 'Create a cluster'],
    test: 'test/suites/release/run.ts',
  },
  { name: 'release files', page: 'docs/guides/update.md', headings: ['From 0.6.0'], test: 'test/suites/release/run.ts' },
  { name: 'a new operator', page: 'docs/guides/update.md', headings: ['Upgrade the operator'], test: CLUSTER_PAGES },
  {
    name: 'the chart',
    page: 'charts/quorate/README.md',
    headings: ['The quorate chart', 'The CRDs', 'Deletion protection'],
    test: CLUSTER_PAGES,
  },
];

/** Sections that can't run in any of our environments, and why. */
export const NOT_RUN: readonly { readonly page: string; readonly heading: string; readonly why: string }[] = [
  {
    page: 'README.md',
    heading: 'Quorate',
    why: '`make test` is what runs these tests; other tests install the program, run `quorate serve`, and start the cluster of `make run`',
  },
  {
    page: 'README.md',
    heading: 'Install on a real cluster',
    why: "it needs Docker and the reader's registry; the tests on kind build the same Dockerfile, and install the same chart",
  },
  {
    page: 'docs/guides/get-started.md',
    heading: 'Build the image yourself',
    why: "it needs Docker and the reader's registry; the tests on kind build the same Dockerfile, and install the same chart",
  },
  {
    page: 'docs/guides/monitor.md',
    heading: 'Collect metrics',
    why: 'it needs the resources of the Prometheus Operator; test/e2e/chart.test.ts renders the chart with these values',
  },
  {
    page: 'docs/maintainers/release.md',
    heading: 'Make a release',
    why: 'test/integration/release.long.test.ts runs `make release` and installs from a registry on loopback; these commands name another one',
  },
];

export function blocksOfSession({ page, headings }: Session): readonly Block[] {
  return blocksOf(page).filter((block) => hasCommands(block) && headings.includes(block.heading));
}
