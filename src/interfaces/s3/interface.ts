/** The S3 API. Shard 0 serves it. The members of every shard store content, so all of them run the port for chunks and its upkeep. */
import { startS3Server } from './api/s3-server.ts';
import { ChunkCopies } from './content/chunk-copies.ts';
import { Upkeep } from './content/upkeep.ts';
import type { Interface, InterfaceParts } from '../../member/interface.ts';
import { ObjectActivity, S3_METRICS, S3_REQUEST_METRICS, VOLUME_METRICS } from './content/object-metrics.ts';
import type { StreamingServer } from '../../system/streaming-server.ts';
import type { ChunkClient } from './chunks/chunk-client.ts';
import { RequestMetrics } from '../../member/status/request-metrics.ts';
import { ShardContent } from './content/shard-content.ts';
import type { SiteFiles } from './content/site-files.ts';
import type { NodeStatus } from '../../api/node-status.ts';
import { describeObjects, storesContent } from './content/copies-report.ts';
import type { Measurements } from '../../member/status/metric.ts';
import { measure } from '../../member/status/metric.ts';

export class S3Interface implements Interface {
  readonly #parts: InterfaceParts;
  readonly #activity = new ObjectActivity();
  readonly #requests: RequestMetrics;
  #content: { readonly copies: ChunkCopies; readonly upkeep: Upkeep } | null = null;
  #server: StreamingServer | null = null;

  constructor(parts: InterfaceParts) {
    this.#parts = parts;
    this.#requests = new RequestMetrics(parts.registry, S3_REQUEST_METRICS);
  }

  /** Null if this member stores no content. */
  get chunkClient(): ChunkClient | null {
    return this.#content?.copies.client ?? null;
  }

  /** Null if this member stores no content. */
  get siteFiles(): SiteFiles | null {
    return this.#content?.copies.siteFiles ?? null;
  }

  async listen(): Promise<void> {
    const { config } = this.#parts.node;
    if (!storesContent(config)) return;
    const copies = new ChunkCopies(this.#parts, this.#activity);
    this.#content = { copies, upkeep: new Upkeep(copies) };
    await copies.listen(new ShardContent(copies));
    this.#content.upkeep.start();
    if (config.s3Port !== undefined) this.#server = await startS3Server(this.#parts, config.s3Port, copies, this.#requests);
  }

  async close(drainMsMax: number): Promise<void> {
    await this.#server?.close(drainMsMax);
    this.#content?.upkeep.stop();
    await this.#content?.copies.close(this.#server ? 0 : drainMsMax);
  }

  describe(): Partial<NodeStatus> {
    return { objects: describeObjects(this.#parts.node, this.#activity) };
  }

  measure(): Measurements {
    const [{ objects }, { node }] = [this.describe(), this.#parts];
    return {
      ...measure(S3_METRICS, objects && { ...objects, activity: this.#activity }),
      ...measure(VOLUME_METRICS, storesContent(node.config) ? node : null),
    };
  }
}
