const UNITS: Readonly<Record<string, number>> = { '': 1, b: 1, k: 1e3, kb: 2 ** 10, m: 1e6, mb: 2 ** 20, g: 1e9, gb: 2 ** 30 };

/** The bytes of a size as in redis.conf, such as `100mb`; null if it is none. */
export function parseRedisSize(text: string): number | null {
  const [, digits, unit = ''] = /^(\d+)([kmg]?b?)$/.exec(text.toLowerCase()) ?? [];
  const bytes = Number(digits) * (UNITS[unit] ?? NaN);
  return Number.isSafeInteger(bytes) ? bytes : null;
}
