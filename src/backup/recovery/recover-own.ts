/**
 * Recovers a running member. `quorate recover --data` does the same with the folder of a stopped
 * member.
 */
import { allBlocks } from '../../interfaces/s3/chunks/blocks.ts';
import type { Block, Chunk } from '../../interfaces/s3/chunks/blocks.ts';
import type { ChunkClient, Peer } from '../../interfaces/s3/chunks/chunk-client.ts';
import { comparePositions } from '../../replication/consensus/core.ts';
import { refuse } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { inspectFolder } from './inspect-folder.ts';
import { chooseFolder } from './judge.ts';
import { recoverFrom } from './recover.ts';
import type { Recovered } from './recover.ts';
import type { ChunkSource } from './surviving-chunks.ts';
import type { StorageNode } from '../../member/storage-node.ts';
import type { FolderReport } from './folder-report.ts';
import type { RecoverRequest } from '../../api/admin-calls.ts';

/** Returns what an operator needs to know before recovering from the loss of a quorum. */
export async function inspectMember(node: StorageNode): Promise<FolderReport> {
  return node.inspect(async () => (await inspectFolder(node.ports.disk, node.config.name)).report);
}

/**
 * If this fails or throws, the member is unchanged, but may have more chunks.
 *
 * @param chunks null without the S3 API
 * @throws DiskError
 */
export async function recoverMember(
  node: StorageNode,
  order: RecoverRequest,
  chunks: ChunkClient | null,
): Promise<Result<Recovered, string>> {
  return node.recover(order, async () => rewriteFolder(node, order, chunks));
}

async function rewriteFolder(
  { ports, config }: StorageNode,
  order: RecoverRequest,
  chunks: ChunkClient | null,
): Promise<Result<Recovered, string>> {
  const { disk, clock, random } = ports;
  const { report, content } = await inspectFolder(disk, config.name);
  const judged = chooseFolder([report], order);
  if (!judged.ok) return refuse([...judged.reason.excluded.map(({ reason }) => reason), judged.reason.message].join('; '));
  const verdict = judged.value;
  const { folder, facts } = verdict.best;
  if (content === null || folder.clusterId !== order.clusterId || comparePositions(facts.last, order.last) !== 0)
    return refuse(
      `the log has changed since it was inspected: it now ends at index ${facts.last.index} of term ${facts.last.term}`,
    );
  const dropped = [...new Set([...verdict.dropped, ...order.dropped])];
  const sources = (order.survivors ?? []).flatMap((peer): ChunkSource[] =>
    chunks ? [(chunk) => readResuming(chunks, peer, chunk)] : [],
  );
  return recoverFrom({
    disk,
    clock,
    random,
    verdict: { ...verdict, dropped },
    content,
    sources,
    awaitsVoters: config.hasOperator,
  });
}

/** At a damaged block, a member can only close the connection. Asking again from that block tells damage from an outage. */
async function* readResuming(client: ChunkClient, peer: Peer, chunk: Chunk): AsyncGenerator<Block, void, undefined> {
  const { to } = allBlocks(chunk);
  for (let next = 0; next < to;) {
    const from = next;
    try {
      for await (const block of client.read(peer, chunk, { from, to })) {
        next += 1;
        yield block;
      }
    } catch (error) {
      if (next === from) throw error;
    }
  }
}
