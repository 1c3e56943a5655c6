/** Runs the members of `quorate serve` on this machine, and makes them voters of one cluster. */
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TlsMode } from '../../api/tls.ts';
import type { NodeSettings } from '../../api/node-settings.ts';
import { addressText } from '../../base/address-book.ts';
import type { Address } from '../../base/address-book.ts';
import { present } from '../../base/assert.ts';
import { FEATURE_LEVEL_MAX, NEW_CLUSTER_FEATURE_LEVEL } from '../../base/build.ts';
import type { EvictionChoice } from '../../base/eviction-policy.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { TlsSettings } from '../../system/tls/files.ts';
import { pause } from '../../base/timing.ts';
import { isNoSpace } from '../../replication/log/errno.ts';
import { systemClock } from '../../system/clock.ts';
import type { CommandContext } from '../../system/command.ts';
import { Discovery } from './discovery.ts';
import { FeatureLevelSoak, upgradeObstacle } from './feature-level.ts';
import { fullStopWait } from './full-stop.ts';
import { keepCertificate, MEMBER_TLS_FOLDER } from './member-certificates.ts';
import { MemberProcess } from './member-process.ts';
import { memberTlsMode, TLS_LEVEL } from './member-tls-mode.ts';
import { Membership, NO_LEADER } from './membership.ts';
import type { Leader, SeenMember } from './membership.ts';
import { availablePorts, derivedPort } from './ports.ts';
import type { ChosenPorts } from './ports.ts';
import { StoreFolder } from './store-folder.ts';
import type { MemberAddress } from './store-folder.ts';
import { CONFIG_HEADING } from './upgrade-room.ts';

const STARTING_ROUND_MS = 50;
const ROUND_MS = 1000;
/** A start that takes longer says what it waits for. */
const QUIET_WAIT_MS = 3000;
const MODES_FILE = `${MEMBER_TLS_FOLDER}/modes.yaml`;

export interface StoreSettings {
  readonly folder: StoreFolder;
  readonly secret: string;
  readonly passwordFile: string | null;
  readonly tls?: Pick<NodeSettings, 'tlsFolder' | 'clientCaFile' | 'clientCertificates'> | undefined;
  readonly bind: string;
  readonly zone?: string | undefined;
  /** Of the first member; each further one uses the next. */
  readonly ports: ChosenPorts;
  readonly memberCount: number;
  /** Of each member. */
  readonly memoryBytes: number;
  /** The Redis address of a member on another machine. */
  readonly join: Address | null;
  readonly logLevel: string;
  readonly databases: number | undefined;
  readonly reads: string | undefined;
  readonly sentinelMasterNames?: string | undefined;
  readonly scriptMsMax: number | undefined;
  readonly dataBytesMax: number | undefined;
  readonly eviction: EvictionChoice | undefined;
}

/** A local member that has halted, or whose process has ended and isn't restarted at once. */
interface FailedMember {
  readonly name: string;
  /** What happened, and what to do. */
  readonly text: string;
}

export interface ReadyStore {
  /** Those that serve. */
  readonly own: readonly MemberAddress[];
  readonly leader: Leader;
}

export class LocalStore {
  readonly #settings: StoreSettings;
  readonly #context: CommandContext;
  readonly #own: readonly MemberAddress[];
  readonly #discovery: Discovery;
  readonly #membership: Membership;
  readonly #processes = new Map<string, MemberProcess>();
  readonly #soak = new FeatureLevelSoak();
  readonly #wasTlsRequired: boolean;
  /** It has the members' configuration and certificate. It is a temporary folder if the store's was full at the start. */
  #configFolder: StoreFolder;
  #lastSaid = '';
  /** The highest that a local member has reported. */
  #featureLevel = 0;
  /** Whether this run has created the cluster. */
  #isFounder = false;

