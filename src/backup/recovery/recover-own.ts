/**
 * Recovers a running member, which must close its log first. `quorate recover --data` does the same with the folder of a stopped
 * member.
 */
import { allBlocks } from '../../s3/chunks/blocks.ts';
import type { Block, Chunk } from '../../s3/chunks/blocks.ts';
import type { ChunkClient, Peer } from '../../s3/chunks/chunk-client.ts';
import { comparePositions } from '../../consensus/core.ts';
import type { LogPosition } from '../../consensus/core.ts';
import type { Clock } from '../../base/clock.ts';
import type { ClusterId, MemberId } from '../../base/ids.ts';
import type { Random } from '../../base/random.ts';
import { refuse } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { Disk } from '../../disk/disk.ts';
import { inspectFolder } from './inspect-folder.ts';
import { chooseFolder } from './judge.ts';
import { recoverFrom } from './recover.ts';
import type { Recovered } from './recover.ts';
import type { ChunkSource } from './surviving-chunks.ts';

export interface RunningMemberRecovery {
  readonly clusterId: ClusterId;
  /** The end of the log when the user confirmed the recovery. If it has changed since, the user has to confirm again. */
  readonly last: LogPosition;
  /** Members of the old generation, as the other members know them (rule S5). */
  readonly dropped: readonly MemberId[];
  /** If the log is damaged, use its undamaged beginning (rule S11). */
  readonly acceptsDamage: boolean;
  /** Other members that are still running. */
  readonly survivors?: readonly Peer[] | undefined;
}

export interface RunningMemberFolder {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  /** The folder's name in reports. */
  readonly path: string;
  /** Null without the S3 API. */
  readonly chunks: ChunkClient | null;
}

export const QUORUM_UNKNOWN =
  'this member is halted, so it cannot tell whether the other members still have a quorum; ' +
  'use `kubectl quorate recover`, or make sure that none of them has a leader and set "quorumIsLost" to true';

/** If this fails or throws, the member is unchanged, but may have more chunks. @throws DiskError */
export async function recoverRunningMember(
  { disk, clock, random, path, chunks }: RunningMemberFolder,
  order: RunningMemberRecovery,
): Promise<Result<Recovered, string>> {
  const { report, content } = await inspectFolder(disk, path);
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
  return recoverFrom({ disk, clock, random, verdict: { ...verdict, dropped }, content, sources });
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
