/** SENTINEL, INFO and ROLE on the port for Sentinel clients. */
import { addressText } from '../../../base/address-book.ts';
import type { Address } from '../../../base/address-book.ts';
import { arrayReply, bulkReply, errorReply, integerReply, NULL_ARRAY } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { matchesGlob } from '../../../base/glob.ts';
import { quorumSize } from '../../../replication/consensus/quorum.ts';
import { HOLD_MS } from '../../../member/settings/limits.ts';
import { TRANSFER_MS_MAX } from '../../../member/storage-node.ts';
import { unknownSubcommand, wrongArity } from '../server-commands/local-command.ts';
import { COMPATIBLE_REDIS_VERSION } from '../version.ts';
import type { Instance, SentinelView } from './view.ts';

/** What one command knows. */
export interface SentinelContext {
  readonly view: SentinelView;
  readonly ownId: string;
  /** Those that are configured. A command that names a master accepts any name. */
  readonly masterNames: readonly string[];
  /** An address as the client can reach it. */
  readonly shown: (address: Address) => Address;
}

type Fields = Readonly<Record<string, string | number>>;

export function fieldsReply(fields: Fields): Reply {
  return { type: 'map', entries: Object.entries(fields).map(([name, value]) => [bulkReply(name), bulkReply(String(value))]) };
}

/** Some clients fail without the fields about pings, which members don't send to each other in this form. */
function commonFields(name: string, { id }: Instance, { host, port }: Address, flags: string): Fields {
  return {
    ...{ name, ip: host, port, runid: id, flags, 'link-pending-commands': 0, 'link-refcount': 1 },
    ...{ 'last-ping-sent': 0, 'last-ok-ping-reply': 0, 'last-ping-reply': 0 },
    // Clients such as rueidis only look whether this field is there.
    ...(flags.includes('s_down') && { 's-down-time': 0 }),
    'down-after-milliseconds': HOLD_MS,
  };
}

/** A single member lists itself, because a client that has come through a Service counts that as another sentinel. */
function otherSentinels({ voters }: SentinelView): readonly Instance[] {
  return voters.length === 1 ? voters : voters.filter(({ isSelf }) => !isSelf);
}

function describeMaster({ view, shown }: SentinelContext, name: string): Reply {
  const flags = view.isMasterDown ? 's_down,o_down,master' : 'master';
  return fieldsReply({
    ...commonFields(name, view.master, shown(view.master.asMaster), flags),
    ...{ 'info-refresh': 0, 'role-reported': 'master', 'role-reported-time': 0, 'config-epoch': view.term },
    ...{ 'num-slaves': view.replicas.length, 'num-other-sentinels': otherSentinels(view).length },
    ...{ quorum: quorumSize(Math.max(1, view.voters.length)), 'failover-timeout': TRANSFER_MS_MAX, 'parallel-syncs': 1 },
  });
}

function describeReplicas({ view, shown }: SentinelContext): Reply {
  const master = shown(view.master.asMaster);
  const describe = (replica: Instance): Reply => {
    const [address, isUp] = [shown(replica.asReplica), replica.isUp && !view.isMasterDown];
    return fieldsReply({
      ...commonFields(addressText(address), replica, address, isUp ? 'slave' : 's_down,slave,disconnected'),
      ...{ 'info-refresh': 0, 'role-reported': 'slave', 'role-reported-time': 0, 'master-link-down-time': 0 },
      ...{ 'master-link-status': isUp ? 'ok' : 'err', 'master-host': master.host, 'master-port': master.port },
      ...{ 'slave-priority': 100, 'slave-repl-offset': 0, 'replica-announced': 1 },
    });
  };
  return arrayReply(view.replicas.map(describe));
}

function describeSentinels({ view, shown }: SentinelContext): Reply {
  const describe = (each: Instance): Reply =>
    fieldsReply({
      ...commonFields(each.id, each, shown(each.asSentinel), each.isUp ? 'sentinel' : 's_down,sentinel,disconnected'),
      ...{ 'last-hello-message': 0, 'voted-leader': '?', 'voted-leader-epoch': 0 },
    });
  return arrayReply(otherSentinels(view).map(describe));
}

function masterAddress({ view, shown }: SentinelContext): Reply {
  const { host, port } = shown(view.master.asMaster);
  return view.isMasterDown ? NULL_ARRAY : arrayReply([bulkReply(host), bulkReply(String(port))]);
}

