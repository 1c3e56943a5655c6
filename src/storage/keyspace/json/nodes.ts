/** Reads the values in a document, whether they are text or branches. */
import type { Json } from './branch.ts';
import { childrenOfText, kindOfText } from './text.ts';
import type { JsonKind, Step } from './text.ts';

export function kindOf(value: Json): JsonKind {
  return typeof value === 'string' ? kindOfText(value) : value.isArray ? 'array' : 'object';
}

/** @param from the number of children to skip */
export function childrenOf(value: Json, from = 0): Iterable<readonly [Step, Json]> {
  if (typeof value !== 'string') return value.children(from);
  return from === 0 ? childrenOfText(value) : [...childrenOfText(value)].slice(from);
}

export function sizeOf(value: Json): number {
  return typeof value === 'string' ? [...childrenOfText(value)].length : value.size;
}

export function childOf(value: Json, step: Step): Json | undefined {
  if (typeof value !== 'string') return value.child(step);
  for (const [each, child] of childrenOfText(value)) if (each === step) return child;
  return undefined;
}

export function valueAt(root: Json, path: readonly Step[]): Json | undefined {
  return path.reduce<Json | undefined>((parent, step) => parent && childOf(parent, step), root);
}

/** The canonical text in pieces. None ends inside a string, a number, `[]` or `{}`. */
export function* piecesOf(value: Json): Generator<string, void, undefined> {
  if (typeof value === 'string') {
    yield value;
    return;
  }
  const [open, close] = value.isArray ? ['[', ']'] : ['{', '}'];
  let before = open;
  for (const [step, child] of value.children()) {
    const start = value.isArray ? before : `${before}${step}:`;
    if (typeof child === 'string') yield start + child;
    else {
      yield start;
      yield* piecesOf(child);
    }
    before = ',';
  }
  yield before === open ? open + close : close;
}

export function textOfJson(value: Json): string {
  return typeof value === 'string' ? value : [...piecesOf(value)].join('');
}
