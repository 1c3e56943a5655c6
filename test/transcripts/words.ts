/**
 * Formats events as text. `3@2` is the entry at index 3 of term 2, and `#2` is the second disk write since the member started.
 */
import { decodeConfiguration } from '../../src/replication/consensus/configuration.ts';
import type { Answer, Configuration, Entry, LogPosition, Persist } from '../../src/replication/consensus/core.ts';
import { assertNever, present } from '../../src/base/assert.ts';
import type { AnyMessage } from '../support/promises.ts';
import type { Happening, Parcel, Recorded } from './happenings.ts';

/** Members in a transcript have one-digit ordinals, which are also the last digits of their ids. */
export function ordinalOf(id: string): number {
  return Number.parseInt(id, 16);
}

export function describePosition({ index, term }: LogPosition): string {
  return index === 0 ? '0' : `${index}@${term}`;
}

export function describeConfiguration({ members }: Configuration): string {
  const names = members.map(({ id, role }) => (role === 'voter' ? String(ordinalOf(id)) : `learner ${ordinalOf(id)}`));
  return `{${names.join(' ')}}`;
}

export function describeEntry(entry: Entry): string {
  const under = entry.ballot === undefined ? '' : ` under ${entry.ballot}`;
  const at = `${describePosition(entry)}${under}`;
  switch (entry.kind) {
    case 'noop':
      return `${at} no-op`;
    case 'configuration':
      return `${at} ${describeConfiguration(decodeConfiguration(entry.payload))}`;
    case 'command':
      return `${at} ${Buffer.from(entry.payload).toString()}`;
  }
}

export function describeEntries(entries: readonly Entry[]): string {
  return entries.length === 0 ? 'nothing' : entries.map(describeEntry).join(', ');
}

/** The last position of each epoch. */
function describeEpochs(epochs: readonly LogPosition[]): string {
  const ends = epochs.filter(({ index }) => index > 0);
  return ends.length === 0 ? 'empty' : ends.map(describePosition).join(' ');
}

export function describeMessage(message: AnyMessage): string {
  const head = `${message.type} term ${message.term}`;
  switch (message.type) {
    case 'pre-vote-request':
      return `${head}, log up to ${describePosition(message.position)}`;
    case 'vote-request':
      return `${head}, log up to ${describePosition(message.position)}${message.transfer ? ', requested by the leader' : ''}`;
    case 'pre-vote-response':
    case 'vote-response':
      return `${head}, ${message.granted ? 'granted' : 'refused'}`;
    case 'append-request': {
      const after = `after ${describePosition(message.previous)}`;
      return `${head}, ${after}: ${describeEntries(message.entries)}, commit ${message.commit}`;
    }
    case 'append-response': {
      if (message.accepted) return `${head}, matches up to ${message.matchIndex}`;
      const hint = describePosition({ index: message.hintIndex, term: message.hintTerm });
      return `${head}, differs at ${message.rejectedIndex}, try ${hint}`;
    }
    case 'heartbeat-request':
      return `${head}, commit ${message.commit}, round ${message.context}`;
    case 'heartbeat-response':
      return `${head}, round ${message.context}`;
    case 'poll':
      return `${head}, chosen up to ${message.commit}${message.wantsSnapshot ? ', asks for a snapshot' : ''}`;
    case 'poll-answer':
      return `${head}, ${message.granted ? 'granted' : 'refused'}${message.offersSnapshot ? ', offers a snapshot' : ''}`;
    case 'prepare':
      return `${head}, from slot ${message.from}${message.transfer ? ', requested by the leader' : ''}`;
    case 'promise': {
      const more = message.isLast ? '' : ', more follows';
      return `${head}, accepted from slot ${message.from}: ${describeEntries(message.values)}${more}, chosen up to ${message.commit}`;
    }
    case 'accept':
      return `${head}: ${describeEntries(message.entries)}, chosen up to ${message.commit}`;
    case 'accepted': {
      const range = message.through < message.from ? 'nothing new' : `slots ${message.from} to ${message.through}`;
      return `${head}, ${range}, matches up to ${message.confirmed}`;
    }
    case 'heartbeat':
      return `${head}, chosen up to ${message.commit}, round ${message.round}`;
    case 'heartbeat-answer':
      return `${head}, round ${message.round}, matches up to ${message.confirmed}`;
    case 'chosen':
      return `${head}, to ${message.commit}`;
    case 'notification':
      return `${head}, supports ${ordinalOf(message.candidate)} with ${describePosition(message.position)}`;
    case 'new-epoch':
      return `${head}${message.transfer ? ', requested by the leader' : ''}`;
    case 'epoch-accepted':
    case 'join':
      return `${head}, history ${message.history.map(describePosition).join(', ')}`;
    case 'synchronize': {
      const { end, keep, entries, commit } = message;
      const rollback =
        keep.index < end.index ? `, roll back after ${describePosition(keep)}` : ` after ${describePosition(keep)}`;
      return `${head}${rollback}: ${describeEntries(entries)}, commit ${commit}`;
    }
    case 'proposal':
      return `${head}: ${describeEntries(message.entries)}, commit ${message.commit}`;
    case 'acknowledgement':
    case 'commit':
      return `${head}, up to ${message.index}`;
    case 'ping':
      return `${head}, commit ${message.commit}, round ${message.round}`;
    case 'pong':
      return `${head}, round ${message.round}, up to ${message.index}`;
    case 'failover-report': {
      const answer = message.isWilling ? 'agrees' : 'has an active primary';
      return `${head}, ${answer}, log up to ${describePosition(message.position)}`;
    }
    case 'failover-order':
      return message.isPlanned ? `${head}, from the primary` : head;
    case 'failover-claim':
      return `${head}, log up to ${describePosition(message.position)}${message.isPlanned ? ', requested by the primary' : ''}`;
    case 'failover-support':
      return `${head}, ${message.isGranted ? 'granted' : 'refused'}`;
    case 'primary-ping': {
      const limits = `acknowledged up to ${message.acknowledged}, majority up to ${message.commit}`;
      return message.epochs.length === 0 ? `${head}, ${limits}` : `${head}, ${limits}, history ${describeEpochs(message.epochs)}`;
    }
    case 'stream': {
      const entries = `after ${describePosition(message.previous)}: ${describeEntries(message.entries)}`;
      return `${head}, ${entries}, acknowledged up to ${message.acknowledged}, majority up to ${message.commit}`;
    }
    case 'received':
      return `${head}, has the log up to ${message.through}`;
    case 'failover-inquiry':
    case 'replica-pong':
    case 'resync':
    case 'old-epoch':
    case 'timeout-now':
    case 'take-over':
    case 'outdated':
    case 'hand-over':
    case 'newer-epoch':
      return head;
    default:
      return assertNever(message);
  }
}

