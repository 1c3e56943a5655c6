/** Schemas of ids in documents; src/base/ids.ts describes their meaning. */
import * as z from 'zod';
import { isClusterId, isMemberId } from '../base/ids.ts';

const MEMBER_ID = 'must be 16 lower-case hex digits';
const CLUSTER_ID = 'must be 1 to 63 letters, digits, ".", "_" or "-", beginning with a letter or digit';

export const memberId = () => z.string().length(16, { error: MEMBER_ID, abort: true }).refine(isMemberId, MEMBER_ID);

export const clusterId = () =>
  z
    .string()
    .min(1, { error: CLUSTER_ID, abort: true })
    .max(63, { error: CLUSTER_ID, abort: true })
    .refine(isClusterId, CLUSTER_ID);

export const generation = z.object({ number: z.int().positive(), id: z.string().regex(/^[0-9a-f]{16}$/) });
