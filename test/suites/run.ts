/** `make suite`: other projects' tests and clients, and the long runs on kind. */
import { runNamed } from '../support/runner.ts';
import type { Job } from '../support/runner.ts';
import { runOnKind } from './kind.ts';

function onKind(project: string): Job['load'] {
  return () => Promise.resolve({ main: (run) => runOnKind(run, project) });
}

const JOBS: Readonly<Record<string, Job>> = {
  redis: {
    about:
      "Redis' own tests; needs tclsh and REDIS_SOURCE=FOLDER: JOBS=3 STRESS=no CACHE_PAGES=48 ONLY=scan,type/list TEST='a title'",
    load: () => import('./redis/run.ts'),
  },
  bullmq: {
    about:
      "BullMQ's own tests while leaders are killed; needs BULLMQ_SOURCE=FOLDER: KILL_SECONDS=15 ONLY=flow CONTROL=no SERVER=redis",
    load: () => import('./bullmq/run.ts'),
  },
  apps: {
    about: 'BullMQ, Celery, Sidekiq and others while leaders are killed; needs Maven: ONLY=celery TIMES=5 SERVER=redis',
    load: () => import('./apps/run.ts'),
  },
  clients: {
    about:
      'Redis clients while leaders change and slots move; needs Maven: SECTION=leaders,slots ONLY=Jedis TIMES=5 MODE=cluster',
    load: () => import('./clients/run.ts'),
  },
  juicefs: {
    about: 'JuiceFS: POSIX tests, speed and leader kills; needs root, FUSE and PJDFSTEST_SOURCE=FOLDER: ONLY=rename,open',
    load: () => import('./juicefs/run.ts'),
  },
  etcd: {
    about: 'Patroni, etcdctl and Kubernetes on the etcd API; needs root: ONLY=patroni,apiserver',
    load: () => import('./etcd/run.ts'),
  },
  s3: {
    about: 'S3 clients and suites, memory and throughput: ONLY=clients,suites GIB=10 TEST=^PutObject',
    load: () => import('./s3/run.ts'),
  },
  clouds: {
    about: 'the tests of the archive in emulators of Azure and Google Cloud: ONLY=Azurite FILES=kept',
    load: () => import('./clouds/run.ts'),
  },
  features: {
    about: 'single features on kind, such as TLS and partitions: FILES=interfaces',
    load: onKind('e2e-features'),
  },
  'large-data': {
    about:
      'an update, a lost volume, a restore and a second shard on kind, under load: DATA_MIB=512 VALUE_BYTES=16384 LOAD_KIB=2048',
    load: onKind('large-data'),
  },
  'large-copies': {
    about:
      'an update and copies on simulated disks; needs root: DATA_MIB=512 CACHE_MIB=32 ONLY=update,outage,members,standby,backup,files',
    load: () => import('./large-data/local.ts'),
  },
  'full-volumes': {
    about: 'three members fill ext4 volumes of 1 GiB, with deletes, backups and kills; needs root: CYCLES=20 SEED=1 HEAVY=yes',
    load: () => import('./full-volumes/run.ts'),
  },
  cgroup: {
    about: "one member's memory under cgroup v2, in QEMU: slow readers, a broadcast and a limit that changes; needs Debian 12",
    load: () => import('./cgroup/run.ts'),
  },
  'many-keys': {
    about: 'one member with 512 MiB takes millions of small keys, and is killed ten times: KEYS=30000000',
    load: () => import('./many-keys/run.ts'),
  },
  sites: {
    about: 'a standby with shards, S3 and backups on two kind clusters: switchovers and a promotion under load: KEEP=yes',
    load: () => import('./sites/run.ts'),
  },
  release: {
    about: 'the files of `make release` on kind: installation, and upgrades: ONLY=0.2.0,0.5.0 RELEASE=FOLDER CLUSTER=NAME',
    load: () => import('./release/run.ts'),
  },
  endurance: {
    about: 'an hour of restarts, kills and scaling under load on kind: ENDURANCE_ROUNDS=1',
    load: onKind('endurance'),
  },
  soak: {
    about: 'half an hour of workloads that strain the memory of full members on kind: SOAK_MINUTES=5 SOAK_SEED=2',
    load: onKind('soak'),
  },
};

await runNamed('suite', JOBS);
