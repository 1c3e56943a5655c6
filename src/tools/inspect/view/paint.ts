/** Colours by meaning. Only terminals that support and want colours get them. */
export const MEANINGS = ['good', 'bad', 'warning', 'unknown', 'strong', 'faint'] as const;
export type Meaning = (typeof MEANINGS)[number];

/** Returns `text` for printing; its visible width never changes. */
export type Paint = (meaning: Meaning, text: string) => string;

export const plain: Paint = (_meaning, text) => text;

/** ECMA-48, section 8.3.117 (SGR): the eight basic colours, which follow the user's theme. */
const codes: Readonly<Record<Meaning, number>> = { good: 32, bad: 31, warning: 33, unknown: 35, strong: 1, faint: 2 };

export const coloured: Paint = (meaning, text) => (text === '' ? '' : `\u001b[${codes[meaning]}m${text}\u001b[0m`);

/** Uses colours on a terminal, unless NO_COLOR (https://no-color.org) is not empty or TERM is `dumb`. */
export function paintFor(isTerminal: boolean, env: Readonly<Record<string, string | undefined>>): Paint {
  const isUnwanted = (env['NO_COLOR'] ?? '') !== '' || env['TERM'] === 'dumb';
  return isTerminal && !isUnwanted ? coloured : plain;
}
