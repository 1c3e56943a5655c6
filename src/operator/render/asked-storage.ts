/**
 * A StatefulSet records what `spec.storage` asked for, so that only an edit replaces volumes (S9). Its claim template can't tell that:
 * autoscaling may have enlarged it, and an admission policy may have given it a class.
 */
import { z } from 'zod';
import { compareQuantities } from '../../api/quantity.ts';
import type { StorageClusterSpec } from '../../api/storage-cluster.ts';
import { jsonOrText } from '../../base/json.ts';

export const ASKED_STORAGE_ANNOTATION = 'quorate.io/asked-storage';

const askedStorage = z.object({
  /** The largest so far. Null while autoscaling may choose it. */
  size: z.string().nullable(),
  storageClassName: z.string().nullable(),
});

export type AskedStorage = Readonly<z.output<typeof askedStorage>>;

interface Stored {
  /** The annotation. StatefulSets of release 0.4.0 and before have none. */
  readonly asked?: string | undefined;
  readonly storageClassName?: string | undefined;
}

/** @param stored null for a new StatefulSet */
export function askedStorageOf({ storage, autoscale }: StorageClusterSpec, stored: Stored | null): AskedStorage {
  const recorded = askedStorage.safeParse(jsonOrText(stored?.asked ?? '')).data;
  const before = recorded?.size ?? storage.size;
  const largest = (compareQuantities(before, storage.size) ?? 0) < 0 ? storage.size : before;
  const firstClass = storage.storageClassName === undefined ? null : ((stored ?? storage).storageClassName ?? null);
  return {
    size: autoscale?.storageSizeMax === undefined ? largest : null,
    storageClassName: recorded === undefined ? firstClass : recorded.storageClassName,
  };
}
