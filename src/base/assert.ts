/**
 * Assertions stay on in production. Each states a rule, and a violation ends the process before it can do damage. Use them only
 * for our own bugs. Anything that a caller or the environment can cause must be a returned value or a typed error.
 */
export class AssertionError extends Error {
  override readonly name = 'AssertionError';
}

/** @throws AssertionError with the text `rule` if `condition` is false */
export function assert(condition: boolean, rule: string): asserts condition {
  if (!condition) throw new AssertionError(rule);
}

/**
 * Put this in the `default` of a `switch` over a union: the compiler reports missing cases, and an unexpected value ends the
 * process.
 */
export function assertNever(value: never): never {
  throw new AssertionError(`unreachable value: ${JSON.stringify(value)}`);
}

/** Returns the value. @throws AssertionError with the text `rule` if it is missing */
export function present<T>(value: T | null | undefined, rule: string): T {
  if (value === null || value === undefined) throw new AssertionError(rule);
  return value;
}
