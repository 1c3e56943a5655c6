/** Finds, reads and writes the transcripts. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PROTOCOL_NAMES } from '../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../src/base/protocol-name.ts';

export const TRANSCRIPT_FOLDERS: Readonly<Record<ProtocolName, string>> = {
  Raft: 'test/transcripts/raft',
  MultiPaxos: 'test/transcripts/multi-paxos',
  ThreePhaseCommit: 'test/transcripts/three-phase-commit',
  PrimaryReplica: 'test/transcripts/primary-replica',
};

export interface TranscriptFile {
  readonly protocol: ProtocolName;
  /** The file name without its extension. */
  readonly name: string;
  readonly path: string;
  readonly text: string;
}

export function readTranscripts(): TranscriptFile[] {
  return PROTOCOL_NAMES.flatMap((protocol) => {
    const folder = TRANSCRIPT_FOLDERS[protocol];
    const names = readdirSync(folder)
      .filter((name) => name.endsWith('.txt'))
      .sort();
    return names.map((name) => {
      const path = join(folder, name);
      return { protocol, name: name.slice(0, -'.txt'.length), path, text: readFileSync(path, 'utf8') };
    });
  });
}

export function writeTranscript({ path }: TranscriptFile, text: string): void {
  writeFileSync(path, text);
}
