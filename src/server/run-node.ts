/** Runs a member as a process, with the real disk, clock and network, its interfaces and its HTTP server. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { getHeapStatistics } from 'node:v8';
import { generationFileName } from '../api/generation-file.ts';
import { sameAddress } from '../base/address-book.ts';
import type { ResolveAddress } from '../base/address-book.ts';
import { generationNumberIn } from '../base/ids.ts';
import type { ClusterId } from '../base/ids.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { Ballast } from '../replication/log/ballast.ts';
import { withBallast } from '../replication/log/ballasted-disk.ts';
import { lockFolder } from '../replication/log/folder-lock.ts';
import { openNodeDisk } from '../replication/log/node-disk.ts';
import { NodeHttpServer } from './http-server.ts';
import type { MemberNetwork } from '../replication/peers/network.ts';
import { openTcpNetwork } from '../replication/peers/tcp-transport.ts';
import { NodeHttpBackend } from './http-backend.ts';
import type { Log } from '../member/status/log.ts';
import { NodeMetrics } from './metrics.ts';
import { openAnyFolder } from '../old-data/open-folder.ts';
import { withinMachine, followingMemory } from '../member/settings/node-config.ts';
import type { NodeConfig } from '../member/settings/node-config.ts';
import type { NodePorts, PeerHandler, ResolvePeer } from '../member/ports.ts';
import { readPeerSecret, readSecret, secretReader } from '../member/settings/secrets.ts';
import { StorageNode } from '../member/storage-node.ts';
import { systemClock } from '../system/clock.ts';
import { ChargedMemory } from '../system/charged-memory.ts';
import { machineMemoryBytes } from '../system/machine-memory.ts';
import { MemoryMeter } from '../system/memory-meter.ts';
import { processHeap } from '../system/garbage.ts';
import { systemRandom } from '../system/random.ts';
import type { MemberTls } from '../system/tls/member-tls.ts';
import type { User } from '../member/users/user.ts';
import { openTls } from './open-tls.ts';
import { StandIn } from './stand-in.ts';
import { UsersWatch } from './users-watch.ts';
import { interfaceProblem } from './configured-interfaces.ts';
import { CATALOG } from '../catalog.ts';
import { RedisInterface } from '../interfaces/redis/interface.ts';
import { S3Interface } from '../interfaces/s3/interface.ts';
import type { Interface } from '../member/interface.ts';
import { EtcdInterface } from '../interfaces/etcd/interface.ts';
import type { ChunkClient } from '../interfaces/s3/chunks/chunk-client.ts';
import { heapBoundBytesOf } from '../api/sizing.ts';
import { FILE_BYTES_MAX } from '../storage/pages/layout.ts';
import { deflateInPool } from '../replication/log/node-deflate.ts';
import { pauseForNewConnections } from '../system/turns.ts';

/** How long a shutdown waits for open client commands. */
export const CLIENT_DRAIN_MS_MAX = 5000;
const SAVE_MS_MAX = 3000;

export interface RunningNode {
  readonly node: StorageNode;
  /** The actual ports; they differ from the configuration if that is 0. */
  readonly clientPort: number;
  readonly httpPort: number;
  /** Transfers leadership, waits for open calls and closes everything. */
  stop(): Promise<void>;
}

export interface RunNodeParts {
  readonly config: NodeConfig;
  readonly log: Log;
  /** Called when the process must exit without another acknowledgement (rules S10, S15). */
  readonly fatal: (reason: string) => void;
  /** Called when a shutdown was requested over HTTP. */
  readonly stopRequested: () => void;
  /** Maps addresses to addresses on this machine; by default they are used unchanged. */
  readonly addresses?: ResolveAddress | undefined;
}

