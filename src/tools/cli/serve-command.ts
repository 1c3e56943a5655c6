/** `quorate serve`: a store without configuration, with the flags that users of redis-server know. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { MASTER_NAME_LIST, MASTER_NAMES_MAX, PORTS, READ_MODES } from '../../api/constants.ts';
import { ZONE_NAME } from '../../api/zones.ts';
import { readSecret } from '../../member/settings/secrets.ts';
import { addressOf, addressText } from '../../base/address-book.ts';
import type { Address } from '../../base/address-book.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import { lockFolder } from '../../replication/log/folder-lock.ts';
import { EXIT_FAILED, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../../base/databases.ts';
import { EVICTION_POLICIES } from '../../base/eviction-policy.ts';
import { anotherDatabase, anotherPrefix, evictionOf, memorySize } from './cache-options.ts';
import type { CacheOptions } from './cache-options.ts';
import { byteCount, wholeNumber } from './option-values.ts';
import { tlsSettingsOf } from './serve-tls.ts';
import type { TlsOptions } from './serve-tls.ts';
import { LocalStore } from '../standalone/local-store.ts';
import type { ReadyStore, StoreSettings } from '../standalone/local-store.ts';
import { isLoopback } from '../standalone/ports.ts';
import { StoreFolder } from '../standalone/store-folder.ts';
import { removeMember } from '../standalone/membership.ts';
import { upgradeShortage } from '../standalone/upgrade-room.ts';
import { machineMemoryBytes } from '../../system/machine-memory.ts';
import { openNodeDisk } from '../../replication/log/node-disk.ts';

const MIB = 1024 * 1024;
const MEMBERS_MAX = 7;
const MEMBER_MEMORY_BYTES_MIN = 256 * MIB;
/** What this process needs beside its members. */
const OWN_MEMORY_BYTES = 64 * MIB;

const port = wholeNumber(1, 65_535 - MEMBERS_MAX);

const DIR = new Option('--dir <FOLDER>', 'folder for the data').default('quorate-data');

/** These options protect something, so an empty value is a mistake, such as an unset variable in a template (rule S19). */
const NEVER_EMPTY = new Set([
  'requirepass',
  'tls-cert-file',
  'tls-key-file',
  'tls-ca-cert-file',
  'evict-database',
  'evict-prefix',
]);

const HELP = `
Every option can also be set in the environment, such as QUORATE_SERVE_REQUIREPASS. There, you can
also pass the cluster secret itself, as QUORATE_SERVE_SECRET.

Examples:
  quorate serve                  one member on 127.0.0.1:6379
  quorate serve --members 3      a local cluster on the ports 6379 to 6381
  quorate serve --bind 0.0.0.0 --requirepass PASSWORD --join db-1:6379 --secret-file cluster-secret`;

interface ServeOptions extends CacheOptions, TlsOptions {
  readonly port: number;
  readonly bind: string;
  readonly dir: string;
  readonly requirepass?: string;
  readonly protectedMode: string;
  readonly members?: number;
  readonly join?: Address;
  readonly secretFile?: string;
  readonly availabilityZone?: string;
  readonly memory?: number;
  readonly s3Port?: number;
  readonly etcdPort?: number;
  readonly clusterPort?: number;
  readonly sentinelPort?: number;
  readonly sentinelMasterNames?: string;
  readonly databases?: number;
  readonly reads?: string;
  readonly scriptSecondsMax?: number;
  readonly loglevel: string;
}

