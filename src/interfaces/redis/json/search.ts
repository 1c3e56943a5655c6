/** Finds the values that paths select in one document. The work has a limit, which grows with the document. */
import { RE2JS, RE2JSException } from 're2js';
import { assertNever } from '../../../base/assert.ts';
import type { Budget } from '../../../storage/keyspace/budgets/budget.ts';
import { REPLY_TOO_LONG, NO_MEMORY_FOR_VALUE } from '../../../storage/keyspace/commands/errors.ts';
import type { Json } from '../../../storage/keyspace/json/branch.ts';
import { childOf, childrenOf, kindOf, sizeOf } from '../../../storage/keyspace/json/nodes.ts';
import { isContainer, JsonError, unquoted } from '../../../storage/keyspace/json/text.ts';
import type { Step } from '../../../storage/keyspace/json/text.ts';
import { JSON_SEARCH_STEPS_MIN, JSON_SEARCH_STEPS_PER_BYTE, PATTERN_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import type { JsonValue } from '../../../storage/keyspace/values/json.ts';
import type { Operand, Operator, Segment, Selector, Test } from './path.ts';

/** A step takes less than a microsecond. */
const BYTES_PER_STEP = 64;
const PATTERN_WORK_PER_STEP = 32;
const STEPS_PER_INSTRUCTION = 8;
/** Each has a cache of states. */
const COMPILED_PATTERNS_MAX = 4;

export interface Match {
  readonly value: Json;
  /** Null for the root. */
  readonly parent: Match | null;
  readonly step: Step;
}

export function stepsTo(match: Match): readonly Step[] {
  const steps: Step[] = [];
  for (let at = match; at.parent; at = at.parent) steps.push(at.step);
  return steps.reverse();
}

export function isNumber(value: Json): value is string {
  const kind = kindOf(value);
  return kind === 'integer' || kind === 'number';
}

/** Integers are bigints. */
export function numberOf(text: string): number | bigint {
  return kindOf(text) === 'integer' ? BigInt(text) : Number(text);
}

function isString(value: Json): value is string {
  return kindOf(value) === 'string';
}

/** Methods throw a JsonError at the limit. */
export class Search {
  readonly #root: Match;
  readonly #budget: Budget;
  readonly #patterns = new Map<string, RE2JS>();
  readonly #matchesMax: number;
  #stepsLeft: number;

  /** @param otherBytes the size of an argument that is also visited */
  constructor(document: JsonValue, budget: Budget, otherBytes = 0) {
    this.#root = { value: document.root, parent: null, step: 0 };
    this.#budget = budget;
    this.#matchesMax = budget.collectedItemsMax;
    this.#stepsLeft = JSON_SEARCH_STEPS_MIN + JSON_SEARCH_STEPS_PER_BYTE * (document.length + otherBytes);
  }

  find(segments: readonly Segment[], start = this.#root): readonly Match[] {
    let matches = [start];
    for (const segment of segments) {
      const found: Match[] = [];
      let bytes = 0;
      const keep = (match: Match): void => {
        if (found.push(match) > this.#matchesMax) throw new JsonError(REPLY_TOO_LONG);
        bytes +=
          (typeof match.value === 'string' ? match.value.length : 0) + (typeof match.step === 'string' ? match.step.length : 0);
        if (this.#budget.hasMemory?.(bytes) === false) throw new JsonError(NO_MEMORY_FOR_VALUE);
      };
      for (const match of matches) this.#follow(segment, match, keep);
      matches = found;
      if (matches.length === 0) break;
    }
    return matches;
  }

  /** Visits the same matches as `find`, in the same order, without keeping them in memory. */
  forEach(segments: readonly Segment[], onMatch: (match: Match) => void): void {
    const descend = (depth: number, match: Match): void => {
      const segment = segments[depth];
      if (segment) this.#follow(segment, match, (next) => descend(depth + 1, next));
      else onMatch(match);
    };
    descend(0, this.#root);
  }

  /** Counts the work of reading a value once. */
  visit(value: Json): void {
    this.#spend(typeof value === 'string' ? 1 + Math.floor(value.length / BYTES_PER_STEP) : 4);
  }

  #spend(steps: number): void {
    this.#stepsLeft -= steps;
    if (this.#stepsLeft < 0)
      throw new JsonError(
        'the JSON path needs too many steps; use fewer `..` and nested filters, or a simpler regular expression',
      );
    this.#budget.spendElements(steps);
  }

  #follow(segment: Segment, parent: Match, onMatch: (match: Match) => void): void {
    this.visit(parent.value);
    if (typeof parent.value === 'string' && !isContainer(parent.value)) return;
    for (const selector of segment.selectors) {
      this.visit(parent.value);
      for (const [step, value] of this.#select(selector, parent.value)) {
        this.visit(value);
        const match = { value, parent, step };
        if (selector.type === 'filter' && !this.#passes(selector.test, match)) continue;
        onMatch(match);
      }
    }
    if (segment.isRecursive)
      for (const [step, value] of childrenOf(parent.value)) this.#follow(segment, { value, parent, step }, onMatch);
  }

  *#select(selector: Selector, value: Json): Iterable<readonly [Step, Json]> {
    if (selector.type === 'all' || selector.type === 'filter') yield* childrenOf(value);
    else if (selector.type === 'child') {
      const step = typeof selector.step === 'number' && selector.step < 0 ? sizeOf(value) + selector.step : selector.step;
      const child = childOf(value, step);
      if (child !== undefined) yield [step, child];
    } else if (kindOf(value) === 'array') {
      const size = sizeOf(value);
      const clamped = (index: number): number => (index < 0 ? Math.max(0, size + index) : Math.min(size, index));
      const [start, end] = [clamped(selector.start), clamped(selector.end)];
      for (const [index, child] of childrenOf(value, start)) {
        if (Number(index) >= end) return;
        if ((Number(index) - start) % selector.stride === 0) yield [index, child];
        else this.visit(child);
      }
    }
  }

  #passes(test: Test, match: Match): boolean {
    switch (test.type) {
      case 'any':
        return test.tests.some((each) => this.#passes(each, match));
      case 'every':
        return test.tests.every((each) => this.#passes(each, match));
      case 'not':
        return !this.#passes(test.test, match);
      case 'exists':
        return test.operand !== 'false' && this.#valuesOf(test.operand, match).length > 0;
      case 'compare': {
        const [lefts, rights] = [this.#valuesOf(test.left, match), this.#valuesOf(test.right, match)];
        const holds = lefts.some((left) => rights.some((right) => this.#compare(test.operator, left, right)));
        return test.operator === '!=' ? !holds : holds;
      }
      default:
        return assertNever(test);
    }
  }

  #valuesOf(operand: Operand, match: Match): readonly Json[] {
    this.#spend(1);
    if (typeof operand === 'string') return [operand];
    return this.find(operand.segments, operand.isFromRoot ? this.#root : match).map(({ value }) => value);
  }

  /** `!=` counts as `==`: the caller negates it. */
  #compare(operator: Operator, left: Json, right: Json): boolean {
    if (operator === '==' || operator === '!=') return this.areEqual(left, right, true);
    this.visit(left);
    this.visit(right);
    if (operator === '=~') return isString(left) && isString(right) && this.#matches(unquoted(right), unquoted(left));
    if (operator.endsWith('=') && this.areEqual(left, right, true)) return true;
    const [low, high] = operator.startsWith('<') ? [left, right] : [right, left];
    if (isNumber(low) && isNumber(high)) return numberOf(low) < numberOf(high);
    return isString(low) && isString(high) && unquoted(low) < unquoted(high);
  }

  /** @param mixesNumbers whether 1 equals 1.0 */
  areEqual(left: Json, right: Json, mixesNumbers: boolean): boolean {
    this.visit(left);
    this.visit(right);
    if (left === right) return true;
    if (mixesNumbers && isNumber(left) && isNumber(right))
      return numberOf(left) <= numberOf(right) && numberOf(left) >= numberOf(right);
    const kind = kindOf(left);
    if ((kind !== 'array' && kind !== 'object') || kind !== kindOf(right) || sizeOf(left) !== sizeOf(right)) return false;
    const others = new Map(childrenOf(right));
    this.#spend(others.size);
    for (const [step, child] of childrenOf(left)) {
      const other = others.get(step);
      if (other === undefined || !this.areEqual(child, other, mixesNumbers)) return false;
    }
    return true;
  }

  /** RE2 never backtracks, so the most that a match can cost is known before it starts. */
  #matches(source: string, text: string): boolean {
    const pattern = this.#patterns.get(source) ?? this.#compile(source);
    this.#spend(Math.ceil((pattern.programSize() * (text.length + 1)) / PATTERN_WORK_PER_STEP));
    return pattern.test(Buffer.from(text, 'latin1').toString());
  }

  #compile(source: string): RE2JS {
    if (source.length > PATTERN_BYTES_MAX)
      throw new JsonError(`a regular expression exceeds the limit of ${PATTERN_BYTES_MAX} bytes`);
    let pattern: RE2JS;
    try {
      pattern = RE2JS.compile(Buffer.from(source, 'latin1').toString());
    } catch (error) {
      if (!(error instanceof RE2JSException)) throw error;
      throw new JsonError(error.message.replaceAll(/[^ -~]/g, '?'));
    }
    this.#spend(STEPS_PER_INSTRUCTION * (pattern.programSize() + source.length));
    if (this.#patterns.size === COMPILED_PATTERNS_MAX) this.#patterns.clear();
    this.#patterns.set(source, pattern);
    return pattern;
  }
}
