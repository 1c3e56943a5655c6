/**
 * The language of transcripts: commands for a group of members, each followed by the resulting events.
 *
 *     # A title, then prose                 lines that begin with `#`
 *     propose 1 x                           a command and its arguments, not indented
 *         1 → 2: append-request term 1 …    the resulting events, indented: written by `make generate`, checked by the test
 *
 * `verbs.ts` says what the verbs mean.
 */
export const OUTPUT_INDENT = '    ';

export interface Step {
  readonly type: 'step';
  /** 1-based, in the file. */
  readonly line: number;
  /** The line as written in the file. */
  readonly text: string;
  /** True for `quietly`: the resulting events are not recorded, for steps that only prepare the case. */
  readonly quietly: boolean;
  readonly verb: string;
  readonly words: readonly string[];
}

export type Part = Step | { readonly type: 'text'; readonly text: string };

/** Returns the script of a transcript: comments, blank lines and commands, but no recorded events. */
export function parseTranscript(text: string): Part[] {
  const parts: Part[] = [];
  for (const [position, line] of text.split('\n').entries()) {
    if (line.startsWith(OUTPUT_INDENT)) continue;
    if (line === '' || line.startsWith('#')) parts.push({ type: 'text', text: line });
    else parts.push(parseStep(line, position + 1));
  }
  return parts;
}

function parseStep(text: string, line: number): Step {
  const all = text.split(' ');
  const quietly = all[0] === 'quietly';
  const [verb = '', ...words] = quietly ? all.slice(1) : all;
  return { type: 'step', line, text, quietly, verb, words };
}

/** Returns the first line without `# `. */
export function titleOf(text: string): string {
  const [first = ''] = text.split('\n');
  if (!first.startsWith('# ')) throw new Error('a transcript begins with its title: "# …"');
  return first.slice(2);
}