export function addServeCommand(program: CommandUnknownOpts, context: CommandContext): void {
  const command = program
    .command('serve')
    .description('run a durable store on this machine, like redis-server')
    .option('--port <PORT>', 'port for Redis clients', port, PORTS.client)
    .option('--bind <ADDRESS>', 'address to listen on; 0.0.0.0 or :: for all', bindAddress, '127.0.0.1')
    .addOption(DIR)
    .option('--requirepass <PASSWORD>', 'password of the clients')
    .option('--protected-mode <yes|no>', 'with no, other hosts may connect without a password', oneOf('yes', 'no'), 'yes')
    .option('--tls-cert-file <FILE>', 'certificate of the server; clients must then use TLS')
    .option('--tls-key-file <FILE>', 'private key of that certificate')
    .option('--tls-ca-cert-file <FILE>', "authorities of that certificate and of the clients'")
    .option(
      '--tls-auth-clients <yes|no|optional>',
      'whether Redis clients need a certificate (default: yes)',
      oneOf('yes', 'no', 'optional'),
    )
    .option('--members <COUNT>', 'members on this machine (default: those in the folder, or 1)', wholeNumber(1, MEMBERS_MAX))
    .option('--join <HOST[:PORT]>', 'join the cluster of the member with this Redis address', redisAddress)
    .option('--secret-file <FILE>', 'copy of the file cluster-secret in the folder of that member')
    .option('--availability-zone <NAME>', 'zone of this machine, for clients that read in their own zone', zoneName)
    .option('--memory <SIZE>', 'memory of each member, such as 2Gi (default: a share of the machine or container)', byteCount)
    .option(
      '--maxmemory <SIZE>',
      'limit for data, or 0 for what the disk holds (default: that; with a policy, 40 to 70% of --memory)',
      memorySize,
    )
    .option('--maxmemory-policy <POLICY>', 'evict keys at that limit, such as allkeys-lru', oneOf(...EVICTION_POLICIES))
    .option('--evict-database <NUMBER>', 'evict only keys in this database; repeat it for more', anotherDatabase)
    .option('--evict-prefix <TEXT>', 'evict only keys that start with this; repeat it for more', anotherPrefix)
    .option('--s3-port <PORT>', 'also serve the S3 API', port)
    .option('--etcd-port <PORT>', 'also serve the etcd API', port)
    .option('--cluster-port <PORT>', 'also answer clients of Redis Cluster', port)
    .option('--sentinel-port <PORT>', `also answer Sentinel clients, usually on ${PORTS.sentinel}`, port)
    .option('--sentinel-master-names <NAMES>', 'their names for the master, with commas (default: mymaster)', masterNames)
    .option(
      '--databases <COUNT>',
      `how many databases clients can select (default: ${DATABASES_MIN})`,
      wholeNumber(DATABASES_MIN, DATABASES_MAX),
    )
    .option('--reads <Quorum|Lease>', 'Lease is faster, but relies on clocks (default: Quorum)', oneOf(...READ_MODES))
    .option('--script-seconds-max <SECONDS>', 'stop and undo a script after this time (default: 30)', wholeNumber(1, 3600))
    .option('--loglevel <LEVEL>', 'what members log', oneOf('debug', 'info', 'warn', 'error'), 'warn')
    .addHelpText('after', HELP)
    .action((options) => serve(options, context));
  command.hook('preAction', () => readEnvironment(command, context));
}

/** A container in a CI job can't be given arguments. */
function readEnvironment(command: CommandUnknownOpts, { env }: CommandContext): void {
  for (const option of command.options) {
    const variable = `QUORATE_SERVE_${option.name().toUpperCase().replaceAll('-', '_')}`;
    const isFlag = command.getOptionValueSource(option.attributeName()) === 'cli';
    const text = env[variable];
    if ((isFlag ? command.getOptionValue(option.attributeName()) : text) === '' && NEVER_EMPTY.has(option.name()))
      throw new UsageError(`${isFlag ? `--${option.name()}` : variable} is empty; give it a value, or leave it out`);
    if (!text || isFlag) continue;
    try {
      command.setOptionValue(option.attributeName(), option.parseArg ? option.parseArg<unknown>(text, undefined) : text);
    } catch (error) {
      if (!(error instanceof InvalidArgumentError)) throw error;
      throw new UsageError(`invalid ${variable} (got ${text}). ${error.message}`, { cause: error });
    }
  }
}

