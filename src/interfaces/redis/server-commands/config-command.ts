/** CONFIG: reports the configuration under Redis' names. Most of it can only be changed in the StorageCluster or the configuration file. */
import { NODE_BYTES_MAX, NODE_ENTRIES_MAX } from '../../../storage/keyspace/values/stream-nodes.ts';
import { DATABASES_MIN } from '../../../base/databases.ts';
import { matchesGlob } from '../../../base/glob.ts';
import { VALUE_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { NotifiedEvents } from '../../../storage/keyspace/listeners/notifications.ts';
import { OK, bulkReply, errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Outcome, Write } from '../../../member/calls/command-service.ts';
import { ADMIN_FLAGS, container, parseInteger, wrongArity } from './local-command.ts';
import type { Handler, Handlers, Prepare, SessionEnvironment } from './local-command.ts';
import { isMemorySetting, memoryChange, storableChange } from './memory-settings.ts';
import { outcomeReply } from '../../../member/calls/outcome-reply.ts';
import { COMMAND_LOGS, SLOW_LOG_LENGTH_MAX } from './slow-log.ts';

const NO_CONFIG_FILE = errorReply('ERR The server is running without a config file');
/** They tune how Redis lays out values in memory, and how it finds keys to evict. Quorate chooses that itself, so it accepts them without effect. */
const LAYOUT_SETTING =
  /^((hash|list|set|zset)-max-(listpack|ziplist|intset)-(entries|value|size)|list-compress-depth|hll-sparse-max-bytes|stream-node-max-(bytes|entries)|maxmemory-(samples|eviction-tenacity)|lazyfree-lazy-[a-z-]+)$/;
const PATTERNS_MAX = 64;
const PATTERN_BYTES_MAX = 1024;

function settings({ service, limits, registry }: SessionEnvironment): readonly (readonly [name: string, value: string])[] {
  const facts = service.facts();
  return [
    // Acknowledged writes are in the synced logs of a majority (rule S10); this is the closest Redis setting.
    ['appendfsync', 'always'],
    ['appendonly', 'yes'],
    ['availability-zone', service.zone() ?? ''],
    ['client-output-buffer-limit', `normal ${limits.clientUnreadBytesMax} 0 0`],
    ['cluster-enabled', service.cluster ? 'yes' : 'no'],
    ['daemonize', 'no'],
    ['databases', String(facts?.databaseCount ?? DATABASES_MIN)],
    ['lfu-decay-time', '1'],
    ['lfu-log-factor', '10'],
    ['maxclients', String(limits.clientsMax)],
    ['maxmemory', String(facts?.dataBytesMax ?? 0)],
    ['maxmemory-policy', facts?.evictionPolicy ?? 'noeviction'],
    ['maxmemory-samples', '5'],
    ['notify-keyspace-events', facts?.notifiedEvents ?? ''],
    ['port', String(facts?.tcpPort ?? 0)],
    ['proto-max-bulk-len', String(VALUE_BYTES_MAX)],
    ['save', ''],
    // How many entries `XTRIM … ~` removes together.
    ['stream-node-max-bytes', String(NODE_BYTES_MAX)],
    ['stream-node-max-entries', String(NODE_ENTRIES_MAX)],
    ['tcp-keepalive', '300'],
    ...COMMAND_LOGS.flatMap(({ of, settings: [threshold, length] }) => [
      [threshold, String(registry[of].threshold)] as const,
      [length, String(registry[of].lengthMax)] as const,
    ]),
    ['timeout', '0'],
  ];
}

const get: Handler = ({ environment }, words): Reply => {
  if (words.length - 2 > PATTERNS_MAX) return errorReply(`ERR more than ${PATTERNS_MAX} patterns`);
  const patterns = words.slice(2).map((word) => word.toString('latin1', 0, PATTERN_BYTES_MAX).toLowerCase());
  const chosen = settings(environment).filter(([name]) => patterns.some((pattern) => matchesGlob(pattern, name)));
  return { type: 'map', entries: chosen.map(([name, value]) => [bulkReply(name), bulkReply(value)] as const) };
};

function notSet(name: string, reason: string): Reply {
  return errorReply(`ERR CONFIG SET failed (possibly related to argument '${name}') - ${reason}`);
}

/** Setting a parameter to its current value succeeds, because tools do this. The settings of the slow log apply only to this member. */
const set: Handler = ({ environment }, words): Reply => {
  const current = new Map(settings(environment));
  const given = words.slice(2).map((word) => word.toString('latin1', 0, PATTERN_BYTES_MAX));
  if (given.length % 2 !== 0) return wrongArity('config|set');
  const seen = new Set<string>();
  for (let at = 0; at < given.length; at += 2) {
    const name = given[at]?.toLowerCase() ?? '';
    if (seen.has(name)) return notSet(name, 'duplicate parameter');
    seen.add(name);
    if (!current.has(name) && !LAYOUT_SETTING.test(name))
      return errorReply(`ERR Unknown option or number of arguments for CONFIG SET - '${given[at]}'`);
  }
  const logChanges: (() => void)[] = [];
  for (let at = 0; at < given.length; at += 2) {
    const name = given[at]?.toLowerCase() ?? '';
    const logSetting = COMMAND_LOGS.find((log) => log.settings.some((each) => each === name));
    if (name === NOTIFIED_EVENTS) {
      if (!NotifiedEvents.parse(given[at + 1] ?? ''))
        return notSet(name, "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
    } else if (logSetting) {
      const [log, isLength] = [environment.registry[logSetting.of], name === logSetting.settings[1]];
      const value = parseInteger(words[at + 3] ?? Buffer.alloc(0));
      const [min, max] = isLength ? [0, SLOW_LOG_LENGTH_MAX] : [-1, 2n ** 63n - 1n];
      if (value === null) return notSet(name, "argument couldn't be parsed into an integer");
      if (value < min || value > max) return notSet(name, `argument must be between ${min} and ${max} inclusive`);
      logChanges.push(isLength ? () => log.resize(value) : () => (log.threshold = value));
    } else if (isMemorySetting(name)) {
      const change = memoryChange(name, given[at + 1] ?? '', environment.service);
      if (!change.ok) return notSet(name, change.reason);
    } else if (!LAYOUT_SETTING.test(name) && current.get(name) !== given[at + 1])
      return notSet(name, "can't set immutable config");
  }
  for (const change of logChanges) change();
  return OK;
};

/** Applications such as Spring Session set it when they start. */
const NOTIFIED_EVENTS = 'notify-keyspace-events';

/** The operations for the settings that are part of the replicated state. `set` has checked them. */
function replicatedChanges({ service }: SessionEnvironment, given: readonly string[]): Write[] {
  const writes: Write[] = [];
  const memory = {};
  for (let at = 2; at + 1 < given.length; at += 2) {
    const [name, value] = [given[at]?.toLowerCase() ?? '', given[at + 1] ?? ''];
    const change = isMemorySetting(name) ? memoryChange(name, value, service) : null;
    if (change?.ok) Object.assign(memory, change.value);
    if (name === NOTIFIED_EVENTS) writes.push({ type: 'notify-events', flags: value });
  }
  return Object.keys(memory).length > 0
    ? [...writes, { type: 'eviction', text: JSON.stringify(storableChange(memory, service)) }]
    : writes;
}

/** Replies with OK once this member has applied the change, so that the next CONFIG GET shows it. */
const changeConfig: NonNullable<Handlers['ask']> = ({ environment }, words) => {
  const given = words.map((word) => word.toString('latin1', 0, PATTERN_BYTES_MAX));
  const writes = replicatedChanges(environment, given);
  if (writes.length === 0) return null;
  return (own, done) => {
    const writeNext = (outcome: Outcome): void => {
      const write = writes.shift();
      if (outcome.type !== 'replied') done(outcomeReply(outcome));
      else if (outcome.reply.type === 'error') done(outcome.reply);
      else if (write) environment.service.write(write, writeNext);
      // A follower gets the leader's reply before it applies a change itself. An empty read waits until it has.
      else environment.service.lastTouches([], () => done(outcome.reply));
    };
    writeNext({ type: 'replied', reply: own });
  };
};

const prepareSet: Prepare = (capabilities, words) => {
  const needsLevel = words.some((word) => isMemorySetting(word.toString('latin1', 0, PATTERN_BYTES_MAX).toLowerCase()));
  return needsLevel && !capabilities ? null : { run: set, ask: changeConfig };
};

const resetStatistics: Handler = ({ environment }) => {
  environment.registry.resetStatistics();
  return OK;
};

// prettier-ignore
export const configCommand = container('server', {
  name: 'config', since: '2.0.0', summary: 'Subcommands for settings',
  arity: -2, helpSince: '5.0.0', waits: true,
}, [
  { name: 'get', syntax: '(parameter)...', since: '2.0.0', summary: 'Reads the settings that match a pattern',
    arity: -3, flags: ADMIN_FLAGS, run: get },
  { name: 'resetstat', since: '2.0.0', summary: 'Sets the statistics of the member to zero',
    arity: 2, flags: ADMIN_FLAGS, run: resetStatistics },
  { name: 'rewrite', since: '2.8.0', summary: 'Asks to save the settings',
    arity: 2, flags: ADMIN_FLAGS, run: () => NO_CONFIG_FILE },
  { name: 'set', syntax: '(parameter value)...', since: '2.0.0',
    summary: 'Changes maxmemory, maxmemory-policy and notify-keyspace-events for all members, and slowlog-* for this one',
    arity: -4, flags: ADMIN_FLAGS, prepare: prepareSet },
]);
