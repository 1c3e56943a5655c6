/** The limits for servers and tools that copy the data with PSYNC or SYNC. */
const MIB = 1024 * 1024;

/** On one member. */
export const REPLICAS_MAX = 8;

/** A replica that reads nothing for this long, or no longer acknowledges, is disconnected. */
export const REPLICA_SILENCE_MS_MAX = 60_000;

/** What a replica sends between two acknowledgements. */
export const REPLICA_INPUT_BYTES_MAX = 64 * 1024;

/** After the last replica has left, the member keeps translating for this long, so that it can return without a full copy. */
export const RESUME_MS_MAX = 30_000;

/** The commands that are kept for that, although all replicas have them. */
export const RESUME_BYTES_MAX = 4 * MIB;

/** The commands that wait on the disk for all replicas, as a multiple of the limit for data. */
export const SPOOLED_PER_DATA_BYTE = 4;

/** The commands of one entry, and those that wait in memory if the disk has no room for them. */
export function backlogBytesMax(dataBytesMax: number): number {
  return Math.max(16 * MIB, Math.floor(dataBytesMax / 4));
}

/** After this many changes or bytes of entries, the translation continues on a new fork, so that the two copies share their pages again. */
export const CHANGES_PER_FORK_MAX = 2048;
export const ENTRY_BYTES_PER_FORK_MAX = 8 * MIB;

export const PING_MS = 1000;
