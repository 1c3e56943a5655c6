/** Asks the archiver and the link of a cluster for their reports (src/api/archiver-calls.ts, site-calls.ts). */
import { Agent, request } from 'undici';
import {
  ARCHIVER_PATH,
  archiverReport,
  isSigned,
  REPORT_OBJECTS_MAX,
  SIGNATURE_HEADER,
  signatureOf,
} from '../../api/archiver-calls.ts';
import type { ArchiverReport, ArchiverRequest, BackupRequest } from '../../api/archiver-calls.ts';
import { chosenScratchSize } from '../../api/companion-resources.ts';
import { quantityToInteger } from '../../api/quantity.ts';
import { LINK_PATHS, linkReport } from '../../api/site-calls.ts';
import type { LinkOrders, LinkReport } from '../../api/site-calls.ts';
import { ANNOTATIONS, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Pod } from '../../system/kubernetes/objects.ts';
import { addressText } from '../../base/address-book.ts';
import type { ResolveAddress } from '../../base/address-book.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { ARCHIVE_ANNOTATION, archiverName, archiveSettingsHash } from '../render/archiver.ts';
import { memberAddresses } from '../render/companion.ts';
import { furtherAddresses, LINK_ANNOTATION, linkName, linkSettingsHash } from '../render/link.ts';
import type { Shard } from '../shard.ts';
import { standingRequests } from '../status/restore-drill.ts';
import { podObservation } from './objects.ts';
import { restoredEpochOf } from '../plan/backups/restore-in-place.ts';

const CALL_MS = 2000;
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

interface Call<Report> {
  readonly noun: 'archiver' | 'link';
  readonly deployment: string;
  /** The pod has this annotation with this hash. */
  readonly settings: readonly [annotation: string, hash: string];
  readonly path: string;
  readonly body: object;
  readonly parse: (answer: unknown) => Report;
}

export class ArchiverClient {
  readonly #clock: Clock;
  readonly #addresses: ResolveAddress;
  readonly #agent = new Agent({ maxResponseSize: ANSWER_BYTES_MAX });

  constructor(clock: Clock, addresses: ResolveAddress) {
    this.#clock = clock;
    this.#addresses = addresses;
  }

  /** The reason says why there is no report. */
  async report(
    cluster: StorageCluster,
    pods: readonly Pod[],
    token: string | null,
    wanted: readonly BackupRequest[] | null,
    retention?: ArchiverRequest['retention'],
    { number: shard, status }: Pick<Shard, 'number' | 'status'> = { number: 0, status: cluster.status ?? {} },
  ): Promise<Result<ArchiverReport, string>> {
    return this.#ask(cluster, pods, token, {
      noun: 'archiver',
      deployment: archiverName(cluster.metadata.name, shard),
      settings: [ARCHIVE_ANNOTATION, archiveSettingsHash(cluster, shard)],
      path: ARCHIVER_PATH,
      body: {
        wanted,
        retention,
        members: memberAddresses(cluster, shard, status),
        ...standingRequests(cluster, this.#clock.wallMs()),
      },
      parse: (answer) => archiverReport.parse(answer),
    });
  }

  /** Also gives the link its orders. While the operator is paused, it keeps the last ones. */
  async linkReport(
    cluster: StorageCluster,
    pods: readonly Pod[],
    token: string | null,
    shards: readonly Shard[] = [],
  ): Promise<Result<LinkReport, string>> {
    const [{ name, annotations = {} }, { sites, paused }] = [cluster.metadata, cluster.spec];
    const [promote, discard] = [annotations[ANNOTATIONS.promoteSite], annotations[ANNOTATIONS.discardSiteData]];
    const orders: LinkOrders | null =
      sites && !paused ? { primary: sites.primary, promote, discard, restoredEpoch: restoredEpochOf(cluster) } : null;
    const scratchBytes = quantityToInteger(chosenScratchSize(sites ?? {}) ?? '') ?? undefined;
    return this.#ask(cluster, pods, token, {
      noun: 'link',
      deployment: linkName(name),
      settings: [LINK_ANNOTATION, linkSettingsHash(cluster)],
      path: LINK_PATHS.report,
      body: { orders, shards: furtherAddresses(shards), members: memberAddresses(cluster), scratchBytes },
      parse: (answer) => linkReport.parse(answer),
    });
  }

  async #ask<Report>(
    cluster: StorageCluster,
    pods: readonly Pod[],
    token: string | null,
    call: Call<Report>,
  ): Promise<Result<Report, string>> {
    const [annotation, hash] = call.settings;
    const pod = pods.find(
      ({ metadata, status }) =>
        metadata.annotations?.[annotation] === hash &&
        metadata.deletionTimestamp === undefined &&
        !['Failed', 'Succeeded'].includes(status?.phase ?? ''),
    );
    if (pod === undefined) return refuse(`Deployment ${call.deployment} has no current pod; see its events`);
    const [{ name }, { namespace }] = [pod.metadata, cluster.metadata];
    const { problem } = podObservation(pod, null);
    const host = pod.status?.podIP ?? '';
    if (problem !== null || host === '')
      return refuse(
        `the ${call.noun} is not running (${problem?.message ?? 'no address'}); see kubectl -n ${namespace} describe pod ${name}`,
      );
    if (token === null) return refuse('the Secret with the admin token is missing');
    try {
      return succeed(
        call.parse(await this.call(host, call.path, token, JSON.stringify({ atMs: this.#clock.wallMs(), ...call.body }))),
      );
    } catch (error) {
      const isStarting = error instanceof Error && 'code' in error && error.code === 'ECONNREFUSED';
      if (isStarting) return refuse(`the ${call.noun} in pod ${name} is starting, or has just stopped`);
      return refuse(`no report from ${name}: ${errorMessage(error)}`);
    }
  }

  async close(): Promise<void> {
    await this.#agent.destroy();
  }

  protected async call(host: string, path: string, token: string, body: string): Promise<unknown> {
    const answer = await request(`http://${addressText(this.#addresses({ host, port: PORTS.http }))}${path}`, {
      dispatcher: this.#agent,
      method: 'POST',
      headers: { [SIGNATURE_HEADER]: signatureOf(token, body) },
      body,
      signal: AbortSignal.timeout(CALL_MS),
    });
    const text = await answer.body.text();
    if (!isSigned(answer.headers[SIGNATURE_HEADER], token, body, text))
      throw new Error(`the answer (HTTP ${answer.statusCode}) is not signed with the admin token`);
    // Once parsed, an empty object takes twenty times the memory of its text.
    if (text.split(/[[{]/, REPORT_OBJECTS_MAX + 1).length > REPORT_OBJECTS_MAX)
      throw new Error(`the answer has too many objects (the limit is ${REPORT_OBJECTS_MAX})`);
    return JSON.parse(text);
  }
}