  /** @throws if a port is in use */
  static async prepare(settings: StoreSettings, context: CommandContext): Promise<LocalStore> {
    const { folder, bind, ports, memberCount } = settings;
    const others = folder.addresses().filter(({ isLocal }) => !isLocal);
    // Numbers would collide with those on other machines.
    if (settings.join !== null) folder.removeEmptyNumberedMembers();
    const names = folder.members();
    const isNumbered = settings.join === null && others.length === 0;
    for (let number = 1; names.length < memberCount; number += 1) {
      const name = `member-${isNumbered ? number : randomBytes(4).toString('hex')}`;
      if (!names.includes(name)) names.push(name);
    }
    const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[bind] ?? bind;
    const own: MemberAddress[] = [];
    for (const [index, name] of names.sort().entries()) {
      const next = (port: number | undefined): number | undefined => port && port + index;
      const chosen = {
        client: ports.client + index,
        s3: next(ports.s3),
        etcd: next(ports.etcd),
        cluster: next(ports.cluster),
        sentinel: next(ports.sentinel),
      };
      own.push({ name, host, ports: await availablePorts(bind, chosen), zone: settings.zone, hasTls: true });
    }
    return new LocalStore(settings, context, own, others);
  }

  private constructor(
    settings: StoreSettings,
    context: CommandContext,
    own: readonly MemberAddress[],
    others: readonly MemberAddress[],
  ) {
    this.#settings = settings;
    this.#context = context;
    this.#own = own;
    this.#membership = new Membership(settings.secret);
    const flags = [
      ...(settings.passwordFile === null ? [] : ['--requirepass']),
      ...(settings.tls ? ['--tls-cert-file'] : []),
      ...(settings.tls?.clientCertificates === 'Required' ? ['--tls-auth-clients'] : []),
      ...(settings.ports.s3 === undefined ? [] : ['--s3-port']),
      ...(settings.ports.cluster === undefined ? [] : ['--cluster-port']),
      ...(settings.ports.sentinel === undefined ? [] : ['--sentinel-port']),
    ];
    this.#wasTlsRequired = settings.folder.read(MODES_FILE) === modesText('Require');
    this.#configFolder = settings.folder;
    const certificate = this.#evenIfFull(() => this.#keepCertificate());
    this.#discovery = new Discovery({ ...settings, certificate, flags, own, others, onChange: () => this.#updateFiles() });
  }

  #keepCertificate(): TlsSettings {
    const names = this.#own.map(({ name }) => name);
    return keepCertificate(this.#configFolder, this.#settings.secret, names, this.#settings.bind);
  }

  /** Only a store that runs can delete data, so it must start on a full disk, also after an upgrade or with other options. */
  #evenIfFull<Value>(write: () => Value): Value {
    try {
      return write();
    } catch (error) {
      if (!isNoSpace(error) || this.#configFolder !== this.#settings.folder) throw error;
      this.#configFolder = new StoreFolder(mkdtempSync(join(tmpdir(), 'quorate-serve-')));
      this.#keepCertificate();
      return write();
    }
  }

