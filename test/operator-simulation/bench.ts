/** Counts every call of an operator and checks it against the true state. It can also kill the operator at a chosen write. */
import type { StoreChange } from '../../src/devcluster/model/store.ts';
import type { WatchEvent, WatchRequest } from '../../src/system/kubernetes/api.ts';
import { field } from '../support/model-api.ts';
import { actionOf } from './actions.ts';
import type { Action } from './actions.ts';
import type { OperatorProcess } from './operator-process.ts';
import { membersText, checkAction } from './rules.ts';
import { clusterOf, needPods, ordinalOf, shardOf, textOf } from './scene.ts';
import type { Scene } from './scene.ts';
import { CLUSTER, LEASE, PATHS } from './paths.ts';
import type { CrashPoint, OperatorSimulation } from './simulation.ts';
import { checkStatus } from './status-rules.ts';
import type { MemberAnswer } from './status-rules.ts';
import type { Call, CallFate, Tap } from './wires.ts';
import {
  checkLease,
  checkPace,
  checkScaleUp,
  checkRest,
  checkShardRemoval,
  checkVolumeDeletion,
  PACE_MS,
  RAISE_MS_MAX,
} from './world-rules.ts';
import type { RestWrite } from './world-rules.ts';

const SERVED: CallFate = { type: 'served' };
/**
 * Status fields that the operator writes before it carries out a step. The other fields then still have the values of an earlier
 * pass.
 */
const RECORDS: ReadonlySet<string> = new Set([
  'clusterId',
  'generation',
  'bootstrap',
  'retainedVolumes',
  'volumeChange',
  'replaceRequests',
  'restoreInPlace',
]);

const DELETIONS: ReadonlySet<Action['type']> = new Set(['delete-stateful-set', 'delete-pod', 'delete-claim']);

function isRecord(status: object): boolean {
  return Object.keys(status).every((name) => RECORDS.has(name));
}

/** The answers that an operator received in its current pass. */
interface ReceivedAnswers {
  pass: number;
  readonly heard: Map<string, MemberAnswer>;
}

export class CallChecker implements Tap {
  readonly #world: OperatorSimulation;
  readonly #crash: CrashPoint | null;
  readonly #received = new Map<OperatorProcess, ReceivedAnswers>();
  /** UIDs of the pods that were evicted, by member name. */
  readonly #inFlight = new Map<string, string>();
  readonly #restWrites: RestWrite[] = [];
  /** When each operator sent its recent calls. */
  readonly #pace = new Map<OperatorProcess, number[]>();
  /** Since when a member has lacked a pod because the StatefulSet has too few replicas. Null if none does. */
  #lackingSinceMs: number | null = null;
  /** Calls and writes of operators since the scenario began. */
  calls = 0;
  writes = 0;
  /** The most calls that one operator sent within `PACE_MS`. */
  callsMost = 0;
  /** Number of removed members that were told which leader to ask (S3). */
  introductions = 0;
  /** Whether the operator was killed at the chosen write. */
  hasCrashed = false;
  rests = false;
  /** The cluster was deleted together with its volumes. */
  #isDisposed = false;
  /** Names of volumes. */
  readonly #ofRemovedShards = new Set<string>();
  #hasBegun = false;
  #lastWrite: Call | null = null;
  beganAtMs = 0;

  constructor(world: OperatorSimulation, crash: CrashPoint | null) {
    this.#world = world;
    this.#crash = crash;
  }

  begin(): void {
    this.#hasBegun = true;
    this.beganAtMs = this.#world.nowMs;
  }

  sent(call: Call): CallFate {
    const { interference } = this.#world;
    this.#count(call.process);
    if (this.#hasBegun) {
      this.calls += 1;
      if (call.isWrite) this.writes += 1;
      if (call.isWrite && this.#isLast()) {
        this.hasCrashed = true;
        this.#world.trace(`the operator is killed ${this.#crash?.side ?? ''} write ${this.writes}`, describeCall(call));
        if (this.#crash?.side === 'before') {
          this.#world.endOperator(call.process);
          return { type: 'lost' };
        }
        this.#lastWrite = call;
        return SERVED;
      }
    }
    const member = call.type === 'api' ? undefined : call.volume?.machine.name;
    if (member !== undefined && this.#world.silent.has(member)) return { type: 'lost' };
    return interference?.fateOf(call.isWrite, call.type === 'api') ?? SERVED;
  }

  #count(process: OperatorProcess): void {
    const { nowMs } = this.#world;
    let sent = this.#pace.get(process);
    if (sent === undefined) this.#pace.set(process, (sent = []));
    sent.push(nowMs);
    while ((sent[0] ?? nowMs) < nowMs - PACE_MS) sent.shift();
    this.callsMost = Math.max(this.callsMost, sent.length);
    this.#note(checkPace(sent.length));
  }