async function serve(options: ServeOptions, context: CommandContext): Promise<void> {
  const folder = new StoreFolder(options.dir);
  const secret = options.secretFile === undefined ? context.env['QUORATE_SERVE_SECRET']?.trim() : readSecret(options.secretFile);
  checkOptions(options, folder, Boolean(secret));
  folder.prepare();
  const lock = await lockFolder(folder.path);
  if (!lock.ok) throw new Error(lock.reason.message);
  try {
    const shortage = upgradeShortage(folder, await openNodeDisk(folder.path).space());
    if (shortage !== null) throw new Error(shortage);
    const settings = settingsOf(options, folder, secret === '' ? undefined : secret);
    const store = await LocalStore.prepare(settings, context);
    context.stdout.write(`Quorate ${BUILD_VERSION} keeps its data in ${folder.path}\n`);
    if (folder.members().length === 0 && existsSync(join(folder.path, 'dump.rdb')))
      context.stdout.write('It does not load dump.rdb. To copy that data, see `quorate import --help`.\n');
    await store.run(stopSignal(), (ready) => context.stdout.write(readyText(settings, ready)));
    context.stdout.write('Stopped. All acknowledged writes are on disk.\n');
  } finally {
    await lock.value.release();
  }
}

function checkOptions(options: ServeOptions, folder: StoreFolder, hasSecret: boolean): void {
  const { bind, join: other, requirepass, protectedMode, memory } = options;
  if (!isLoopback(bind) && !requirepass && protectedMode === 'yes') {
    throw new UsageError(
      `other hosts can connect to ${bind}, so set a password with --requirepass or QUORATE_SERVE_REQUIREPASS. ` +
        'To let anyone in, pass --protected-mode no, or set QUORATE_SERVE_PROTECTED_MODE=no',
    );
  }
  if (options.sentinelMasterNames !== undefined && options.sentinelPort === undefined)
    throw new UsageError(`--sentinel-master-names needs --sentinel-port, which is usually ${PORTS.sentinel}`);
  if (requirepass && requirepass.trim() === '') throw new UsageError('--requirepass must not consist of white space alone');
  if (other && isLoopback(bind) && !isLoopback(other.host))
    throw new UsageError(`the members at ${other.host} cannot reach ${bind}; pass --bind with an address of this machine`);
  if (other && !hasSecret && !existsSync(folder.secretFile))
    throw new UsageError(`--join needs --secret-file, with a copy of the file cluster-secret in the folder on ${other.host}`);
  if (memory !== undefined && memory < MEMBER_MEMORY_BYTES_MIN)
    throw new UsageError(`--memory must be at least ${MEMBER_MEMORY_BYTES_MIN / MIB}Mi (got ${memory} bytes)`);
  if (existsSync(join(folder.path, 'current', 'identity')))
    throw new UsageError(`${folder.path} is the data folder of one member; move it to FOLDER/member-1, and pass --dir FOLDER`);
}

function settingsOf(options: ServeOptions, folder: StoreFolder, secret: string | undefined): StoreSettings {
  const existing = folder.members();
  const memberCount = options.members ?? Math.max(1, existing.length);
  if (memberCount < existing.length) {
    throw new UsageError(
      `${folder.path} has ${existing.length} members (${existing.join(', ')}), but --members is ${memberCount}; ` +
        'use `quorate remove-member` while they run, and then delete the folder of that member',
    );
  }
  const memoryBytes =
    options.memory ??
    Math.max(MEMBER_MEMORY_BYTES_MIN, Math.floor(machineMemoryBytes(OWN_MEMORY_BYTES) / memberCount / MIB) * MIB);
  return {
    eviction: evictionOf(options),
    dataBytesMax: options.maxmemory,
    folder,
    memberCount,
    secret: folder.keepSecret(secret),
    passwordFile: options.requirepass ? folder.write('client-password', options.requirepass) : null,
    tls: tlsSettingsOf(options, folder),
    bind: options.bind,
    zone: options.availabilityZone,
    ports: {
      client: options.port,
      s3: options.s3Port,
      etcd: options.etcdPort,
      cluster: options.clusterPort,
      sentinel: options.sentinelPort,
    },
    sentinelMasterNames: options.sentinelMasterNames,
    memoryBytes,
    join: options.join ?? null,
    logLevel: options.loglevel,
    databases: options.databases,
    reads: options.reads,
    scriptMsMax: options.scriptSecondsMax && options.scriptSecondsMax * 1000,
  };
}