export function describeParcel(parcel: Parcel): string {
  if (parcel.type === 'message') return describeMessage(parcel.message);
  const { base, term } = parcel;
  return `snapshot term ${term}, up to ${describePosition(base)} ${describeConfiguration(base.configuration)}`;
}

export function describePersist({ hardState, base, truncateFrom, entries }: Persist): string {
  const vote = hardState.vote === null ? 'no vote' : `vote ${ordinalOf(hardState.vote)}`;
  const parts = [`term ${hardState.term}`, vote];
  if (base) parts.push(`the log begins after ${describePosition(base)}`);
  if (truncateFrom !== null) parts.push(`cut from ${truncateFrom}`);
  if (entries.length > 0) parts.push(describeEntries(entries));
  return parts.join(', ');
}

export function describeAnswer(answer: Answer): string {
  switch (answer.type) {
    case 'proposed':
    case 'configuration-appended':
      return `appended as ${describePosition(answer)}`;
    case 'read-ready':
      return `ready at index ${answer.index}`;
    case 'transferred':
      return 'done';
    case 'refused': {
      const hint = answer.leader === null ? '' : `, ${ordinalOf(answer.leader.id)} leads`;
      return `refused, ${answer.reason}${hint}`;
    }
    default:
      return assertNever(answer);
  }
}

export function describeRole(happening: Extract<Happening, { type: 'role' }>): string {
  const { role, term, leader } = happening;
  switch (role) {
    case 'leader':
      return `leads term ${term}`;
    case 'candidate':
      return `is a candidate in term ${term}`;
    case 'pre-candidate':
      return `asks for support in term ${term}`;
    case 'follower':
      return `follows ${leader ?? 'no leader'} in term ${term}`;
    default:
      return assertNever(role);
  }
}

function describe(happening: Happening): string {
  switch (happening.type) {
    case 'ask':
      return `${happening.member} receives a request: ${happening.label}`;
    case 'arrival':
      return `${happening.from} → ${happening.to}: ${describeParcel(happening.parcel)}`;
    case 'loss':
      return `${happening.from} ✗ ${happening.to}: ${describeParcel(happening.parcel)} (${happening.reason})`;
    case 'role':
      return `${happening.member} ${describeRole(happening)}`;
    case 'write':
      return `${happening.member} writes #${happening.persist.sequence}: ${describePersist(happening.persist)}`;
    case 'durable':
      return `${happening.member} has #${happening.persist.sequence} on disk`;
    case 'send':
      return describeSending(happening, [happening.to]);
    case 'commit':
      return `${happening.member} commits ${describeEntries(happening.entries)}`;
    case 'apply-early':
      return `${happening.member} applies ${describeEntries(happening.entries)} before a majority has it`;
    case 'install':
      return `${happening.member} takes over the state at ${describePosition(happening.base)}`;
    case 'answer':
      return `${happening.member} answers ${happening.label}: ${describeAnswer(happening.answer)}`;
    case 'crash':
      return `${happening.member} is down${happening.lost === 0 ? '' : `, and ${happening.lost} unsynced writes are lost`}`;
    case 'rollback':
      return `${happening.member} has applied entries that are discarded, and applies its log again from disk`;
    case 'restart':
      return `${happening.member} starts from its disk`;
    default:
      return assertNever(happening);
  }
}

type Sending = Extract<Happening, { type: 'send' }>;

function describeSending({ from, after, parcel }: Sending, to: readonly number[]): string {
  const when = after === null ? 'sends' : `waits until #${after} is on disk, then sends`;
  return `${from} ${when} ${to.join(', ')}: ${describeParcel(parcel)}`;
}

/** Returns one line per event. The same message to several members is one line. */
export function toLines(recorded: readonly Recorded[]): string[] {
  const lines: string[] = [];
  let position = 0;
  while (position < recorded.length) {
    const { happening, depth } = present(recorded[position], 'there is a happening at each position');
    const alike = happening.type === 'send' ? receiversAlike(recorded, position, happening) : [];
    const line = happening.type === 'send' ? describeSending(happening, alike) : describe(happening);
    lines.push((depth === 1 ? '  ' : '') + line);
    position += Math.max(1, alike.length);
  }
  return lines;
}

/** Returns the receivers of consecutive identical messages, starting at `first`. */
function receiversAlike(recorded: readonly Recorded[], first: number, sending: Sending): number[] {
  const to: number[] = [];
  for (const { happening } of recorded.slice(first)) {
    if (happening.type !== 'send' || happening.from !== sending.from || happening.after !== sending.after) break;
    if (to.includes(happening.to) || describeParcel(happening.parcel) !== describeParcel(sending.parcel)) break;
    to.push(happening.to);
  }
  return to;
}