  #isLast(): boolean {
    return this.#crash !== null && !this.hasCrashed && this.writes === this.#crash.write;
  }

  arrives(call: Call): void {
    // The call still takes effect, but its answer is lost.
    if (call === this.#lastWrite) this.#world.endOperator(call.process);
    const act = actionOf(call);
    if (act === null) return;
    if (act.type !== 'lease' && act.type !== 'event') this.#world.trace('the operator writes', { ...describeCall(call) });
    const name = nameIn(call);
    const shard = shardOf(name);
    if (this.rests) {
      const [fields, version] = 'status' in act ? [Object.keys(act.status), resourceVersionIn(call)] : [[], undefined];
      this.#restWrites.push({ type: act.type, fields, name, version });
    }
    this.#checkLease(call, act);
    const truth = this.#world.truthAbout(name);
    const scene = truth.scene();
    if (DELETIONS.has(act.type) && name.includes('-shard-') && this.#world.copies.isTeardown(clusterOf(name))) return;
    if (act.type === 'remove-shard') this.#checkShardRemoval(shard, scene);
    // Nobody needs the members of a shard that is being removed.
    if (shard > 0 && scene.resource === null && (act.type === 'delete-stateful-set' || act.type === 'delete-claim')) return;
    // The call doesn't reach a member, so it is unknown which shard it was meant for.
    if (
      call.type === 'admin' &&
      call.volume === null &&
      (this.#world.status('sharding') ?? this.#world.status('sites')) !== undefined
    )
      return;
    this.#forgetReturned();
    const breach = checkAction(act, scene, {
      passBeganAtMs: call.process.passBeganAtMs.get(clusterOf(name)) ?? scene.nowMs,
      specChangedAtMs: this.#world.specChangedAtMs,
      inFlight: [...this.#inFlight.keys()].filter((member) => clusterOf(member) === clusterOf(name)),
      memberOfClaim: (claim) => this.#memberOfClaim(claim),
    });
    this.#note(breach);
    if (act.type === 'join' && act.leader !== null && this.#wasRemoved(call, scene)) this.introductions += 1;
    if (act.type === 'bootstrap') truth.bootstrapped(act.clusterId, membersText(act.members));
  }

  #checkShardRemoval(shard: number, { volumes }: Scene): void {
    const world = this.#world;
    const numbers = [0, ...world.person.names(PATHS.shards).map(shardOf)].filter((number) => number !== shard);
    this.#note(
      checkShardRemoval(
        shard,
        numbers.flatMap((number) => world.truthOf(number).slots() ?? []),
      ),
    );
    for (const { volumeName } of volumes) this.#ofRemovedShards.add(volumeName);
  }

  carriedOut(call: Call, _answer: unknown, error: Error | null): void {
    if (call.type === 'status') this.#receive(call, error);
    if (error !== null) return;
    const act = actionOf(call);
    if (act?.type === 'evict') this.#inFlight.set(act.pod, act.uid ?? '');
    if (act?.type !== 'status') return;
    this.#world.copies.statusWritten(nameIn(call));
    if (nameIn(call) === CLUSTER && !isRecord(act.status)) this.#checkStatus(call.process);
  }

  watchDelayMs(_request: WatchRequest, _event: WatchEvent): number | null {
    return this.#world.interference === null ? 0 : this.#world.interference.watchDelayMs();
  }

  /** Checks every stored change, whoever made it: a volume that a member still needs must not be deleted (S4, S9). */
  stored({ type, collection, object }: StoreChange): void {
    if (collection.endsWith('/statefulsets') || collection.endsWith('/storageclusters'))
      this.#world.scheduler.after(0, () => this.#checkMissingPods());
    if (collection.endsWith('/storageclusters') && (type === 'DELETED' || object.metadata.deletionTimestamp !== undefined))
      this.#isDisposed = field(object, 'spec.storage.retention.whenDeleted') === 'Delete';
    if (type !== 'DELETED' || collection !== '/persistentvolumes') return;
    const volume = this.#world.members.volumes.get(object.metadata.name);
    if (volume === undefined || volume.isLost) return;
    const id = volume.machine.shownId;
    const isDisposed = this.#isDisposed || this.#ofRemovedShards.has(object.metadata.name);
    const isNeeded = id !== null && !isDisposed && this.#world.truthAbout(volume.machine.name).isMember(id);
    this.#note(checkVolumeDeletion(object.metadata.name, id, isNeeded));
    this.#world.members.destroy(volume);
  }

  #checkMissingPods(): void {
    if (this.#lacking().length === 0) this.#lackingSinceMs = null;
    else if (this.#lackingSinceMs === null) {
      this.#lackingSinceMs = this.#world.nowMs;
      this.#checkScaleUpAfter(this.#lackingSinceMs);
    }
  }

  /** Checks again at the deadline for scaling up the StatefulSet. */
  #checkScaleUpAfter(sinceMs: number): void {
    const world = this.#world;
    const fromMs = Math.max(sinceMs, world.disturbedUntilMs);
    world.scheduler.after(fromMs + RAISE_MS_MAX - world.nowMs, () => {
      if (this.#lackingSinceMs !== sinceMs) return;
      if (world.disturbedUntilMs > fromMs) this.#checkScaleUpAfter(sinceMs);
      else this.#note(checkScaleUp(this.#lacking(), world.nowMs - fromMs));
    });
  }

  #lacking(): readonly string[] {
    const scene = this.#world.truth.scene();
    if (scene.resource === null || this.#world.copies.isBeingRestored(CLUSTER)) return [];
    return needPods(scene).flatMap(({ name }) => (ordinalOf(name) >= (scene.replicas ?? 0) ? [name] : []));
  }

  #wasRemoved(call: Call, { removed }: Scene): boolean {
    const id = call.type === 'admin' ? call.volume?.machine.shownId : null;
    return id !== null && id !== undefined && removed.has(id);
  }

  checkRest(durationMs: number): void {
    this.#note(checkRest(this.#restWrites, durationMs));
  }

  #note(breach: string | null): void {
    if (breach !== null) this.#world.failed(breach);
  }

  #receive(call: Extract<Call, { type: 'status' }>, error: Error | null): void {
    const { process, volume } = call;
    let ear = this.#received.get(process);
    if (ear === undefined) this.#received.set(process, (ear = { pass: 0, heard: new Map() }));
    if (ear.pass !== process.passes) {
      ear.pass = process.passes;
      ear.heard.clear();
    }
    if (volume === null || error !== null || clusterOf(volume.machine.name) !== CLUSTER) return;
    const { machine } = volume;
    const truth = this.#world.truthAbout(machine.name);
    const before = ear.heard.get(machine.name);
    ear.heard.set(machine.name, {
      name: machine.name,
      isVoter: before?.isVoter === true || truth.isVoter(machine),
      isLeader: before?.isLeader === true || truth.leads(machine),
      isQuorumThere: before?.isQuorumThere === true || truth.isQuorumThere(),
    });
  }

  #checkStatus(process: OperatorProcess): void {
    const resource = this.#world.find(PATHS.orders);
    if (resource === null) return;
    const ear = this.#received.get(process);
    const heard = ear?.pass === process.passes ? ear.heard : new Map<string, MemberAnswer>();
    // Use the size that this pass worked towards: status also counts members that are still to be removed.
    const counted = Number(textOf(field(resource, 'status.ready')).split('/')[1] ?? 0);
    const replicas = Math.min(counted, Number(field(resource, 'spec.replicas')));
    this.#note(checkStatus(field(resource, 'status'), replicas, CLUSTER, heard));
  }

  #checkLease({ process }: Call, act: Action): void {
    if (act.type === 'lease' || act.type === 'event') return;
    const holder = textOf(this.#world.at(LEASE, 'spec.holderIdentity'));
    this.#note(checkLease({ writer: process.identity, holder }));
  }

  #memberOfClaim(claim: string): string | null {
    const name = this.#world.at(`${PATHS.claims}/${claim}`, 'spec.volumeName');
    const volume = this.#world.members.volumes.get(String(name));
    return volume === undefined || volume.isLost ? null : volume.machine.shownId;
  }

  /**
   * Forgets evicted members that are back in a new pod. Also forgets those that are broken or no longer members, since nobody waits for
   * them.
   */
  #forgetReturned(): void {
    for (const [name, uid] of [...this.#inFlight]) {
      const scene = this.#world.truthAbout(name).scene();
      const member = scene.members?.find((listed) => listed.name === name);
      const pod = this.#world.at(`${PATHS.pods}/${name}`, 'metadata.uid');
      const isBack = member?.isCaughtUp === true && !member.isGoing && pod !== undefined && pod !== uid;
      if (member === undefined || member.isBroken || isBack) this.#inFlight.delete(name);
    }
  }
}

/** Of the object or the member that is called. */
function nameIn(call: Call): string {
  return call.type === 'api'
    ? textOf(call.request.name ?? field(call.request.body, 'metadata.name'))
    : (call.volume?.machine.name ?? '');
}

function describeCall(call: Call): object {
  if (call.type === 'status') return { status: call.address };
  if (call.type === 'admin') return { verb: call.verb, member: call.volume?.machine.name, body: call.body };
  const { verb, resource, name, subresource, body } = call.request;
  return {
    verb,
    kind: resource.kind,
    name: name ?? field(body, 'metadata.name'),
    subresource,
    body: JSON.stringify(body).slice(0, 400),
  };
}

function resourceVersionIn(call: Call): string | undefined {
  return (call.type === 'api' && textOf(field(call.request.body, 'metadata.resourceVersion'))) || undefined;
}