  /** Runs until `signal` is aborted, and then stops the members. @throws if the store can't start */
  async run(signal: AbortSignal, onReady: (store: ReadyStore) => void): Promise<void> {
    try {
      if (!(await this.#untilMayStart(signal))) return;
      this.#evenIfFull(() => this.#writeConfigurations());
      this.#updateFiles();
      for (const { name } of this.#own) this.#start(name);
      const ready = await this.#becomeReady(signal);
      if (ready !== null) onReady(ready);
      while (await pause(systemClock, ROUND_MS, signal)) await this.#maintain();
    } finally {
      await Promise.all([...this.#processes.values()].map((member) => member.stop()));
      await Promise.all([this.#discovery.close(), this.#membership.close()]);
      if (this.#configFolder !== this.#settings.folder) rmSync(this.#configFolder.path, { recursive: true, force: true });
    }
  }

  /** False if it was stopped first. @throws if other machines run a release that this one can't work with */
  async #untilMayStart(signal: AbortSignal): Promise<boolean> {
    do {
      const others = await Promise.all(this.#discovery.others.map((member) => this.#membership.see(member)));
      const seen = others.filter((one) => one !== null);
      requireRollingUpdate(seen);
      const awaited = await fullStopWait(this.#settings.folder, this.#discovery, seen);
      if (awaited === null) return true;
      this.#say(`Waiting: ${awaited}`);
    } while (await pause(systemClock, ROUND_MS, signal));
    return false;
  }

  /** Null if it was stopped first. */
  async #becomeReady(signal: AbortSignal): Promise<ReadyStore | null> {
    const startedAtMs = systemClock.monotonicMs();
    do {
      this.#restart(({ mayRestart }) => mayRestart);
      const outcome = await this.#advance();
      if (typeof outcome !== 'string') return outcome;
      if (systemClock.monotonicMs() - startedAtMs > QUIET_WAIT_MS) this.#say(`Waiting: ${outcome}`);
    } while (await pause(systemClock, STARTING_ROUND_MS, signal));
    return null;
  }

  /**
   * Takes one step. Returns the store once all local members that haven't failed are ready voters, and until then what it waits for.
   * @throws if the others can't do without those that have failed
   */
  async #advance(): Promise<ReadyStore | string> {
    const all = await this.#seeOwn();
    const failed = this.#failedAmong(all);
    const own = this.#own.filter(({ name }) => !failed.some((member) => member.name === name));
    const seen = all.filter(({ status }) => own.some(({ name }) => name === status.name));
    if (seen.length < own.length) return 'the members are loading their data';
    // New members don't count: they must not create an empty cluster in place of the one that a failed member has.
    const established = seen.filter(({ status }) => status.clusterId !== null).length;
    const remote = this.#discovery.members.length - this.#own.length;
    const [first] = seen;
    if (first === undefined || (failed.length > 0 && (established === 0 || established + remote <= failed.length)))
      throw new Error(textOf(failed));
    // Not before: the cluster ID must be known, so that the members of another cluster are told apart.
    const isFounding = this.#settings.join === null && this.#isAlone && this.#discovery.clusterId === null;
    if (!isFounding) await this.#discovery.listen();
    const unreachable = await this.#exchangeAddresses();
    // Until it has met the others, this store must not serve in place of the one that the user asked for.
    if (this.#isAlone && unreachable !== null) return unreachable;
    if (this.#isAlone && this.#discovery.clusterId === null) {
      this.#isFounder = true;
      return (await this.#membership.bootstrap(first)) ?? 'creating the cluster';
    }
    const leader = await this.#membership.leaderAmong(this.#discovery.members);
    if (leader === null) return unreachable ?? [NO_LEADER, ...failed.map(({ text }) => text)].join('\n');
    requireRollingUpdate([leader]);
    // A member that is killed while it creates the cluster forgets the level to begin with.
    const { featureLevel } = leader.status;
    if (this.#isFounder && this.#isAlone && featureLevel < NEW_CLUSTER_FEATURE_LEVEL)
      return (await this.#membership.raiseFeatureLevel(leader, featureLevel + 1)) ?? 'raising the feature level';
    // Only a start adds members, so one that has never joined would stay outside.
    if (failed.some(({ name }) => !leader.configuration.members.some((member) => member.name === name)))
      throw new Error(textOf(failed));
    const voters = leader.configuration.members.filter(({ role }) => role === 'voter');
    const joining = seen.find(({ status }) => !voters.some(({ id }) => id === status.memberId));
    if (joining) return `${joining.status.name} is joining: ${(await this.#membership.admit(joining, leader)) ?? 'in progress'}`;
    const waiting = seen.find(({ status }) => !status.ready)?.status;
    if (waiting) return `${waiting.name} is not ready: ${waiting.readyReason}`;
    this.#warnOf(failed);
    return { own, leader };
  }

  #failedAmong(seen: readonly SeenMember[]): readonly FailedMember[] {
    return [...this.#processes].flatMap(([name, { end, mayRestart }]) => {
      if (mayRestart) return [];
      const halt = seen.find(({ status }) => status.name === name)?.status.halt;
      const what = end ?? (halt && `has halted (${halt.reason}): ${halt.message}`);
      return what ? [{ name, text: `${name} ${what}${this.#remedyFor(name)}` }] : [];
    });
  }

  #warnOf(failed: readonly FailedMember[]): void {
    if (failed.length > 0) this.#say(`Warning: ${textOf(failed)}`);
  }

  get #isAlone(): boolean {
    return this.#discovery.members.length === this.#own.length;
  }

  #remedyFor(name: string): string {
    const { folder, memberCount } = this.#settings;
    if (this.#discovery.members.length < 3) return '';
    const flags = this.#isAlone
      ? `--members ${memberCount}`
      : `--members ${memberCount}; then remove ${name} with \`quorate remove-member\``;
    return `\nIf its data is damaged, move ${join(folder.path, name)} away, and start with ${flags}. It then copies the data of the others.`;
  }

  async #seeOwn(): Promise<readonly SeenMember[]> {
    const seen = (await Promise.all(this.#own.map((member) => this.#membership.see(member)))).filter((one) => one !== null);
    for (const { status } of seen) present(this.#processes.get(status.name), 'each member has a process').hasAnswered = true;
    this.#discovery.clusterId ??= seen.find(({ status }) => status.clusterId !== null)?.status.clusterId ?? null;
    const featureLevel = Math.max(0, ...seen.map(({ status }) => status.featureLevel));
    if (featureLevel > this.#featureLevel) {
      this.#featureLevel = featureLevel;
      this.#updateFiles();
    }
    return seen;
  }

  /** Returns why the address of `--join` didn't work, or null. @throws if it rejects a store that has never joined */
  async #exchangeAddresses(): Promise<string | null> {
    const { join: address } = this.#settings;
    const asked = address && this.#discovery.exchange({ ...address, port: derivedPort(address.port, 'discovery') });
    const [answer] = await Promise.all([asked, this.#discovery.exchangeWithAll()]);
    if (address === null || answer?.ok !== false) return null;
    const text = `cannot join ${addressText(address)}: ${answer.reason.message}`;
    if (!answer.reason.isRejected) return `${text}; is \`quorate serve\` running there, with --bind?`;
    if (this.#discovery.clusterId === null) throw new Error(text);
    if (this.#isAlone) throw new Error(`${text}; ${this.#settings.folder.path} has a store of its own, so pass an empty --dir`);
    this.#say(`Warning: ${text}`);
    return text;
  }

  async #maintain(): Promise<void> {
    this.#restart(({ isRestartDue }) => isRestartDue);
    await this.#exchangeAddresses();
    const seen = await this.#seeOwn();
    for (const { status } of seen) if (status.ready) this.#processes.get(status.name)?.markStarted();
    const configuration = seen.find(({ status }) => status.ready)?.status.replication?.configuration;
    if (configuration) this.#discovery.keepOnly(configuration.members.map(({ name }) => name));
    this.#warnOf(this.#failedAmong(seen));
    await this.#maybeRaiseFeatureLevel(seen);
  }

  /** Every machine keeps the time, so that it survives a change of the leader. */
  async #maybeRaiseFeatureLevel(own: readonly SeenMember[]): Promise<void> {
    if (this.#featureLevel >= FEATURE_LEVEL_MAX) return;
    const others = await Promise.all(this.#discovery.others.map((member) => this.#membership.see(member)));
    const members = [...own, ...others].map((seen) => seen?.status ?? null);
    const level = this.#soak.dueLevel(this.#featureLevel, members, systemClock.monotonicMs());
    const leader = own.find(({ status }) => status.replication?.role === 'leader');
    if (level === null || leader === undefined) return;
    const failure = await this.#membership.raiseFeatureLevel(leader, level);
    this.#say(
      failure === null ? `Raised the feature level to ${level}.` : `Warning: failed to raise the feature level: ${failure}`,
    );
  }

  #restart(isDue: (member: MemberProcess) => boolean): void {
    for (const [name, member] of this.#processes) {
      if (!isDue(member)) continue;
      this.#context.stdout.write(`${name} ${member.end}; restarting it\n`);
      this.#start(name);
    }
  }

  #start(name: string): void {
    const { folder, memoryBytes } = this.#settings;
    mkdirSync(join(folder.path, name), { recursive: true });
    const configFile = join(this.#configFolder.path, `${name}.yaml`);
    this.#processes.set(name, new MemberProcess(configFile, memoryBytes, this.#context.env, this.#processes.get(name)));
  }

  #updateFiles(): void {
    try {
      this.#writeConfigurations();
      const addresses = this.#discovery.members.map((member) => ({ ...member, isLocal: this.#own.includes(member) }));
      this.#settings.folder.saveAddresses(addresses);
    } catch (error) {
      this.#say(`Warning: failed to save the addresses of the members: ${errorMessage(error)}`);
    }
  }

  /** Members read the list of peers again when it changes. */
  #writeConfigurations(): void {
    const { folder, bind, passwordFile, memoryBytes, logLevel, reads, scriptMsMax, dataBytesMax, eviction, databases } =
      this.#settings;
    const { members, others } = this.#discovery;
    const mode = memberTlsMode(bind, others, this.#featureLevel, this.#wasTlsRequired);
    if (mode === 'Require' && this.#featureLevel >= TLS_LEVEL) this.#discovery.requireTls();
    this.#configFolder.write(MODES_FILE, modesText(mode));
    const peers = members.map(({ name, host, ports, zone }) => {
      const announced = ports.sentinel && { clientPort: ports.client, sentinelPort: ports.sentinel, replicaPort: ports.replica };
      return {
        name,
        host,
        port: ports.peer,
        zone,
        chunkPort: ports.chunk,
        etcdPort: ports.etcd,
        clusterPort: ports.cluster,
        ...announced,
      };
    });
    for (const { name, ports } of this.#own) {
      const config = {
        ...{ name, dataFolder: join(folder.path, name), host: bind, peers, memoryLimitBytes: memoryBytes, logLevel },
        ...{ clientPort: ports.client, clusterPort: ports.cluster, peerPort: ports.peer, httpPort: ports.http },
        ...{ s3Port: ports.s3, chunkPort: ports.chunk, etcdPort: ports.etcd },
        ...{ sentinelPort: ports.sentinel, replicaPort: ports.replica, sentinelMasterNames: this.#settings.sentinelMasterNames },
        ...{
          peerSecretFile: folder.secretFile,
          adminTokenFile: folder.secretFile,
          clientPasswordFile: passwordFile ?? undefined,
        },
        ...{ ...this.#settings.tls, memberTlsFolder: join(this.#configFolder.path, MEMBER_TLS_FOLDER) },
        ...{ reads, eviction, databases, limits: { scriptMsMax, dataBytesMax } },
      };
      this.#configFolder.write(`${name}.yaml`, `${CONFIG_HEADING}${JSON.stringify(config, null, 2)}\n`);
    }
  }

  #say(text: string): void {
    if (text !== this.#lastSaid) this.#context.stdout.write(`${text}\n`);
    this.#lastSaid = text;
  }
}

function requireRollingUpdate(others: readonly SeenMember[]): void {
  const obstacle = upgradeObstacle(others.map(({ status }) => status));
  if (obstacle !== null) throw new Error(obstacle);
}

function modesText(members: TlsMode): string {
  return `clients: Disabled\nmembers: ${members}\nhttp: AcceptBoth\n`;
}

function textOf(failed: readonly FailedMember[]): string {
  return failed.map(({ text }) => text).join('\n');
}