/** A second signal exits at once. The members then stop by themselves. */
function stopSignal(): AbortSignal {
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, () => (stop.signal.aborted ? process.exit(EXIT_FAILED) : stop.abort()));
  return stop.signal;
}

function readyText({ bind, passwordFile }: StoreSettings, { own, leader }: ReadyStore): string {
  const lines = own.map(({ name, ports }) => {
    const served = Object.entries({
      Redis: ports.client,
      'Redis Cluster': ports.cluster,
      Sentinel: ports.sentinel,
      S3: ports.s3,
      etcd: ports.etcd,
      HTTP: ports.http,
    });
    const addresses = served.flatMap(([api, number]) => (number ? [`${api} ${addressText({ host: bind, port: number })}`] : []));
    return `  ${name}: ${addresses.join(', ')}`;
  });
  const names = leader.configuration.members.map(({ name }) => name);
  const limit = `${Math.floor(leader.status.dataBytesMax / MIB)} MiB`;
  const size = names.length === 1 ? 'one member' : `${names.length} members (${names.join(', ')})`;
  const access = passwordFile === null ? 'without a password' : 'with a password';
  return [...lines, `The cluster has ${size}, and room for ${limit} of data.`, `Ready to accept connections ${access}\n`].join(
    '\n',
  );
}

function oneOf(...values: readonly string[]): (text: string) => string {
  return (text) => {
    if (values.includes(text)) return text;
    throw new InvalidArgumentError(`Expected one of: ${values.join(', ')}.`);
  };
}

function masterNames(text: string): string {
  if (MASTER_NAME_LIST.test(text)) return text;
  throw new InvalidArgumentError(`Expected up to ${MASTER_NAMES_MAX} names of letters, digits and ._:@/-, separated by commas.`);
}

function zoneName(text: string): string {
  if (ZONE_NAME.test(text)) return text;
  throw new InvalidArgumentError('Expected up to 63 letters and digits, with -, _ or . between them, such as eu-west-1a.');
}

function bindAddress(text: string): string {
  if (text === '*') return '0.0.0.0';
  if (/^[\w.:%-]+$/.test(text)) return text;
  throw new InvalidArgumentError('Expected one address, such as 127.0.0.1, 0.0.0.0 or ::.');
}

function redisAddress(text: string): Address {
  const address = addressOf(text) ?? addressOf(`${text}:${PORTS.client}`);
  if (address !== null) return address;
  throw new InvalidArgumentError('Expected an address such as db-1, 192.0.2.1:6379 or [2001:db8::1]:6379.');
}

export function addRemoveMemberCommand(program: CommandUnknownOpts, context: CommandContext): void {
  const command = program
    .command('remove-member')
    .description('remove a member from a cluster of `quorate serve`')
    .argument('<MEMBER>', 'name of the member, which `quorate serve` prints')
    .addOption(DIR)
    .addHelpText('after', '\nRun it on any machine of the cluster, while a majority of the members is running.')
    .action(async (name, { dir }) => {
      await removeMember(name, new StoreFolder(dir));
      context.stdout.write(`Removed ${name}. Stop it if it still runs, and delete its folder.\n`);
    });
  command.hook('preAction', () => readEnvironment(command, context));
}
