/**
 * Tests decoders with invalid input. A decoder must return a value or throw its own typed error. It must not throw any other error,
 * allocate much more memory than the size of its input, or run forever. The seed is fixed, so that results are reproducible. Set
 * `QUORATE_FUZZ_SEED` and `QUORATE_FUZZ_RUNS` to change it. A failure prints the values that reproduce it.
 */
import vm from 'node:vm';
import * as fc from 'fast-check';

const SEED_DEFAULT = 20_240_817;
const RUNS_DEFAULT = 1000;
export const FUZZ_SEED = Number(process.env['QUORATE_FUZZ_SEED'] ?? SEED_DEFAULT);
export const FUZZ_RUNS = Number(process.env['QUORATE_FUZZ_RUNS'] ?? RUNS_DEFAULT);

/**
 * For all runs of one property together. This is many times more than they need, even on a busy machine. `make long TEST_MS_MAX=…`
 * raises it for runs with the lowest priority, which can wait for a core for minutes.
 */
const MILLISECONDS_MAX = Math.max(60_000 + 60 * FUZZ_RUNS, Number(process.env['TEST_MS_MAX'] ?? 0));

/** The most memory that a decoder may allocate: a multiple of its input, plus the first buffers. */
const ALLOCATED_PER_BYTE_MAX = 8;
const ALLOCATED_BYTES_MIN = 64 * 1024;
/** Larger allocations are rejected without trying. */
const REFUSED_BYTES = 1024 * 1024 * 1024;

/** Lengths and counts that have caused large allocations, endless loops or negative counts. */
const EDGE_CASE_NUMBERS = [0, 1, 0x7f, 0x80, 0xff, 0x7fff_ffff, 0x8000_0000, 0xffff_fffe, 0xffff_ffff];

const KINDS = ['cut', 'flip', 'set', 'number', 'long-number', 'insert', 'remove', 'repeat', 'splice'] as const;

const damage = fc.record({
  kind: fc.constantFrom(...KINDS),
  place: fc.nat(),
  amount: fc.nat(60),
  number: fc.constantFrom(...EDGE_CASE_NUMBERS),
  more: fc.uint8Array({ minLength: 1, maxLength: 20 }),
});
type Damage = typeof damage extends fc.Arbitrary<infer Value> ? Value : never;

/** `other` is another valid input of the same kind. */
function harm(bytes: Buffer, other: Buffer, { kind, place, amount, number, more }: Damage): Buffer {
  if (bytes.length < 8) return Buffer.concat([bytes, more]);
  const at = place % bytes.length;
  const [before, after] = [bytes.subarray(0, at), bytes.subarray(at)];
  switch (kind) {
    case 'cut':
      return Buffer.from(before);
    case 'flip':
      bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << (amount % 8)), at);
      return bytes;
    case 'set':
      return bytes.fill(number & 0xff, at, at + 1);
    case 'number':
      bytes.writeUInt32LE(number, Math.min(at, bytes.length - 4));
      return bytes;
    case 'long-number':
      bytes.writeUInt32LE(number, Math.min(at, bytes.length - 8));
      bytes.writeUInt32LE(number, Math.min(at + 4, bytes.length - 4));
      return bytes;
    case 'insert':
      return Buffer.concat([before, more, after]);
    case 'remove':
      return Buffer.concat([before, after.subarray(amount)]);
    case 'repeat':
      return Buffer.concat([before, after.subarray(0, amount), after]);
    case 'splice':
      return Buffer.concat([before, other.subarray(place % (other.length + 1))]);
  }
}

/** Generates mostly valid input with one to four kinds of damage, and sometimes valid input, random bytes, or both together. */
export function hostile(valid: fc.Arbitrary<Uint8Array>): fc.Arbitrary<Buffer> {
  const whole = valid.map((bytes) => Buffer.from(bytes));
  const noise = fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes));
  const damages = fc.array(damage, { minLength: 1, maxLength: 4 });
  return fc.oneof(
    { weight: 1, arbitrary: whole },
    {
      weight: 16,
      arbitrary: fc
        .tuple(whole, whole, damages)
        .map(([bytes, other, list]) => list.reduce<Buffer>((so, each) => harm(so, other, each), Buffer.from(bytes))),
    },
    { weight: 1, arbitrary: fc.tuple(whole, noise).map(([bytes, more]) => Buffer.concat([bytes, more])) },
    { weight: 2, arbitrary: noise },
  );
}