function checkQuorum({ view: { voters } }: SentinelContext): Reply {
  const usable = voters.filter(({ isUp }) => isUp).length;
  if (usable > 0 && usable >= quorumSize(voters.length))
    return { type: 'simple', text: `OK ${usable} usable Sentinels. Quorum and failover authorization can be reached` };
  return errorReply(`NOQUORUM ${usable} usable Sentinels. A majority of the ${voters.length} members is needed`);
}

const allMasters = (context: SentinelContext): Reply =>
  arrayReply(context.masterNames.map((name) => describeMaster(context, name)));

function settings(pattern: string): Reply {
  const all = Object.entries({ 'resolve-hostnames': 'yes', 'announce-hostnames': 'yes' });
  return fieldsReply(Object.fromEntries(all.filter(([name]) => matchesGlob(pattern, name))));
}

/** With the number of their arguments, and with the names of Valkey. */
const SUBCOMMANDS = new Map<string, readonly [number, (context: SentinelContext, masterName: string) => Reply]>([
  ['get-master-addr-by-name', [1, masterAddress]],
  ['get-primary-addr-by-name', [1, masterAddress]],
  ['master', [1, describeMaster]],
  ['primary', [1, describeMaster]],
  ['masters', [0, allMasters]],
  ['primaries', [0, allMasters]],
  ['replicas', [1, describeReplicas]],
  ['slaves', [1, describeReplicas]],
  ['sentinels', [1, describeSentinels]],
  ['ckquorum', [1, checkQuorum]],
  ['myid', [0, ({ ownId }) => bulkReply(ownId)]],
  // Members forget removed ones by themselves.
  ['reset', [1, () => integerReply(0)]],
]);

const CONFIGURING = new Set(['monitor', 'remove', 'set', 'config', 'flushconfig', 'simulate-failure', 'debug']);

/** All subcommands but FAILOVER. */
export function sentinelCommand(context: SentinelContext, [given, ...rest]: readonly string[]): Reply {
  if (given === undefined) return wrongArity('sentinel');
  const name = given.toLowerCase();
  const [count, run] = SUBCOMMANDS.get(name) ?? [];
  if (run) return rest.length === count ? run(context, rest[0] ?? '') : wrongArity(`sentinel|${name}`);
  if (name === 'config' && rest[0]?.toLowerCase() === 'get' && rest[1] !== undefined) return settings(rest[1]);
  if (name === 'help') return arrayReply([...SUBCOMMANDS.keys(), 'failover'].map((each) => bulkReply(each.toUpperCase())));
  if (!CONFIGURING.has(name)) return unknownSubcommand('sentinel', Buffer.from(given));
  return errorReply(
    `ERR SENTINEL ${name.toUpperCase()} is not supported: the members monitor each other. Set the names of the master in ` +
      'spec.interfaces.sentinel.masterNames, or with --sentinel-master-names',
  );
}

export function sentinelRole({ masterNames }: SentinelContext): Reply {
  return arrayReply([bulkReply('sentinel'), arrayReply(masterNames.map(bulkReply))]);
}

export function sentinelInfo(
  { view, ownId, masterNames, shown }: SentinelContext,
  clients: number,
  wanted: readonly string[],
): Reply {
  const state = `status=${view.isMasterDown ? 'odown' : 'ok'},address=${addressText(shown(view.master.asMaster))}`;
  const counts = `slaves=${view.replicas.length},sentinels=${view.voters.length}`;
  const sections: Readonly<Record<string, Fields>> = {
    Server: { redis_version: COMPATIBLE_REDIS_VERSION, redis_mode: 'sentinel', run_id: ownId },
    Clients: { connected_clients: clients },
    Sentinel: {
      ...{
        sentinel_masters: masterNames.length,
        sentinel_tilt: 0,
        sentinel_running_scripts: 0,
        sentinel_scripts_queue_length: 0,
      },
      ...Object.fromEntries(masterNames.map((name, at) => [`master${at}`, `name=${name},${state},${counts}`])),
    },
  };
  const names = wanted.map((name) => name.toLowerCase());
  const isAll = names.length === 0 || names.some((name) => ['all', 'everything', 'default'].includes(name));
  const texts = Object.entries(sections)
    .filter(([title]) => isAll || names.includes(title.toLowerCase()))
    .map(([title, fields]) => [`# ${title}`, ...Object.entries(fields).map((field) => field.join(':')), ''].join('\r\n'));
  return { type: 'verbatim', text: texts.join('\r\n') };
}
