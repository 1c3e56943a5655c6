/**
 * Draws a transcript as a Mermaid sequence diagram, with messages, lost messages, disk writes, leaders and replies to clients. A
 * client gets the reply to a write when the member that it asked has applied the entry.
 */
import { assertNever } from '../../src/base/assert.ts';
import type { Happening, Recorded } from './happenings.ts';
import { describeAnswer, describeEntries, describeParcel, describePersist, describePosition, describeRole } from './words.ts';

const CLIENT = 'client';

export function drawSequence(recorded: readonly Recorded[]): string {
  const happenings = recorded.map(({ happening }) => happening);
  const ordinals = [...new Set(happenings.flatMap(membersOf))].sort((left, right) => left - right);
  const lines = ['sequenceDiagram'];
  if (happenings.some(({ type }) => type === 'ask')) lines.push(`  participant ${CLIENT}`);
  lines.push(...ordinals.map((ordinal) => `  participant m${ordinal} as member ${ordinal}`));
  const waiting: WaitingWrites = new Map();
  lines.push(...happenings.flatMap((happening) => draw(happening, waiting)).map((line) => `  ${line}`));
  return lines.join('\n');
}

/** The labels of writes without a reply, by member and position. */
type WaitingWrites = Map<string, string>;

function drawReplies(
  { member, entries }: Extract<Happening, { type: 'commit' | 'apply-early' }>,
  waiting: WaitingWrites,
): string[] {
  return entries.flatMap((entry) => {
    const place = `${member}/${describePosition(entry)}`;
    const label = waiting.get(place);
    waiting.delete(place);
    return label === undefined ? [] : [`m${member}-->>${CLIENT}: ${plain(label)}: done`];
  });
}

function membersOf(happening: Happening): number[] {
  return 'member' in happening ? [happening.member] : [happening.from, happening.to];
}

function note(member: number, text: string): string[] {
  return [`Note over m${member}: ${text}`];
}

/** Replaces `;` and `#`, which are special characters in Mermaid. Only values of clients contain them. */
function plain(text: string): string {
  return text.replaceAll(/[;#]/g, ',');
}

function draw(happening: Happening, waiting: WaitingWrites): string[] {
  switch (happening.type) {
    case 'ask':
      return [`${CLIENT}->>m${happening.member}: ${plain(happening.label)}`];
    case 'answer':
      if (happening.answer.type === 'proposed' || happening.answer.type === 'configuration-appended') {
        waiting.set(`${happening.member}/${describePosition(happening.answer)}`, happening.label);
        return [];
      }
      return [`m${happening.member}-->>${CLIENT}: ${plain(`${happening.label}: ${describeAnswer(happening.answer)}`)}`];
    case 'arrival':
      return [`m${happening.from}->>m${happening.to}: ${plain(describeParcel(happening.parcel))}`];
    case 'loss':
      return [`m${happening.from}-xm${happening.to}: ${plain(`${describeParcel(happening.parcel)} (${happening.reason})`)}`];
    case 'role':
      return note(happening.member, describeRole(happening));
    case 'durable':
      return note(happening.member, plain(`on disk: ${describePersist(happening.persist)}`));
    case 'commit':
      return [
        ...note(happening.member, plain(`commits ${describeEntries(happening.entries)}`)),
        ...drawReplies(happening, waiting),
      ];
    case 'apply-early':
      return [
        ...note(happening.member, plain(`applies ${describeEntries(happening.entries)} early`)),
        ...drawReplies(happening, waiting),
      ];
    case 'install':
      return note(happening.member, `installs the snapshot at ${describePosition(happening.base)}`);
    case 'crash':
      return note(happening.member, happening.lost === 0 ? 'down' : 'crashes and loses unsynced writes');
    case 'rollback':
      return note(happening.member, 'applies its log again from disk');
    case 'restart':
      return note(happening.member, 'starts from its disk');
    case 'write':
    case 'send':
      // Writes are drawn when they are durable, and messages when they arrive.
      return [];
    default:
      return assertNever(happening);
  }
}
