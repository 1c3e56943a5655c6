/**
 * The commands of a transcript.
 *
 *     members 1 2 3 [learner 4] [option=5]   starts a group; the options are those of CoreOptions
 *     member 4                               starts a member without a configuration, which must be added
 *     tick 1 [n] | tick all [n]              advances time
 *     campaign 1                             advances time until the member asks for votes
 *     elect 1                                elects the member; only its disk writes and election messages complete
 *     persist 1 [n]                          completes all pending disk writes, or the first n
 *     deliver [from [to [type]]] [first | newest-first]
 *                                            delivers the messages in flight, in order; `*` is any member
 *     drop, repeat                           loses or duplicates the selected messages
 *     cut 1 2 | isolate 1 | heal             blocks messages from 1 to 2 | from and to 1 | unblocks all
 *     crash 1 [keeping n] | restart 1        loses pending writes, except the first n
 *     damage 1 from 3                        removes the entries from index 3 on from the disk of a stopped member
 *     forget 1 3                             reports to 1 that the process of 3 is gone
 *     propose 1 text | read 1 label [locally]
 *                                            sends a request of a client; `locally`: the answer may be stale
 *     change 1 add-learner 4 | change 1 promote 4 | change 1 remove 2 [expecting index]
 *     transfer 1 2 | transfer 1 anyone       transfers leadership
 *     compact 1 [through]                    takes a snapshot, and drops log entries up to `through`
 *     unreachable 1 2                        reports to 1 that 2 is unreachable
 *     stabilize [members]                    completes disk writes and delivers messages until nothing is left to do
 *     log [members] | status [members] | in-flight
 *     quietly …                              runs a command without recording its events
 */
import type { ConfigurationChange, CoreStatus, Protocol } from '../../src/replication/consensus/core.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { PROTOCOLS } from '../../src/replication/consensus/protocols.ts';
import { present } from '../../src/base/assert.ts';
import type { AnyMessage } from '../support/promises.ts';
import { configurationOf, idOf, OPTIONS } from '../support/raft-member.ts';
import { Group } from './group.ts';
import type { GroupOptions, InFlight } from './group.ts';
import type { Parcel } from './happenings.ts';
import type { Step } from './language.ts';
import { describeConfiguration, describeEntries, describeParcel, ordinalOf } from './words.ts';

/** A group that is still sending messages after this many rounds never settles. */
const STABILIZE_ROUNDS_MAX = 100;

type Verb = (group: Group, words: readonly string[]) => void;

const VERBS: Readonly<Record<string, Verb>> = {
  member: (group, [who]) => group.add(number(who)),
  tick: (group, [who = 'all', count = '1']) => {
    for (let tick = 0; tick < number(count); tick += 1)
      for (const ordinal of chosen(group, [who])) group.step(ordinal, { type: 'tick' });
  },
  campaign: (group, [who]) => campaign(group, number(who)),
  elect: (group, [who]) => elect(group, number(who)),
  persist: (group, [who, count]) => group.persist(number(who), count === undefined ? undefined : number(count)),
  deliver: (group, words) => group.deliver(choose(group, words)),
  drop: (group, words) => group.drop(choose(group, words)),
  repeat: (group, words) => group.repeat(choose(group, words)),
  cut: (group, [from, to]) => group.cut(number(from), number(to)),
  isolate: (group, [who]) => isolate(group, number(who)),
  heal: (group) => group.heal(),
  crash: (group, [who, keeping, count]) => group.crash(number(who), keeping === 'keeping' ? number(count) : 0),
  restart: (group, [who]) => group.restart(number(who)),
  damage: (group, [who, , index]) => group.damage(number(who), number(index)),
  forget: (group, [who, whom]) => group.step(number(who), { type: 'leader-exited', id: idOf(number(whom)) }),
  compact: (group, [who, through]) => group.compact(number(who), through === undefined ? null : number(through)),
  unreachable: (group, [who, peer]) => group.step(number(who), { type: 'peer-unreachable', id: idOf(number(peer)) }),
  stabilize: (group, words) => stabilize(group, chosen(group, words)),
  propose: (group, [who, ...text]) => {
    const payload = Buffer.from(text.join(' '));
    group.ask(number(who), `write ${text.join(' ')}`, (request) => ({ type: 'propose', request, payload }));
  },
  read: (group, [who, label = '', locally]) => {
    const mayBeStale = locally === 'locally';
    group.ask(number(who), `read ${label}`, (request) => ({ type: 'read', request, mayBeStale }));
  },
  transfer: (group, [who, whom = '']) => {
    const to = whom === 'anyone' ? null : idOf(number(whom));
    group.ask(number(who), `hand over to ${whom}`, (request) => ({ type: 'transfer-leadership', request, to }));
  },
  change: (group, [who, type = '', whom, expecting, index]) => {
    const known = group.core(number(who)).status().configuration.index;
    const expectedIndex = expecting === 'expecting' ? number(index) : known;
    const change = parseChange(type, number(whom));
    const label = `${type} ${whom ?? ''}`;
    group.ask(number(who), label, (request) => ({ type: 'change-configuration', request, change, expectedIndex }));
  },
};

