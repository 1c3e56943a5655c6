/**
 * Starts, observes and stops a development cluster with the operator and one StorageCluster. Like a user, it accesses the API
 * server over HTTP, with the generated kubeconfig.
 */
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { startDevcluster } from '../devcluster.ts';
import type { DevclusterOptions } from '../devcluster.ts';
import { pause } from '../../base/timing.ts';
import { BUILD_VERSION } from '../../base/build.ts';
import type { Clock } from '../../base/clock.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import { startLocalConsole } from '../../tools/console/local-console.ts';
import { ApiTypes } from '../kubectl/api-types.ts';
import { applied } from '../kubectl/writes.ts';
import { Access } from '../../tools/inspect/access.ts';
import { forwardPort } from '../../tools/inspect/port-forwarder.ts';
import { openMemberPort } from '../../tools/inspect/tunnel.ts';
import { errorMessage } from '../../base/error-message.ts';
import { userKubeConfig } from '../../tools/inspect/user-config.ts';
import type { Scene, Suggestion } from '../live-view/scene.ts';
import { IMAGE_REPOSITORY } from './example.ts';
import type { Example } from './example.ts';
import { ClusterWatch, EMPTY_SNAPSHOT } from './cluster-watch.ts';
import type { ClusterSnapshot } from './look.ts';
import { OPERATOR_NAME, OPERATOR_NAMESPACE, operatorManifests } from './manifests.ts';
import { NodePower } from './faults.ts';
import { homeFolder, removeRecord, runningDevcluster, writeRecord } from './record.ts';
import { Steps } from './steps.ts';
import { stringAt } from '../../base/json.ts';
import { DEPLOYMENTS, STORAGE_CLUSTERS } from '../../system/kubernetes/resources.ts';
import { readyPod } from '../../tools/inspect/connection-target.ts';

export interface DevSessionOptions {
  readonly example: Example;
  readonly nodes: number;
  readonly dataFolder: string | null;
  /** Port of the API server, or 0 for any free port. */
  readonly apiPort: number;
  /** Port for Redis clients. If null, it is 6380, or any free port if 6380 is taken. */
  readonly clientPort: number | null;
  /** Path of the kubeconfig. If null, it is written to the temporary folder. */
  readonly kubeconfigFile: string | null;
  /** 0 to disable the writer. */
  readonly writesPerSecond: number;
  readonly image: DevclusterOptions['image'];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly clock: Clock;
  /** When the program started, on the monotonic clock. */
  readonly beganAtMs: number;
}

export const DEV_LIMITS = {
  /** Polling interval during the start. Afterwards, `lookMs` applies. */
  startPollMs: 250,
  lookMs: 700,
  /** How long the API server may take to serve a new kind. */
  definitionMs: 60_000,
} as const;

const CLIENT_PORT = 6_380;
const DEVCLUSTER_STEP = 'devcluster';
const OPERATOR_STEP = 'operator';

export class DevSession {
  readonly #options: DevSessionOptions;
  readonly #steps: Steps;
  readonly #over = new AbortController();
  /** Cleanup functions, which `stop` calls in reverse order. */
  readonly #cleanups: (() => Promise<void> | void)[] = [];
  readonly #notes = new Set<string>();
  #access: Access | null = null;
  #watch: ClusterWatch | null = null;
  #clientPort = 0;
  #passwordWritten: string | null = null;
  suggestions: readonly Suggestion[] = [];
  keys = '';
  #consoleLink: string | undefined;

  constructor(options: DevSessionOptions) {
    this.#options = options;
    this.#steps = new Steps([DEVCLUSTER_STEP, OPERATOR_STEP, options.example.name]);
  }

  get clock(): Clock {
    return this.#options.clock;
  }

  get clusterName(): string {
    return this.#options.example.name;
  }

  get members(): number {
    return this.#options.example.members;
  }

  get isReady(): boolean {
    return this.#steps.areDone;
  }

  get kubeconfigFile(): string {
    return this.#options.kubeconfigFile ?? join(this.#home, 'kubeconfig');
  }

