/** The kinds of keys and values in a data set. A value follows from the number of its key and from its version, and names that version. */
import { hash, randomBytes } from 'node:crypto';

const MIB = 1024 * 1024;
const LOCALES = ['en-US', 'en-GB', 'de-DE', 'fr-FR', 'ja-JP', 'pt-BR'];
const SYSTEMS = ['Windows NT 10.0; Win64; x64', 'Macintosh; Intel Mac OS X 10_15_7', 'X11; Linux x86_64', 'Linux; Android 14'];
const SESSIONS_SAMPLED = 1000;

export interface Records {
  /** Such as "values of 16384 bytes". */
  readonly description: string;
  /** What one counts towards the size of the data set, on average. */
  readonly bytes: number;
  /** Each connection of the load overwrites this many keys at this interval, unless the replies take longer. */
  readonly load: { readonly keys: number; readonly intervalMs: number };
  nameOf(key: number): string;
  valueOf(key: number, version: number): Buffer;
  versionOf(value: Buffer): number;
}

/** Quick to write and to check. They compress to about half. */
export function largeValues(bytes: number, loadBytesPerSecond: number): Records {
  const filler = Buffer.from(randomBytes(MIB + bytes).toString('hex'));
  return {
    description: `values of ${bytes} bytes`,
    bytes,
    load: { keys: Math.ceil(loadBytesPerSecond / bytes / 10), intervalMs: 100 },
    nameOf: (key) => `big:${key}`,
    valueOf: (key, version) => {
      const start = (key * 104_729 + version * 7919) % MIB;
      const value = Buffer.from(filler.subarray(start, start + bytes));
      value.writeUInt32LE(key, value.writeUInt32LE(version));
      return value;
    },
    versionOf: (value) => value.readUInt32LE(),
  };
}

/** A hash, so the order of the numbers is a random order of the keys. */
function nameOfSession(key: number): string {
  return `session:${hash('md5', String(key))}`;
}

/** It has the fields of test/bench/load/sessions.go. */
function session(key: number, version: number): Buffer {
  const random = hash('sha256', `${key} ${version}`, 'buffer');
  const [userId, createdAt] = [random.readUInt32LE(16) % 10_000_000, 1_700_000_000 + (random.readUInt32LE(20) % 30_000_000)];
  const fields = {
    version,
    userId,
    email: `user${userId}@example.com`,
    csrfToken: random.toString('hex', 0, 16),
    createdAt,
    lastSeenAt: createdAt + random.readUInt16LE(24),
    ip: `10.${random.subarray(26, 29).join('.')}`,
    locale: LOCALES[random.readUInt8(29) % LOCALES.length],
    roles: ['customer'],
    userAgent: `Mozilla/5.0 (${SYSTEMS[random.readUInt8(30) % SYSTEMS.length]}) Chrome/${120 + (random.readUInt8(30) >> 4)}.0.0.0`,
    cartItems: random.readUInt8(31) % 8,
  };
  return Buffer.from(JSON.stringify(fields));
}

/** About 300 bytes of JSON under a random name. The load writes often, so that it notices short gaps. */
export function sessions(): Records {
  const sizes = Array.from({ length: SESSIONS_SAMPLED }, (_, key) => nameOfSession(key).length + session(key, 0).length);
  const bytes = Math.round(sizes.reduce((total, size) => total + size) / sizes.length);
  return {
    description: `sessions of ${bytes} bytes with their keys`,
    bytes,
    load: { keys: 1, intervalMs: 15 },
    nameOf: nameOfSession,
    valueOf: session,
    versionOf: (value) => Number(/^\{"version":(\d+)/.exec(value.toString())?.[1] ?? -1),
  };
}
