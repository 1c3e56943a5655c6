/** Asks the archiver of a cluster for its report (src/api/archiver-calls.ts). */
import { Agent, request } from 'undici';
import {
  ARCHIVER_PATH,
  archiverReport,
  isSigned,
  REPORT_OBJECTS_MAX,
  SIGNATURE_HEADER,
  signatureOf,
} from '../../api/archiver-calls.ts';
import type { ArchiverReport, BackupRequest } from '../../api/archiver-calls.ts';
import { PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Pod } from '../../kubernetes/objects.ts';
import { addressText } from '../../base/address-book.ts';
import type { ResolveAddress } from '../../base/address-book.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { ARCHIVE_ANNOTATION, archiverName, archiveSettingsHash } from '../render/archiver.ts';
import { podObservation } from './objects.ts';

const CALL_MS = 2000;
const ANSWER_BYTES_MAX = 4 * 1024 * 1024;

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
  ): Promise<Result<ArchiverReport, string>> {
    const hash = archiveSettingsHash(cluster);
    const pod = pods.find(
      ({ metadata, status }) =>
        metadata.annotations?.[ARCHIVE_ANNOTATION] === hash &&
        metadata.deletionTimestamp === undefined &&
        !['Failed', 'Succeeded'].includes(status?.phase ?? ''),
    );
    if (pod === undefined) return refuse(`Deployment ${archiverName(cluster.metadata.name)} has no current pod; see its events`);
    const [{ name }, { namespace }] = [pod.metadata, cluster.metadata];
    const { problem } = podObservation(pod, null);
    const host = pod.status?.podIP ?? '';
    if (problem !== null || host === '')
      return refuse(
        `the archiver is not running (${problem?.message ?? 'no address'}); see kubectl -n ${namespace} describe pod ${name}`,
      );
    if (token === null) return refuse('the Secret with the admin token is missing');
    try {
      return succeed(await this.#call(host, token, JSON.stringify({ atMs: this.#clock.wallMs(), wanted })));
    } catch (error) {
      return refuse(`no report from ${name}: ${errorMessage(error)}`);
    }
  }

  async close(): Promise<void> {
    await this.#agent.destroy();
  }

  async #call(host: string, token: string, body: string): Promise<ArchiverReport> {
    const answer = await request(`http://${addressText(this.#addresses({ host, port: PORTS.http }))}${ARCHIVER_PATH}`, {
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
    return archiverReport.parse(JSON.parse(text));
  }
}
