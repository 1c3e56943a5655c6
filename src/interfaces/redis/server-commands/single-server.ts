/** Commands that manage one Redis server or need a type that we lack, and what to do instead. They aren't in COMMAND, so that tools don't offer them. */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';

const SCALE = 'change spec.replicas of the StorageCluster, or use `quorate serve --join` and `quorate remove-member`';

/** The names, with `|` before a subcommand, and the advice. */
export const SINGLE_SERVER_COMMANDS: readonly (readonly [names: string, advice: string])[] = [
  ['replicaof slaveof', `members replicate each other by themselves; to copy the data of another server, use \`quorate import\``],
  ['failover cluster|failover', 'to move the leader, use `kubectl quorate promote`, or SENTINEL FAILOVER on the Sentinel port'],
  ['sentinel', 'connect to the Sentinel port, which spec.interfaces.sentinel or `quorate serve --sentinel-port 26379` opens'],
  [
    'shutdown',
    'use `kubectl quorate restart`, set spec.hibernate, or send SIGTERM to `quorate serve`; all acknowledged writes are on disk',
  ],
  ['debug pfdebug pfselftest latency|graph', 'use INFO, SLOWLOG, LATENCY HISTOGRAM, the metrics or `kubectl quorate status`'],
  ['script|debug', 'try the script with EVAL_RO, or on a local `quorate serve`; SCRIPT KILL undoes a running one'],
  ['module|load module|loadex module|unload', 'modules cannot be loaded; write a function, and load it with FUNCTION LOAD'],
  ['client|import-source', 'to copy the data of another server, use `quorate import`'],
  ['cluster|meet cluster|forget cluster|replicate cluster|reset', SCALE],
  [
    'cluster|addslots cluster|addslotsrange cluster|delslots cluster|delslotsrange cluster|flushslots cluster|setslot ' +
      'cluster|migrateslots cluster|cancelslotmigrations cluster|syncslots cluster|bumpepoch cluster|set-config-epoch cluster|saveconfig',
    'the operator assigns and moves slots; change spec.shards of the StorageCluster',
  ],
  [
    'cluster|getslotmigrations cluster|count-failure-reports cluster|slot-stats',
    '`kubectl quorate status` shows the members, the load of the shards, and the slots that move',
  ],
  ['cluster|flushslot', 'find the keys with CLUSTER GETKEYSINSLOT, and delete them with UNLINK'],
  ['xcfgset xidmprecord', 'streams have no idempotent producers; use an explicit ID, which a stream accepts only once'],
  [
    'arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan arseek arset',
    'there are no arrays; use a list, or a hash with the indexes as fields',
  ],
  ['vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim', 'there are no vector sets'],
];

const adviceByName = new Map(SINGLE_SERVER_COMMANDS.flatMap(([names, advice]) => names.split(' ').map((name) => [name, advice])));

const NAME_BYTES_MAX = 32;

/** The error for a command that starts with these words; null if it isn't one of them. */
export function singleServerError(words: readonly (Buffer | string)[]): Reply | null {
  const [command = '', subcommand] = words
    .slice(0, 2)
    .map((word) => Buffer.from(word.slice(0, NAME_BYTES_MAX)).toString('latin1').toLowerCase());
  const name = adviceByName.has(command) ? command : `${command}|${subcommand}`;
  const advice = adviceByName.get(name);
  return advice === undefined
    ? null
    : errorReply(`ERR ${name.replace('|', ' ').toUpperCase()} is not supported by Quorate: ${advice}`);
}
