/** CLUSTER, READONLY and READWRITE: what clients of Redis Cluster need. The leader of each shard is a master, and its followers are replicas. */
import { createHash } from 'node:crypto';
import { slotOf } from '../../../storage/keyspace/keys/key.ts';
import { arrayReply, bulkReply, errorReply, integerReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { countSlots, slotsText, SLOTS } from '../../../base/slots.ts';
import type { Topology, TopologyMember, TopologyShard } from '../../../member/shards/topology.ts';
import { container, ALWAYS, localCommand } from './local-command.ts';
import type { Handler, Handlers, LocalCommand } from './local-command.ts';
import { NOT_OPEN } from '../../../member/calls/outcome-reply.ts';
import { clusterScan, countKeysInSlot, keysInSlot } from './cluster-keys.ts';
import { addressOf, seenFrom } from '../../../base/address-book.ts';
import type { ClientState } from '../sessions/client-state.ts';

/** Clients that detect the mode by themselves must stay plain clients on the plain port. */
const NO_CLUSTER = errorReply('ERR This instance has cluster support disabled');

/** 40 hex digits, as in Redis. It stays the same if the member is replaced, like its address. */
function idOf(name: string): string {
  return createHash('sha1').update(name).digest('hex');
}

function mapOf(fields: Readonly<Record<string, Reply>>): Reply {
  return { type: 'map', entries: Object.entries(fields).map(([name, value]) => [bulkReply(name), value]) };
}

function zoneField(zone: string | null): Readonly<Record<string, Reply>> {
  return zone === null ? {} : { 'availability-zone': bulkReply(zone) };
}

function slots({ shards }: Topology): Reply {
  const memberOf = ({ host, port, name, zone }: TopologyMember): Reply =>
    arrayReply([bulkReply(host), integerReply(port), bulkReply(idOf(name)), mapOf(zoneField(zone))]);
  const ranges = shards.flatMap(({ slots: own, members }) => own.map((range) => ({ ...range, members })));
  return arrayReply(
    ranges
      .sort((left, right) => left.first - right.first)
      .map(({ first, last, members }) => arrayReply([integerReply(first), integerReply(last), ...members.map(memberOf)])),
  );
}

function shardsReply({ shards }: Topology): Reply {
  const shardOf = ({ slots: own, members, hasLeader }: TopologyShard): Reply => {
    const nodes = members.map(({ name, host, port, zone }, at) =>
      mapOf({
        id: bulkReply(idOf(name)),
        port: integerReply(port),
        ip: bulkReply(host),
        endpoint: bulkReply(host),
        hostname: bulkReply(host),
        role: bulkReply(at === 0 ? 'master' : 'replica'),
        'replication-offset': integerReply(0),
        health: bulkReply(hasLeader ? 'online' : 'fail'),
        ...zoneField(zone),
      }),
    );
    return mapOf({
      slots: arrayReply(own.flatMap(({ first, last }) => [first, last]).map(integerReply)),
      nodes: arrayReply(nodes),
    });
  };
  return arrayReply(shards.map(shardOf));
}

/** The lines of CLUSTER NODES for one shard, that of its leader first. */
function nodeLines(self: string, { slots: own, members, hasLeader, epoch }: TopologyShard): readonly string[] {
  return members.map(({ name, host, port }, at) => {
    const flags = [
      ...(name === self ? ['myself'] : []),
      at === 0 ? 'master' : 'slave',
      ...(hasLeader || at > 0 ? [] : ['fail?']),
    ];
    const master = at === 0 ? '-' : idOf(members[0]?.name ?? '');
    const fields = [idOf(name), `${host}:${port}@0`, flags.join(','), master, 0, 0, epoch, 'connected'];
    return [...fields, ...(at === 0 ? own.map((range) => slotsText([range])) : [])].join(' ');
  });
}

function nodes({ self, shards }: Topology): Reply {
  return { type: 'verbatim', text: shards.flatMap((shard) => nodeLines(self, shard).map((line) => `${line}\n`)).join('') };
}

function replicas({ self, shards }: Topology, words: readonly Buffer[]): Reply {
  const id = words[2]?.toString('utf8', 0, 128) ?? '';
  const shard = shards.find(({ members }) => members.some(({ name }) => idOf(name) === id));
  if (!shard) return errorReply(`ERR Unknown node ${id}`);
  if (idOf(shard.members[0]?.name ?? '') !== id) return errorReply('ERR The specified node is not a master');
  return arrayReply(nodeLines(self, shard).slice(1).map(bulkReply));
}

function shardId({ self, shards }: Topology): Reply {
  return bulkReply(idOf(`shard ${shards.find(({ members }) => members.some(({ name }) => name === self))?.number}`));
}

function info({ self, shards }: Topology): Reply {
  const assigned = countSlots(shards.flatMap((shard) => shard.slots));
  const served = countSlots(shards.flatMap((shard) => (shard.hasLeader ? shard.slots : [])));
  const fields = {
    state: served === SLOTS ? 'ok' : 'fail',
    slots_assigned: assigned,
    slots_ok: served,
    slots_pfail: assigned - served,
    slots_fail: 0,
    known_nodes: shards.flatMap(({ members }) => members).length,
    size: shards.filter((shard) => shard.slots.length > 0).length,
    current_epoch: Math.max(0, ...shards.map(({ epoch }) => epoch)),
    my_epoch: shards.find(({ members }) => members.some(({ name }) => name === self))?.epoch ?? 0,
  };
  const lines = Object.entries(fields).map(([name, value]) => `cluster_${name}:${value}\r\n`);
  return { type: 'verbatim', text: lines.join('') };
}

const views: ReadonlyMap<string, (topology: Topology, words: readonly Buffer[]) => Reply> = new Map(
  Object.entries({
    info,
    myid: ({ self }: Topology) => bulkReply(idOf(self)),
    myshardid: shardId,
    nodes,
    replicas,
    shards: shardsReply,
    slaves: replicas,
    slots,
  }),
);

const keyReads = new Map([
  ['countkeysinslot', countKeysInSlot],
  ['getkeysinslot', keysInSlot],
]);

const FLAGS = ['stale'];

// prettier-ignore
const subcommands = container('cluster', {
  name: 'cluster', since: '3.0.0', summary: 'Subcommands that describe the shards to cluster clients',
  arity: -2, helpSince: '5.0.0',
}, [
  { name: 'countkeysinslot', syntax: 'slot:int', since: '3.0.0', summary: 'Counts the keys of a slot',
    arity: 3, flags: FLAGS, run: () => IN_TRANSACTION },
  { name: 'getkeysinslot', syntax: 'slot:int count:int', since: '3.0.0', summary: 'Lists keys of a slot',
    arity: 4, flags: FLAGS, run: () => IN_TRANSACTION },
  { name: 'links', since: '7.0.0', summary: 'Lists the connections of the cluster bus, which members do not use',
    arity: 2, flags: FLAGS, run: () => arrayReply([]) },
  { name: 'myshardid', since: '7.2.0', summary: 'Tells the ID of the shard of this member',
    arity: 2, flags: FLAGS, run: () => IN_TRANSACTION },
  { name: 'replicas', syntax: 'node-id', since: '5.0.0', summary: 'Lists the followers of a leader',
    arity: 3, flags: ['admin', ...FLAGS], run: () => IN_TRANSACTION },
  { name: 'slaves', syntax: 'node-id', since: '3.0.0', summary: 'The earlier name of REPLICAS',
    arity: 3, flags: ['admin', ...FLAGS], run: () => IN_TRANSACTION },
  { name: 'info', since: '3.0.0', summary: 'Summarizes the state of the cluster',
    arity: 2, flags: FLAGS, run: () => IN_TRANSACTION },
  { name: 'keyslot', syntax: 'key', since: '3.0.0', summary: 'Computes the slot of a key',
    arity: 3, flags: FLAGS, run: (_context, words) => integerReply(slotOf(words[2] ?? Buffer.alloc(0))) },
  { name: 'myid', since: '3.0.0', summary: 'Tells the node ID of this member',
    arity: 2, flags: FLAGS, run: () => IN_TRANSACTION },
  { name: 'nodes', since: '3.0.0', summary: 'Lists the members and their slots as text',
    arity: 2, flags: FLAGS, run: () => IN_TRANSACTION },
  { name: 'shards', since: '7.0.0', summary: 'Lists the shards with their slots and members',
    arity: 2, flags: FLAGS, run: () => IN_TRANSACTION },
  { name: 'slots', since: '3.0.0', summary: 'Lists the ranges of slots with their members',
    arity: 2, flags: FLAGS, run: () => IN_TRANSACTION },
]);

const IN_TRANSACTION = errorReply('ERR this command asks other shards, which is not allowed in transactions');

function seenBy({ localAddress }: ClientState, { self, shards }: Topology): Topology {
  const localHost = addressOf(localAddress)?.host ?? 'localhost';
  return {
    self,
    shards: shards.map((shard) => ({ ...shard, members: shard.members.map((member) => seenFrom(localHost, member)) })),
  };
}

const askShards: NonNullable<Handlers['ask']> = (context, words) => {
  const { cluster } = context.environment.service;
  const name = words[1]?.toString('latin1', 0, 16).toLowerCase() ?? '';
  const [view, readKeys] = [views.get(name), keyReads.get(name)];
  if (!cluster || (!view && !readKeys)) return null;
  return (own, done) => {
    if (own !== IN_TRANSACTION) done(own);
    else if (view) cluster.describe((topology) => done(topology ? view(seenBy(context.client, topology), words) : NOT_OPEN));
    else void readKeys?.(context, words).then(done);
  };
};

function allowFollowerReads(isAllowed: boolean): Handler {
  return ({ environment: { service } }) => {
    if (!service.cluster) return NO_CLUSTER;
    service.cluster.readsFromFollowers = isAllowed;
    return OK;
  };
}

export const clusterCommand: LocalCommand = {
  ...subcommands,
  prepare: (capabilities, words) => {
    const handlers = subcommands.prepare(capabilities, words);
    if (!handlers) return null;
    const run: Handler = (context) => {
      // It runs in any case, so that the statistics count the subcommand.
      const reply = handlers.run(context, words);
      return context.environment.service.cluster ? reply : NO_CLUSTER;
    };
    return { run, ask: askShards };
  },
};

/** Slots move whole, so no client is ever sent here with ASK. */
const asking: Handler = ({ environment }) => (environment.service.cluster ? OK : NO_CLUSTER);

const scanOnClusterPort: Handler = ({ environment }) => (environment.service.cluster ? IN_TRANSACTION : NO_CLUSTER);

const askScan: NonNullable<Handlers['ask']> = (context, words) =>
  context.environment.service.cluster && ((_own, done) => void clusterScan(context, words).then(done));

// prettier-ignore
export const clusterClientCommands = [
  { name: 'readonly', since: '3.0.0', summary: 'Lets a cluster client read from followers',
    arity: 1, flags: ALWAYS, categories: ['connection'], run: allowFollowerReads(true) },
  { name: 'clusterscan', syntax: 'cursor [MATCH:pattern:pattern] [COUNT:count:int] [TYPE:type] [SLOT:slot:int]', since: '9.1.0',
    summary: 'Lists the keys of all shards a page at a time',
    arity: -2, flags: ['readonly'], categories: ['keyspace'], run: scanOnClusterPort, ask: askScan },
  { name: 'readwrite', since: '3.0.0', summary: 'Undoes READONLY',
    arity: 1, flags: ALWAYS, categories: ['connection'], run: allowFollowerReads(false) },
  { name: 'asking', since: '3.0.0', summary: 'Precedes a command that follows an ASK redirection',
    arity: 1, flags: ['fast'], categories: ['connection'], run: asking },
].map((row) => localCommand('cluster', row));