  get passwordFile(): string {
    return join(this.#home, 'password');
  }

  get dataFolder(): string | null {
    return this.#options.dataFolder;
  }

  get clientPort(): number {
    return this.#clientPort;
  }

  get last(): ClusterSnapshot {
    return this.#watch?.last ?? EMPTY_SNAPSHOT;
  }

  /** @throws CommandError if the API server has not started yet */
  get access(): Access {
    if (this.#access === null) throw new CommandError(EXIT_FAILED, 'the development cluster has not started yet');
    return this.#access;
  }

  get #home(): string {
    return homeFolder(this.#options.env);
  }

  get #nowMs(): number {
    const { clock, beganAtMs } = this.#options;
    return clock.monotonicMs() - beganAtMs;
  }

  /**
   * Resolves when all objects are created. `scene` shows when they are ready.
   * @throws CommandError, KubectlError and system errors
   */
  async begin(): Promise<void> {
    this.#claimHome();
    this.#steps.run(DEVCLUSTER_STEP, 'starting', this.#nowMs);
    const { nodes, dataFolder, apiPort, image, clock, env } = this.#options;
    const tell = (sentence: string): void => void this.#notes.add(sentence);
    const devcluster = await startDevcluster({ dataFolder, addresses: null, port: apiPort, nodes, image, notify: tell });
    this.#cleanups.push(() => devcluster.stop());
    this.#writeKubeconfig(devcluster.kubeconfig);
    const config = await userKubeConfig({ file: this.kubeconfigFile }, env);
    const access = new Access(config, this.#options.example.namespace, clock);
    this.#access = access;
    this.#cleanups.push(() => access.server.close());
    await this.#openClientPort();
    const webConsole = await startLocalConsole(access);
    this.#cleanups.push(() => webConsole.close());
    this.#consoleLink = webConsole.link();
    this.#record();
    this.#steps.finish(DEVCLUSTER_STEP, `API server at ${devcluster.url}, ${nodes} nodes`, this.#nowMs);
    await this.#install(access);
    if (this.#over.signal.aborted) return;
    this.#startWatch(access, new NodePower(devcluster.cluster, access));
  }

  cancel(): void {
    this.#over.abort();
  }

  scene(): Scene {
    const seen = this.#watch?.scene() ?? emptyScene(this.#nowMs, this.#options.clock.wallMs());
    const notes = [...seen.notes, ...this.#notes];
    return {
      ...seen,
      steps: this.#steps.all,
      suggestions: this.suggestions,
      consoleLink: this.#consoleLink,
      keys: this.keys,
      notes,
    };
  }

  /** Stops the writer and reads its counter. Returns false if no member answers in time. */
  async finishWriting(withinMs: number): Promise<boolean> {
    return this.#watch === null ? true : this.#watch.finishWriting(withinMs);
  }

  /** Stops all processes, closes all ports and removes all files except the data folder. */
  async stop(): Promise<void> {
    this.#over.abort();
    for (let undo = this.#cleanups.pop(); undo !== undefined; undo = this.#cleanups.pop()) await undo();
  }

  /**
   * Ensures that each user runs only one development cluster, because `quorate-dev kubectl` could not choose between two.
   * @throws CommandError
   */
  #claimHome(): void {
    const { env, kubeconfigFile } = this.#options;
    const running = runningDevcluster(env);
    if (running !== null) {
      const which = `process ${running.pid}, kubeconfig ${running.kubeconfig}`;
      throw new CommandError(EXIT_FAILED, `a development cluster is already running (${which}); stop it first`);
    }
    if (kubeconfigFile !== null && existsSync(kubeconfigFile) && !isOurs(kubeconfigFile)) {
      throw new CommandError(
        EXIT_FAILED,
        `--kubeconfig ${kubeconfigFile}: the file already exists and was not created by quorate-dev`,
      );
    }
    // Remove the files of a development cluster that was killed.
    rmSync(this.#home, { recursive: true, force: true });
    mkdirSync(this.#home, { recursive: true, mode: 0o700 });
    chmodSync(this.#home, 0o700);
    process.once('exit', this.#removeFiles);
    this.#cleanups.push(() => {
      process.off('exit', this.#removeFiles);
      this.#removeFiles();
    });
  }

  /** Removes our files when the process exits for any reason. The supervisor cleans up the cluster itself. */
  readonly #removeFiles = (): void => {
    rmSync(this.#home, { recursive: true, force: true });
    rmSync(this.kubeconfigFile, { force: true });
  };

  #writeKubeconfig(text: string): void {
    mkdirSync(dirname(this.kubeconfigFile), { recursive: true });
    writeFileSync(this.kubeconfigFile, text, { mode: 0o600 });
  }

  /** Opens a port that forwards to a ready member, preferably the leader. */
  async #openClientPort(): Promise<void> {
    const { clientPort } = this.#options;
    const open = async (clientUsesTls: boolean) => {
      const { cluster, pods } = this.last;
      const pod = readyPod(pods, cluster?.leader ?? null);
      if (!cluster || !pod) throw new CommandError(EXIT_FAILED, 'no member is ready');
      return openMemberPort(this.access.server, await this.access.cluster(cluster.name), pod, 'client', clientUsesTls);
    };
    const note = (): void => undefined;
    const forwarder = await forwardPort(clientPort ?? CLIENT_PORT, open, note).catch((error: unknown) => {
      if (clientPort === null) return forwardPort(0, open, note);
      throw new CommandError(EXIT_FAILED, `failed to listen on port ${clientPort}: ${errorMessage(error)}`, { cause: error });
    });
    this.#clientPort = forwarder.port;
    this.#cleanups.push(() => forwarder.close());
  }

  #record(): void {
    const { env, example } = this.#options;
    const { name, namespace } = example;
    writeRecord(env, {
      pid: process.pid,
      kubeconfig: this.kubeconfigFile,
      cluster: name,
      namespace,
      clientPort: this.#clientPort,
    });
    this.#cleanups.push(() => removeRecord(env));
  }

  async #install({ server, namespace }: Access): Promise<void> {
    const { example } = this.#options;
    const manifests = operatorManifests();
    this.#steps.run(OPERATOR_STEP, 'installing', this.#nowMs);
    const types = await ApiTypes.of(server);
    for (const manifest of manifests) {
      if (this.#over.signal.aborted) return;
      await applied({ server, types, namespace }, manifest);
    }
    this.#steps.run(OPERATOR_STEP, `${manifests.length} objects created; waiting for the pod`, this.#nowMs);
    const known = await this.#typesWith(example);
    if (known === null) return;
    const objects = (await this.#keepsStoredCluster()) ? [] : example.objects;
    for (const object of objects) await applied({ server, types: known, namespace }, object);
    this.#steps.run(example.name, `created; waiting for ${example.members} members`, this.#nowMs);
  }

  /** The built-in example must not undo the user's changes to a cluster in the data folder, unless that one can't run any more. */
  async #keepsStoredCluster(): Promise<boolean> {
    const { name, namespace, isDefault } = this.#options.example;
    const stored = isDefault ? await this.access.api.find(STORAGE_CLUSTERS, { namespace, name }) : null;
    return stored !== null && this.#options.image(`${IMAGE_REPOSITORY}:${stringAt(stored, 'spec', 'version') ?? ''}`) !== null;
  }

  /** Waits until the API server serves the kinds in the example. Returns null if the start was cancelled. */
  async #typesWith({ objects }: Example): Promise<ApiTypes | null> {
    const { clock } = this.#options;
    const endMs = clock.monotonicMs() + DEV_LIMITS.definitionMs;
    for (;;) {
      const types = await ApiTypes.of(this.access.server);
      try {
        for (const { object } of objects) types.ofKind(object.apiVersion, object.kind);
        return types;
      } catch (error) {
        if (clock.monotonicMs() > endMs) throw error;
      }
      if (!(await pause(clock, DEV_LIMITS.startPollMs / 5, this.#over.signal))) return null;
    }
  }

  #startWatch(access: Access, power: NodePower): void {
    const { clock, beganAtMs, writesPerSecond } = this.#options;
    const watch = new ClusterWatch({
      ...{ access, clock, beganAtMs, writesPerSecond },
      cluster: this.clusterName,
      key: 'quorate:dev:writes',
      pollMs: () => (this.isReady ? DEV_LIMITS.lookMs : DEV_LIMITS.startPollMs),
      onPoll: async () => {
        await power.follow();
        await this.#advance();
      },
    });
    this.#watch = watch;
    this.#cleanups.push(() => watch.stop());
    watch.start();
  }

  /** Updates the steps that are not done yet. */
  async #advance(): Promise<void> {
    const { name, members } = this.#options.example;
    this.#writePassword();
    if (this.isReady) return;
    if (!this.#steps.isDone(OPERATOR_STEP) && (await this.#isOperatorReady())) {
      this.#steps.finish(OPERATOR_STEP, `Deployment ${OPERATOR_NAME} in namespace ${OPERATOR_NAMESPACE} is ready`, this.#nowMs);
    }
    const { cluster } = this.last;
    if (cluster === null || this.#steps.isDone(name)) return;
    const ready = this.last.members.filter((member) => member.ready === true).length;
    // The status may be older than a restart, so also check that the members themselves report that they are ready.
    if (cluster.phase === 'Ready' && !cluster.stale && !cluster.changePending && ready === this.last.members.length) {
      this.#steps.finish(name, `${cluster.ready ?? members} members are ready`, this.#nowMs);
    } else this.#steps.run(name, `${ready} of ${members} members are ready`, this.#nowMs);
  }

  async #isOperatorReady(): Promise<boolean> {
    const deployment = await this.access.api.find(DEPLOYMENTS, { namespace: OPERATOR_NAMESPACE, name: OPERATOR_NAME });
    return (deployment?.status?.readyReplicas ?? 0) > 0;
  }

  /** Writes the password to a file, so that users can run `redis-cli -a "$(cat …)"`. */
  #writePassword(): void {
    const password = this.last.target?.password ?? null;
    if (password === null || password === this.#passwordWritten) return;
    writeFileSync(this.passwordFile, password, { mode: 0o600 });
    this.#passwordWritten = password;
  }
}

function emptyScene(elapsedMs: number, wallMs: number): Scene {
  const { cluster, members, nodes, plan, events } = EMPTY_SNAPSHOT;
  const seen = { cluster, members, nodes, plan, events };
  return { ...seen, elapsedMs, wallMs, version: BUILD_VERSION, steps: [], writes: null, suggestions: [], keys: '', notes: [] };
}

/** Returns whether this kubeconfig belongs to a development cluster that was killed. */
function isOurs(file: string): boolean {
  return readFileSync(file, 'utf8').includes('"current-context": "quorate-dev');
}
