/** Starts the port for chunks and the background tasks. The members of every shard run them, because all shards store content. */
import type { InterfaceParts, RunningInterface } from '../../member/interfaces.ts';
import { ChunkCopies } from './chunk-copies.ts';
import { ShardContent } from './shard-content.ts';
import { Upkeep } from './upkeep.ts';

export interface RunningContent extends RunningInterface {
  readonly copies: ChunkCopies;
}

export async function startContent(parts: Omit<InterfaceParts, 'port'>): Promise<RunningContent> {
  const copies = new ChunkCopies(parts);
  parts.node.chunkClient = copies.client;
  const upkeep = new Upkeep(copies);
  await copies.listen(new ShardContent(copies));
  upkeep.start();
  return {
    copies,
    close: async (drainMsMax) => {
      upkeep.stop();
      await copies.close(drainMsMax);
    },
  };
}