/** On failure, the reason is a message for the user who started the node. @throws DiskError, SecretError or a socket's error */
export async function runNode(parts: RunNodeParts): Promise<Result<RunningNode, string>> {
  const { config, log, fatal, stopRequested, addresses = sameAddress } = parts;
  // Read the secrets at the start, so that a missing one is reported immediately and not at the first handshake.
  for (const file of [config.adminTokenFile, config.clientPasswordFile]) if (file) readSecret(file);
  if (readPeerSecret(config.peerSecretFile).includes('\0'))
    log.warn({ event: 'peer-secret-binary' }, 'peerSecretFile is UTF-16 or binary, so all members need an identical copy of it');
  const problem = interfaceProblem(config);
  if (problem !== null) return refuse(problem);
  const configuredAddressOf = resolverOf(config, sameAddress);
  const secured = openTls(config, log, (member) => configuredAddressOf(member)?.host ?? null);
  if (!secured.ok) return secured;
  const tls = secured.value;
  if (config.usersFile && !config.clientPasswordFile)
    return refuse('usersFile requires clientPasswordFile: without it, every client has all permissions');
  const users = config.usersFile ? new UsersWatch(config.usersFile) : null;
  if (users?.error) return refuse(users.error);
  pauseForNewConnections();
  const plainDisk = openNodeDisk(config.dataFolder);
  const ballast = new Ballast(plainDisk, systemClock, config.limits.segmentBytes);
  const disk = withBallast(plainDisk, ballast);
  await disk.makeFolder('');
  const lock = await lockFolder(config.dataFolder);
  if (!lock.ok) return refuse(lock.reason.message);
  const { memoryLimitBytes } = config;
  let expectWork = (_ms: number): void => undefined;
  const heap = processHeap((ms) => expectWork(ms));
  // Frees the text from which the program was loaded.
  if (memoryLimitBytes) heap.collect('major');
  const charged = memoryLimitBytes ? new ChargedMemory(memoryLimitBytes) : null;
  const meter = charged && new MemoryMeter(charged, heap, systemClock);
  const httpAddress = addresses({ host: config.host, port: config.httpPort });
  const fitted = charged ? followingMemory(config, charged) : withinMachine(config, machineMemoryBytes());
  const { cacheBytesMax, segmentBytes } = fitted.limits;
  const machine = { disk, clock: systemClock, random: systemRandom, deflate: deflateInPool };
  const conversion = { ...machine, catalog: CATALOG, cache: { bytesMax: cacheBytesMax }, segmentBytes };
  const opened = await openAnyFolder(conversion, httpAddress, log);
  if (!opened.ok) {
    meter?.stop();
    await lock.value.release();
    return refuse(`the data folder ${config.dataFolder} cannot be opened: ${opened.reason.file}: ${opened.reason.message}`);
  }
  let standIn: StandIn | null = null;
  let network: MemberNetwork | null = null;
  const ports: NodePorts = {
    ...machine,
    announcedGeneration: (clusterId) => readAnnouncedGeneration(config, clusterId),
    whileBlocked: (blockedMs) => standIn?.whileBlocked(blockedMs),
    openNetwork: async (handler) => (network = await openNetwork(parts, addresses, tls.members, handler)),
  };
  const { totalBytes } = await disk.space();
  if (totalBytes > FILE_BYTES_MAX)
    log.warn(
      { event: 'volume-too-large', totalBytes },
      'keys and values can use only 16 TiB of this volume; add shards for more',
    );
  const node = new StorageNode({
    config: fitted,
    catalog: CATALOG,
    ports,
    dataFolder: opened.value,
    volumeBytes: totalBytes,
    log,
    fatal,
  });
  expectWork = (ms) => node.serving?.watchdog.expect(ms);
  if (charged) node.memory.heapBoundBytes = heapBoundBytesOf(getHeapStatistics().heap_size_limit);
  meter?.reportTo(node.memory, () => node.capacity.memoryShares);
  const metrics = new NodeMetrics();
  const redis = new RedisInterface({ node, log, addresses, tls: tls.clients });
  const findUser = (name: string): User | undefined => redis.findUser(name);
  const shared = { node, log, addresses, tls: tls.clients, memberTls: tls.members, registry: metrics.registry, findUser };
  const s3 = new S3Interface(shared);
  const interfaces: readonly Interface[] = [redis, s3, new EtcdInterface(shared)];
  const adminToken = secretReader(config.adminTokenFile, log, readSecret);
  const chunks = (): ChunkClient | null => s3.chunkClient;
  const backend = new NodeHttpBackend({
    node,
    tls: tls.http,
    metrics,
    interfaces,
    users,
    adminToken,
    chunks,
    siteFiles: () => s3.siteFiles,
    stop: stopRequested,
  });
  const http = new NodeHttpServer(backend);
  const httpPort = await http.listen(httpAddress.host, httpAddress.port);
  standIn = new StandIn({
    clock: systemClock,
    log,
    tls: tls.members,
    descriptor: () => http.descriptor,
    signsOfLife: () => network?.signsOfLife() ?? [],
    prepare: () => ({ status: backend.describe(false), answerClients: redis.prepareEarlyAnswers() }),
  });
  standIn.start();
  await node.zones.load();
  await node.start();
  ballast.start(() => node.serving?.volume.ballastNeeds ?? null);
  tls.watch();
  users?.start(systemClock, log, (loaded) => redis.registry.setUsers(loaded));
  for (const each of interfaces) await each.listen();
  const clientPort = redis.port;
  log.info({ event: 'listening', clientPort, peerPort: config.peerPort, httpPort }, 'listening');
  let stopping: Promise<void> | null = null;
  const stop = async (): Promise<void> => {
    log.info({ event: 'stopping' }, 'stopping');
    await node.prepareStop();
    const saving = node.serving?.saveForRestart(SAVE_MS_MAX);
    if (config.stopDelayMs > 0) await new Promise<void>((resolve) => systemClock.schedule(config.stopDelayMs, resolve));
    await saving;
    await Promise.all(interfaces.map(async (each) => each.close(CLIENT_DRAIN_MS_MAX)));
    users?.stop();
    standIn.stop();
    await ballast.stop();
    await node.stop();
    await http.close();
    tls.close();
    meter?.stop();
    await lock.value.release();
    log.info({ event: 'stopped' }, 'stopped');
  };
  return succeed({ node, clientPort, httpPort, stop: () => (stopping ??= stop()) });
}

function readAnnouncedGeneration({ tlsFolder }: NodeConfig, clusterId: ClusterId): number {
  const file = tlsFolder === undefined ? null : join(tlsFolder, generationFileName(clusterId));
  return generationNumberIn(file !== null && existsSync(file) ? readFileSync(file, 'utf8') : '');
}

async function openNetwork(
  { config, log }: RunNodeParts,
  addresses: ResolveAddress,
  tls: MemberTls | undefined,
  handler: PeerHandler,
): Promise<MemberNetwork> {
  const { network } = await openTcpNetwork(
    {
      ...addresses({ host: config.host, port: config.peerPort }),
      resolve: resolverOf(config, addresses),
      tls,
      secret: secretReader(config.peerSecretFile, log, readPeerSecret),
      clock: systemClock,
      random: systemRandom,
    },
    handler,
  );
  return network;
}

function resolverOf(config: NodeConfig, addresses: ResolveAddress): ResolvePeer {
  return (name) => {
    // The list can change while the member runs.
    const { peers, peerPort } = config;
    if (typeof peers === 'string') return addresses({ host: peers.replaceAll('{name}', name), port: peerPort });
    const peer = peers.findLast((each) => each.name === name);
    return peer ? { host: peer.host, port: peer.port } : null;
  };
}
