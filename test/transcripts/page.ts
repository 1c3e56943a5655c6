/**
 * Generates docs/maintainers/transcripts.md, which explains and lists the transcripts and draws some of them, and diagrams on
 * other pages.
 */
import { readdirSync } from 'node:fs';
import { PROTOCOL_NAMES } from '../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';
import { present } from '../../src/base/assert.ts';
import { drawSequence } from './diagram.ts';
import type { TranscriptFile } from './files.ts';
import { play } from './transcript.ts';

export const PAGE = 'docs/maintainers/transcripts.md';

const TITLES: Readonly<Record<ProtocolName, string>> = {
  Raft: 'Raft',
  MultiPaxos: 'Multi-Paxos',
  ThreePhaseCommit: 'Three-phase commit',
  PrimaryReplica: 'Primary-replica',
};
const DRAWN: Readonly<Record<ProtocolName, readonly string[]>> = {
  Raft: ['election', 'acknowledged-when-durable', 'snapshot-to-laggard'],
  MultiPaxos: ['gap-filled', 'value-adopted'],
  ThreePhaseCommit: ['discovery', 'rolled-back-proposal'],
  PrimaryReplica: ['failover', 'discarded-writes'],
};

const HEAD = `# Protocol transcripts

Each file in [test/transcripts](../../test/transcripts) is a script for a group of members, followed by everything that happens:
messages, disk writes and votes. The members run the protocol cores that ship (\`src/consensus\`). Time passes, messages arrive and
writes reach the disk only when the script says so.

\`make transcripts\` updates the files and this page. \`make test\` fails if they don't match the code.

\`3@2\` is the entry at index 3 of term 2, and \`#4\` is the fourth disk write of a member since it started. Indented lines follow from the
line above. In Multi-Paxos, \`3@2 under 5\` is the value that the leader of term 2 first proposed for slot 3, accepted again under the
ballot of term 5. \`test/transcripts/verbs.ts\` lists the commands of a script.
`;

/** Pages that may also contain diagrams. */
export const OTHER_PAGES: readonly string[] = readdirSync('docs/how-it-works').map((name) => `docs/how-it-works/${name}`);

/** Updates the diagrams of another page. Each follows a paragraph that ends with a link to its transcript and a full stop. */
export function redraw(page: string, files: readonly TranscriptFile[]): string {
  return page.replaceAll(
    /(\]\([./]*(test\/transcripts\/[^)]+)\)\.\n\n```mermaid\n)[^`]*```/g,
    (_, start: string, path: string) => {
      const file = present(
        files.find((each) => each.path === path),
        `there is a transcript ${path}`,
      );
      return `${start}${drawSequence(play(file).recorded)}\n\`\`\``;
    },
  );
}

export function drawPage(files: readonly TranscriptFile[]): string {
  return [HEAD, ...PROTOCOL_NAMES.map((protocol) => drawProtocol(protocol, files))].join('\n');
}

function drawProtocol(protocol: ProtocolName, files: readonly TranscriptFile[]): string {
  const own = files.filter((file) => file.protocol === protocol);
  const played = new Map(own.map((file) => [file.name, { path: `../../${file.path}`, ...play(file) }]));
  const rows = [...played].map(([name, { path, title }]) => `| [${name}](${path}) | ${title} |`);
  const drawings = DRAWN[protocol].map((name) => {
    const { path, title, recorded } = present(played.get(name), `there is a transcript ${name}`);
    return `### ${title}\n\nFrom [${name}](${path}).\n\n\`\`\`mermaid\n${drawSequence(recorded)}\n\`\`\`\n`;
  });
  return `## ${TITLES[protocol]}\n\n| Transcript | What it shows |\n|---|---|\n${rows.join('\n')}\n\n${drawings.join('\n')}`;
}