export type ErrorClass = abstract new (...args: never[]) => Error;

/** Returns the decoded value, or null if the decoder threw one of its typed errors. Any other error is thrown again, with the input. */
export function readHostile<Value>(
  read: (bytes: Buffer) => Value,
  bytes: Buffer,
  mayThrow: readonly ErrorClass[],
): { readonly value: Value } | null {
  const before = Buffer.from(bytes);
  const { result, bytes: allocated } = countAllocations(() => {
    try {
      return { value: read(bytes) };
    } catch (error) {
      if (mayThrow.some((each) => error instanceof each)) return null;
      throw new Error(`${describeBytes(before)}: ${String(error)}`, { cause: error });
    }
  });
  const most = ALLOCATED_BYTES_MIN + ALLOCATED_PER_BYTE_MAX * bytes.length;
  if (allocated > most) throw new Error(`${describeBytes(before)}: ${allocated} bytes were allocated, but the limit is ${most}`);
  if (!bytes.equals(before)) throw new Error(`${describeBytes(before)}: a reader changed what it read`);
  return result;
}

export function describeBytes(bytes: Buffer): string {
  return `${bytes.length} bytes ${bytes.subarray(0, 400).toString('hex')}${bytes.length > 400 ? '…' : ''}`;
}

type Allocate = (size: number, ...rest: unknown[]) => Buffer;

const ALLOCATORS = ['alloc', 'allocUnsafe', 'allocUnsafeSlow'] as const;

/** Counts the bytes that `run` allocates through Buffer. */
function countAllocations<Result>(run: () => Result): { readonly result: Result; readonly bytes: number } {
  const originals = ALLOCATORS.map((name) => [name, Reflect.get(Buffer, name) as Allocate] as const);
  let bytes = 0;
  for (const [name, allocate] of originals) {
    Reflect.set(Buffer, name, (size: number, ...rest: unknown[]) => {
      bytes += size;
      if (bytes > REFUSED_BYTES) throw new Error(`${bytes} bytes were requested`);
      return allocate(size, ...rest);
    });
  }
  try {
    return { result: run(), bytes };
  } finally {
    for (const [name, allocate] of originals) Reflect.set(Buffer, name, allocate);
  }
}

/** Checks a property for invalid input, with a time limit. If a decoder loops, it is stopped and its input is printed. */
export function assertForHostile(valid: fc.Arbitrary<Uint8Array>, check: (bytes: Buffer) => void): Promise<void> {
  const endMs = performance.now() + MILLISECONDS_MAX;
  return assertForHostileAsync(valid, (bytes) => {
    const given = Buffer.from(bytes);
    within(
      Math.max(1, Math.ceil(endMs - performance.now())),
      () => check(bytes),
      () => describeBytes(given),
    );
  });
}

/** The same without a time limit, for asynchronous decoders, which read their input piece by piece. */
export async function assertForHostileAsync(
  valid: fc.Arbitrary<Uint8Array>,
  check: (bytes: Buffer) => Promise<void> | void,
  numRuns = FUZZ_RUNS,
): Promise<void> {
  try {
    await fc.assert(fc.property(hostile(valid), check), { seed: FUZZ_SEED, numRuns });
  } catch (error) {
    throw again(error, String(error));
  }
}

const [RUN, CONTEXT] = [new vm.Script('run()'), vm.createContext()];

function within(timeout: number, run: () => void, reading: () => string): void {
  try {
    RUN.runInContext(Object.assign(CONTEXT, { run }), { timeout });
  } catch (error) {
    const isTimeout =
      typeof error === 'object' && error !== null && 'code' in error && error.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT';
    throw again(error, isTimeout ? `timed out after ${MILLISECONDS_MAX} ms, while reading ${reading()}` : String(error));
  }
}

function again(error: unknown, message: string): Error {
  return new Error(
    `QUORATE_FUZZ_SEED=${FUZZ_SEED} QUORATE_FUZZ_RUNS=${FUZZ_RUNS} make only FILES=test/unit/hostile replays it. ${message}`,
    {
      cause: error,
    },
  );
}
