/**
 * Simplifies what Redis 8 and Valkey 9 send to replicas. A source only sends a command if its condition, such as NX or IFEQ, was true, so
 * conditions are left out. Anything unknown stays as it is: the target rejects it, which is reported.
 */
type Words = readonly Buffer[];

const COMPARISONS = ['IFEQ', 'IFNE', 'IFDEQ', 'IFDNE'];
const SET = Buffer.from('SET');

const REWRITES = new Map<string, (words: Words) => readonly Words[]>([
  ['SET', withoutComparison],
  ['MSETEX', separateSets],
  // The target doesn't remember what idempotent producers have sent.
  ['XADD', withoutProducer],
  ['XCFGSET', () => []],
  ['XIDMPRECORD', () => []],
]);

/** @param name in upper case */
export function simplified(name: string, words: Words): readonly Words[] {
  return REWRITES.get(name)?.(words) ?? [words];
}

const optionOf = (word: Buffer | undefined): string => word?.toString('latin1', 0, 64).toUpperCase() ?? '';

function withoutComparison(words: Words): readonly Words[] {
  const at = words.findIndex((word, index) => index > 2 && COMPARISONS.includes(optionOf(word)));
  return [at < 0 ? words : words.toSpliced(at, 2)];
}

/** So that each key can be selected on its own. */
function separateSets([, count, ...rest]: Words): readonly Words[] {
  const length = Number(optionOf(count));
  const options = rest.slice(2 * length).filter((word) => !['NX', 'XX'].includes(optionOf(word)));
  return Array.from({ length }, (_, index) => [SET, ...rest.slice(2 * index, 2 * index + 2), ...options]);
}

function withoutProducer(words: Words): readonly Words[] {
  let rest = words;
  for (let at = 2; at < rest.length;) {
    const option = optionOf(rest[at]);
    if (option === 'IDMP' || option === 'IDMPAUTO') rest = rest.toSpliced(at, option === 'IDMP' ? 3 : 2);
    else if (option === 'MAXLEN' || option === 'MINID') at += ['=', '~'].includes(optionOf(rest[at + 1])) ? 3 : 2;
    else if (option === 'LIMIT') at += 2;
    else if (/^[A-Z]/.test(option)) at += 1;
    // The source sends the ID of every entry that it has added. Without one, this was a duplicate.
    else return option === '*' && rest !== words ? [] : [rest];
  }
  return [rest];
}
