/**
 * Settings of a program. A zod schema defines their keys, defaults, checks and descriptions. The environment variable of a
 * setting is named after its key.
 */
import * as z from 'zod';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The description of each setting, by key. A setting in a group has a dotted key, such as `limits.clientsMax`. */
export type SettingDescriptions<Key extends string = string> = Readonly<Record<Key, string>>;

export const logLevel = z
  .enum(['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'])
  .default('info')
  .describe('one of trace, debug, info, warn, error, fatal and silent');

/** Also accepts the number as text, as in an environment variable. */
export function wholeNumber(min: number, max = Number.MAX_SAFE_INTEGER) {
  return z.preprocess(
    (value) => (typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value),
    z.int().min(min).max(max),
  );
}

export const port = (initial: number, audience: string) =>
  wholeNumber(0, 65_535).default(initial).describe(`port for ${audience}, 0 to 65535`);

/** @param group the prefix of the keys, such as `limits.` */
export function descriptionsOf<Key extends string, Group extends string = ''>(
  shape: Readonly<Record<Key, z.ZodType>>,
  group = '' as Group,
): SettingDescriptions<`${Group}${Key}`> {
  const entries = Object.entries<z.ZodType>(shape).map(([key, schema]) => [group + key, schema.description ?? '']);
  return Object.fromEntries(entries) as SettingDescriptions<`${Group}${Key}`>;
}

/** `limits.clientsMax` is `QUORATE_LIMITS_CLIENTS_MAX` in the environment. */
export function variableOf(key: string): string {
  const words = key.replaceAll('.', '_').replaceAll(/[A-Z]/g, (letter) => `_${letter}`);
  return `QUORATE_${words.toUpperCase()}`;
}

/**
 * The settings in the environment, in the form of a configuration file. Empty variables count as unset.
 * @param neverEmpty keys whose variables must not be empty: the schema then rejects an empty value instead of using the default
 */
export function settingsIn(
  environment: Environment,
  keys: readonly string[],
  neverEmpty: readonly string[] = [],
): Record<string, unknown> {
  const settings: Record<string, unknown> = {};
  for (const key of keys) {
    const value = environment[variableOf(key)];
    if (value === undefined || (value === '' && !neverEmpty.includes(key))) continue;
    const [name = '', inner] = key.split('.');
    settings[name] = inner === undefined ? value : { ...(settings[name] as object | undefined), [inner]: value };
  }
  return settings;
}

/**
 * One line for each invalid setting, with its name, its value and its description.
 * @param nameOf returns the name by which the user knows a key: the key itself in a file, `variableOf` in the environment
 */
export function issuesText(
  error: z.ZodError,
  given: unknown,
  meanings: SettingDescriptions,
  nameOf = (key: string): string => key,
): string {
  return error.issues.flatMap((issue) => linesOf(issue, given, meanings, nameOf)).join('\n');
}

function linesOf(
  issue: z.core.$ZodIssue,
  given: unknown,
  meanings: SettingDescriptions,
  nameOf: (key: string) => string,
): readonly string[] {
  const path = issue.path.join('.');
  if (issue.code === 'unrecognized_keys') {
    const prefix = path === '' ? '' : `${path}.`;
    const known = Object.keys(meanings).filter((key) => key.startsWith(prefix));
    const names = new Set(known.map((key) => key.slice(prefix.length).split('.')[0]));
    return issue.keys.map((key) => `${prefix}${key} is unknown: valid settings are ${[...names].join(', ')}`);
  }
  if (issue.code === 'invalid_union') {
    // Report the alternative whose type matches the value. Only that one has issues inside the value.
    const meant = issue.errors.find((issues) => issues.every((inner) => inner.path.length > 0));
    if (meant !== undefined) {
      return meant.flatMap((inner) => linesOf({ ...inner, path: [...issue.path, ...inner.path] }, given, meanings, nameOf));
    }
  }
  const value = issue.path.reduce(within, given);
  const problem = value === undefined ? 'is missing' : value === null ? 'has no value' : `cannot be ${JSON.stringify(value)}`;
  const least = issue.code === 'too_small' && issue.path.length > 1 ? `at least ${issue.minimum}; ` : '';
  const meaning = meanings[path] ?? meanings[String(issue.path[0])] ?? issue.message;
  return [`${nameOf(path)} ${problem}: ${least}${meaning}`];
}

function within(value: unknown, key: PropertyKey): unknown {
  return typeof value === 'object' && value !== null ? Reflect.get(value, key) : undefined;
}
