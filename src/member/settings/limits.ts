/** The default limits of a storage node, and its timeouts. Bytes and milliseconds. */
import type { NodeLimits } from '../../api/node-settings.ts';
import { cacheBytesOf } from '../../api/sizing.ts';

const MIB = 1024 * 1024;
export const MEMORY_BYTES_DEFAULT = 512 * MIB;

/** @param memoryLimitBytes the pod's memory limit; null if there is none */
export function defaultLimits(memoryLimitBytes: number | null): NodeLimits {
  const memoryBytes = memoryLimitBytes ?? MEMORY_BYTES_DEFAULT;
  return {
    clientsMax: 10_000,
    clientUnreadBytesMax: 64 * MIB,
    unreadBytesMax: Math.max(64 * MIB, Math.floor(memoryBytes / 4)),
    uncommittedBytesMax: Math.min(64 * MIB, Math.floor(memoryBytes / 8)),
    entryBytesMax: MIB,
    requestsMax: 65_536,
    requestBytesMax: Math.min(128 * MIB, Math.floor(memoryBytes / 8)),
    cacheBytesMax: cacheBytesOf(memoryBytes),
    segmentBytes: 16 * MIB,
    snapshotLogBytes: 32 * MIB,
    logMemoryBytesMax: Math.floor(memoryBytes / 16),
    keptLogBytesMax: 64 * 1024 * MIB,
    writeBytesPerSecondMin: Math.max(MIB / 4, Math.floor(memoryBytes / 5000)),
    trailingEntries: 5000,
    trailingBytesMax: Math.min(16 * MIB, Math.floor(memoryBytes / 32)),
    snapshotBytesPerSecond: 256 * MIB,
    scriptMsMax: 30_000,
    scrubBytesPerSecond: MIB,
    chunkScrubBytesPerSecond: 8 * MIB,
    garbageGraceMs: 300_000,
    slowClientGraceMs: 30_000,
  };
}

/** Members repeat their reports on memory and disk space this often, and a report counts for the second time. */
export const [REPORT_MS, REPORT_AGE_MS_MAX] = [1000, 3000];

/** Interval of the periodic work of a member. */
export const TICK_MS = 50;
/** Members that support this feature level answer probes, and number their messages. Neither changes what is stored. */
export const DELIVERY_LEVEL = 6;
/** How long a message waits for the other members to confirm that their clients got it. */
export const CHANNEL_TIMEOUT_MS = 1000;
/** A message counts as lost if it hasn't arrived this long after a member has learned of it. More than HOLD_MS, and than an election takes. */
export const MESSAGE_LATE_MS = 3000;
/**
 * A client is disconnected if it holds memory for a long command or reply, and transfers less than this many bytes in this time. A
 * reply is sent in parts of this size.
 */
export const STALLED_CLIENT_BYTES = 256 * 1024;
export const STALLED_CLIENT_MS = 30_000;
/** While other commands wait for memory, it has to transfer a share of that in a shorter time. */
export const CROWDED_STALLED_CLIENT_MS = 2000;
/** How long writes wait for an earlier one to reach the leader's disk, so that they share an entry. */
export const GATHER_MS_MAX = 5;
/** How long a former leader waits to learn whether its entries were committed before it reports an unknown outcome. */
export const ORPHAN_WAIT_MS = 5000;
/** Timeout of a command that was forwarded to the leader. */
export const FORWARD_TIMEOUT_MS = 15_000;
/**
 * How long a forwarded command waits on the leader for room in the log. Must be less than FORWARD_TIMEOUT_MS, so that the client
 * learns that the command had no effect. Otherwise it could still take effect after the client was told that the outcome is
 * unknown.
 */
export const FORWARDED_WAIT_MS = 10_000;
/**
 * Shorter timeout once a new leader is known, because the former one may have disappeared without closing its connections. Must
 * be less than HOLD_MS, so that the new leader executes the commands that the connection held back meanwhile.
 */