/** Commands that only print state. */
const QUESTIONS: Readonly<Record<string, (group: Group, words: readonly string[]) => string[]>> = {
  log: (group, words) => chosen(group, words).map((ordinal) => `${ordinal}: ${describeLog(group, ordinal)}`),
  status: (group, words) => chosen(group, words).map((ordinal) => describeStatus(group, ordinal)),
  'in-flight': (group) => group.inFlight.map(({ from, to, parcel }) => `${from} → ${to}: ${describeParcel(parcel)}`),
};

export class Stage {
  readonly #protocol: ProtocolName;
  #group: Group | null = null;

  constructor(protocol: ProtocolName) {
    this.#protocol = protocol;
  }

  get group(): Group {
    return present(this.#group, 'a transcript begins with `members`');
  }

  /** Runs a command and returns its output. @throws if an argument is invalid or a protocol property is violated */
  act({ verb, words }: Pick<Step, 'verb' | 'words'>): readonly string[] {
    if (verb === 'members') {
      this.#group = foundGroup(this.#protocol, words);
      return [];
    }
    const question = QUESTIONS[verb];
    if (question) return question(this.group, words);
    const act = VERBS[verb];
    if (!act) throw new Error(`unknown command: ${verb}`);
    act(this.group, words);
    return [];
  }
}

/** Returns the given members, or all running ones. */
function chosen(group: Group, words: readonly string[]): readonly number[] {
  const isEverybody = words.length === 0 || words[0] === 'all';
  return isEverybody ? group.ordinals.filter((ordinal) => group.isUp(ordinal)) : words.map(number);
}

function number(word: string | undefined): number {
  if (word === undefined || !/^\d+$/.test(word)) throw new Error(`expected a number (got ${word ?? 'nothing'})`);
  return Number(word);
}

function foundGroup(protocol: ProtocolName, words: readonly string[]): Group {
  const options = Object.fromEntries(words.filter((word) => word.includes('=')).map(parseOption)) as GroupOptions;
  const members = words.filter((word) => !word.includes('='));
  const at = members.indexOf('learner');
  const voters = (at < 0 ? members : members.slice(0, at)).map(number);
  const learners = at < 0 ? [] : members.slice(at + 1).map(number);
  const group = new Group(PROTOCOLS[protocol] as Protocol<AnyMessage>, options);
  for (const ordinal of [...voters, ...learners]) group.add(ordinal, configurationOf(voters, learners));
  return group;
}

function parseOption(word: string): readonly [string, number] {
  const [name = '', value] = word.split('=');
  if (!(name in OPTIONS)) throw new Error(`there is no option ${name}`);
  return [name, number(value)];
}

function campaign(group: Group, ordinal: number): void {
  const mostTicks = 2 * OPTIONS.electionTicks;
  for (let ticks = 1; ticks <= mostTicks; ticks += 1) {
    const { role } = group.core(ordinal).status();
    const before = group.inFlight.length;
    group.step(ordinal, { type: 'tick' });
    if (group.core(ordinal).status().role !== role || group.inFlight.length > before) return;
  }
  throw new Error(`${ordinal} does not campaign`);
}

function elect(group: Group, ordinal: number): void {
  for (let round = 0; round < STABILIZE_ROUNDS_MAX; round += 1) {
    const { role } = group.core(ordinal).status();
    if (role === 'leader') return;
    // Campaign again if a rejection only led to a newer term.
    if (role === 'follower') campaign(group, ordinal);
    for (const each of group.ordinals) if (group.isUp(each)) group.persist(each);
    const arriving = group.inFlight.filter(({ from, to, parcel }) => [from, to].includes(ordinal) && isOfElection(parcel));
    group.deliver(arriving);
    // It may wait a moment for members that don't answer.
    if (arriving.length === 0) group.step(ordinal, { type: 'tick' });
  }
  throw new Error(`${ordinal} is not elected`);
}

function isOfElection(parcel: Parcel): boolean {
  return (
    parcel.type === 'message' &&
    /^((pre-)?vote-|poll|prepare|promise|notification|new-epoch|epoch-accepted|failover-)/.test(parcel.message.type)
  );
}

function choose(group: Group, words: readonly string[]): InFlight[] {
  const order = words.at(-1);
  const isOrdered = order === 'newest-first' || order === 'first';
  const [from = '*', to = '*', type = '*'] = isOrdered ? words.slice(0, -1) : words;
  const chosen = group.inFlight.filter(
    (each) =>
      (from === '*' || each.from === number(from)) &&
      (to === '*' || each.to === number(to)) &&
      (type === '*' || (each.parcel.type === 'message' ? each.parcel.message.type : 'snapshot') === type),
  );
  if (chosen.length === 0) throw new Error(`no such message in flight: ${words.join(' ')}`);
  if (order === 'first') return chosen.slice(0, 1);
  return order === 'newest-first' ? chosen.reverse() : chosen;
}

function isolate(group: Group, ordinal: number): void {
  for (const other of group.ordinals) {
    group.cut(ordinal, other);
    group.cut(other, ordinal);
  }
}

function stabilize(group: Group, among: readonly number[]): void {
  // Messages to a stopped member are lost.
  const isAmong = (ordinal: number): boolean => among.includes(ordinal) || !group.isUp(ordinal);
  for (let round = 0; round < STABILIZE_ROUNDS_MAX; round += 1) {
    const writing = among.filter((ordinal) => group.isUp(ordinal) && group.hasWrites(ordinal));
    for (const ordinal of writing) group.persist(ordinal);
    const arriving = group.inFlight.filter(({ from, to }) => isAmong(from) && isAmong(to));
    group.deliver(arriving);
    if (writing.length === 0 && arriving.length === 0) return;
  }
  throw new Error('the group does not settle');
}

function parseChange(type: string, ordinal: number): ConfigurationChange {
  switch (type) {
    case 'add-learner':
      return { type, id: idOf(ordinal), name: `m-${ordinal}` };
    case 'promote':
    case 'remove':
      return { type, id: idOf(ordinal) };
    default:
      throw new Error(`the change must be add-learner, promote or remove (got ${type})`);
  }
}

function describeLog(group: Group, ordinal: number): string {
  const core = group.core(ordinal);
  const { firstIndex, lastIndex, commitIndex, durableIndex } = core.status();
  const { entries } = group.node(ordinal).disk;
  const terms = [];
  for (let index = firstIndex; index <= lastIndex; index += 1) {
    const onDisk = entries.find((entry) => entry.index === index && entry.term === core.termAt(index));
    terms.push(onDisk ? describeEntries([onDisk]) : `${index}@${core.termAt(index) ?? 0} (not on disk)`);
  }
  const held = terms.length === 0 ? 'nothing' : terms.join(', ');
  const from = firstIndex === 1 ? '' : `a snapshot up to ${firstIndex - 1}, `;
  return `${from}${held}; commit ${commitIndex}, durable up to ${durableIndex}`;
}

function describeStatus(group: Group, ordinal: number): string {
  if (!group.isUp(ordinal)) return `${ordinal} down`;
  const status = group.core(ordinal).status();
  const { role, term, lastIndex, commitIndex, configuration, healing } = status;
  const base = `${ordinal} ${healing ? 'healing ' : ''}${role}, term ${term}, log up to ${lastIndex}, commit ${commitIndex}, ${describeConfiguration(configuration)}`;
  return role === 'leader' ? `${base}${describeProgress(status)}` : base;
}

function describeProgress({ progress }: CoreStatus): string {
  return progress
    .map(({ id, matchIndex, state, active }) => `; ${ordinalOf(id)} ${state} from ${matchIndex}${active ? '' : ', silent'}`)
    .join('');
}
