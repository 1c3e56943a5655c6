/** `etcdctl snapshot save`: streams the store as a database file of etcd, followed by the SHA-256 of that file. */
import { createHash } from 'node:crypto';
import { present } from '../../../base/assert.ts';
import type { Clock } from '../../../base/clock.ts';
import { DEFAULT_USER } from '../../../api/users/users-file.ts';
import * as api from '../messages/messages.ts';
import { boltFile } from '../snapshot/bolt-file.ts';
import { etcdBuckets } from '../snapshot/etcd-buckets.ts';
import { CODES, EtcdError, PERMISSION_DENIED } from '../store/errors.ts';
import { ALL_KEYS } from '../store/key-range.ts';
import { StoreView } from '../store/store.ts';
import type { Access } from './access.ts';
import type { Backend } from './backend.ts';
import { READ_SLICE_MS, SNAPSHOT_MESSAGE_BYTES, SNAPSHOTS_MAX } from './limits.ts';
import { method } from './method.ts';
import type { Call, Method } from './method.ts';
import type { Keyspace } from '../../../storage/keyspace/keyspace.ts';

/** How often a snapshot checks again while other clients use up the memory for responses. */
const BLOCKED_MS = 100;
const TOO_MANY_SNAPSHOTS = new EtcdError(
  CODES.resourceExhausted,
  `quorate: this member is already sending ${SNAPSHOTS_MAX} snapshots; try again later`,
);

const NO_SPACE = new EtcdError(CODES.resourceExhausted, 'quorate: the disk has no room for the data that writes have replaced');

export function snapshotMethods(backend: Backend, access: Access): Method[] {
  const { node } = backend;
  let running = 0;
  return [
    method({
      grpcPath: 'Maintenance/Snapshot',
      jsonPaths: ['maintenance/snapshot'],
      request: api.Empty,
      response: api.SnapshotResponse,
      stream: { requestsMax: 1, isEndless: false, needsRequest: true },
      async handle(_request, call) {
        const { user } = call.client;
        if (user !== DEFAULT_USER && user !== 'root') throw PERMISSION_DENIED;
        access.check(user, 'get', ALL_KEYS);
        if (running >= SNAPSHOTS_MAX) throw TOO_MANY_SNAPSHOTS;
        running += 1;
        const release = node.memory.holders.addReader(() => call.end(NO_SPACE));
        const forks: Keyspace[] = [];
        // A fork has only committed changes (rule S27).
        const freeze = (): StoreView => {
          const fork = present(node.serving, 'a read has open data').replica.state.fork();
          forks.push(fork);
          return new StoreView(fork.spaces.view('etcd'));
        };
        try {
          const store = await backend.read(call, false, freeze);
          await sendFile(store, backend.header(store.revision), call, node.ports.clock);
          call.end(null);
        } finally {
          release();
          for (const fork of forks) fork.end();
          running -= 1;
        }
      },
    }),
  ];
}

async function sendFile(store: StoreView, header: api.Header, call: Call<api.SnapshotResponse>, clock: Clock): Promise<void> {
  const digest = createHash('sha256');
  let [pages, pageBytes, remainingBytes]: [Buffer[], number, number] = [[], 0, 0];
  let sliceEndMs = clock.monotonicMs() + READ_SLICE_MS;
  for (const page of boltFile(etcdBuckets(store), (bytes) => (remainingBytes = bytes))) {
    if (page) {
      pages.push(page);
      pageBytes += page.length;
      remainingBytes -= page.length;
    }
    if (page && (pageBytes >= SNAPSHOT_MESSAGE_BYTES || remainingBytes === 0)) {
      const blob = Buffer.concat(pages);
      [pages, pageBytes] = [[], 0];
      digest.update(blob);
      call.send({ header, remainingBytes, blob });
    }
    if (!call.isBlocked && clock.monotonicMs() < sliceEndMs) continue;
    do await pause(call, clock);
    while (call.isBlocked && !call.isClosed);
    if (call.isClosed) return;
    sliceEndMs = clock.monotonicMs() + READ_SLICE_MS;
  }
  call.send({ header, blob: digest.digest() });
}

/** Always waits for a timer, so that a fast client can't keep the member from its other work. */
function pause(call: Call<api.SnapshotResponse>, clock: Clock): Promise<void> {
  return new Promise((resolve) => {
    const cancel = clock.schedule(call.isBlocked ? BLOCKED_MS : 0, resolve);
    call.onDrained = () => {
      call.onDrained = () => undefined;
      cancel();
      clock.schedule(0, resolve);
    };
  });
}