export const FORMER_LEADER_WAIT_MS = 1000;
/** A follower asks the leader again if it gets no read index within this time. */
export const READ_INDEX_RETRY_MS = 250;
/**
 * How long a command is held while there is no leader, before the client gets an error (src/member/calls/client-calls.ts). Jedis
 * closes a connection after 2 s; a slightly shorter time lets the client learn that nothing was done.
 */
export const HOLD_MS = 1800;
/** Timeout of a read while there is a leader that does not confirm it. */
export const READ_TIMEOUT_MS = 5000;
/** How often held commands check whether there is a leader. */
export const HOLD_CHECK_MS = 10;
/** Minimum delay before a rejected command is sent again, unless there is a new leader. */
export const RESEND_MS = 50;
/** Minimum time between two leadership transfers because of a full disk: all disks may be full. */
export const FULL_DISK_TRANSFER_INTERVAL_MS_MIN = 300_000;
/** How long a member without a leader stays ready (rule S21). */
export const LEADERLESS_READY_MS = 10_000;
/**
 * A member is recovered alone only after this long without a leader. If there is a quorum, it elects one within a few seconds.
 */
export const RECOVER_LEADERLESS_MS = 10_000;
/** After a switch to another protocol, the old leader continues this long, so that the others learn that the switch is committed. */
export const SWITCH_LINGER_MS = 250;
/** A member that has not received a switch after this time asks for a snapshot, and repeats this at the same interval. */
export const MISSED_SWITCH_MS = 2000;
/** The longest delay of a timer, 24 days. A blocked command that depends on one returns after this time. */
export const DELAY_MS_MAX = 2 ** 31 - 1;
export const ADMIN_TIMEOUT_MS = 8000;
export const CONFIRM_TIMEOUT_MS = 2000;

/**
 * Limits for the frames from peers that wait for the next turn, and for their size. Frames beyond these limits are dropped, as can happen
 * on any network.
 */
export const FRAMES_WAITING_MAX = 16_384;
export const FRAME_BYTES_WAITING_MAX = 64 * 1024 * 1024;

/**
 * Size of the committed entries that one turn applies, but at least one entry. The rest waits for the next turns, so that the
 * event loop isn't blocked.
 */
export const APPLY_BYTES_PER_TURN = 256 * 1024;

/** Likewise for the time: a short entry can change a large value. */
export const APPLY_MS_PER_TURN = 5;

/** If applying takes this long, an extra turn is worth its cost, so that the disk and the network don't wait. */
export const SLOW_APPLY_MS = 0.2;

/** Whenever the input of clients has taken this long, everything else gets its turn. Node.js would read up to 2 MiB from each in a row. */
export const INPUT_MS_BETWEEN_PAUSES = 5;

/** How long one turn runs the operations that have waited for it. */
export const RUN_MS_PER_TURN = 5;

/** The work, in elements, after which a run or the reads of a turn pause. It takes a few milliseconds. */
export const WORK_PER_TURN = 8 * 1024;

/** The parts of a long entry are proposed in several turns, because each is copied for the disk and for every follower. */
export const PROPOSED_BYTES_PER_TURN = 4 * MIB;

/** A script that takes longer is undone, and runs again with pauses, each after SCRIPT_SLICE_MS. */
export const QUICK_SCRIPT_MS = 100;
export const SCRIPT_SLICE_MS = 10;

/** A member that works this long without a pause tells the others. They then wait for it, but no longer than BUSY_MS_MAX (rule S18). */
export const BUSY_NOTICE_MS = 120;
export const BUSY_MS_MAX = 20_000;
/** A member that is blocked by a working disk sends signs of life. Its followers wait this long after each. */
export const SIGN_OF_LIFE_MS = 5000;
/** A longer block counts as a failure: the others elect a leader, and probes get no answer. */
export const BLOCKED_MS_MAX = 10 * 60_000;

/** About how long it takes to prepare a command, for each argument, and to decode a forwarded one, for each byte. */
export const ARGUMENT_MS = 0.002;
export const FORWARDED_BYTE_MS = ARGUMENT_MS / 12;
/** A long key or member is hashed and copied several times. */
export const ARGUMENT_BYTE_MS = 0.00003;
