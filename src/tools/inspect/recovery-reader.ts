/** Reads a member's report of its data folder, and the result of its recovery. Unknown fields of newer members are ignored. */
import * as z from 'zod';
import { clusterId, generation, memberId } from '../../api/identity.ts';
import { configuration } from '../../api/node-status.ts';
import { printableText } from '../../api/untrusted.ts';
import type { FolderReport } from '../../backup/recovery/folder-report.ts';
import type { Recovered } from '../../backup/recovery/recover.ts';
import { PROTOCOL_NAMES } from '../../base/protocol-name.ts';

const index = z.int().min(0);
const position = z.object({ index, term: index });

const facts = z.object({
  hardState: z.object({ term: index, vote: memberId().nullable() }),
  last: position,
  syncedIndex: index,
  snapshotIndex: index.nullable(),
  committedAtLeast: index,
  tornBytes: index,
  configuration,
  knownIds: z.array(memberId()),
  peerMemory: z.array(z.object({ id: memberId(), term: index, position })),
});

export const folderReport: z.ZodType<FolderReport> = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('member'),
    path: z.string(),
    memberId: memberId(),
    name: z.string().nullable(),
    clusterId: clusterId(),
    generation,
    protocol: z.enum(PROTOCOL_NAMES),
    formerIds: z.array(memberId()),
    fenced: z.string().nullable(),
    lostThroughTerm: index.nullable(),
    log: z.discriminatedUnion('type', [
      z.object({ type: z.literal('whole'), facts }),
      z.object({ type: z.literal('damaged'), message: z.string(), salvaged: facts.nullable() }),
    ]),
    damagedSnapshots: z.array(z.string()),
  }),
  z.object({ type: z.literal('unusable'), path: z.string(), message: z.string() }),
]);

export const recovered: z.ZodType<Recovered> = z.object({
  memberId: memberId(),
  name: z.string(),
  generation,
  last: position,
  keys: index,
  s3: z.object({ objects: index, copiedChunks: index, lost: index, lostNames: z.array(printableText) }).optional(),
  asideFolder: z.string().nullable(),
});
