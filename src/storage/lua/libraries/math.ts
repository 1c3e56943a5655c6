/** Mathematical functions (Reference Manual, section 5.6). */
import { argumentError, checkInt, checkNumber } from '../language/arguments.ts';
import { libraryError } from '../language/errors.ts';
import { scaleByPowerOfTwo } from '../language/numbers.ts';
import { exp, fractionAndExponent, log, log10, power } from '../language/powers.ts';
import { run } from '../language/run-state.ts';
import type { Table } from '../language/table.ts';
import { NO_VALUES } from '../language/values.ts';
import type { Value } from '../language/values.ts';
import { tableOf } from './library.ts';
import type { Native } from './library.ts';

const RADIANS_PER_DEGREE = Math.PI / 180;
const HALF = 2 ** 24;
const INT32_MAX = 2 ** 31 - 1;
/** The multiplier of drand48 (POSIX), in two halves. */
const MULTIPLIER = { high: 0x5de, low: 0xece66d };

/** SplitMix64 (Steele, Lea and Flood 2014). */
function mixed(seed: number): number {
  let bits = BigInt.asUintN(64, BigInt(seed) + 0x9e3779b97f4a7c15n);
  bits = BigInt.asUintN(64, (bits ^ (bits >> 30n)) * 0xbf58476d1ce4e5b9n);
  bits = BigInt.asUintN(64, (bits ^ (bits >> 27n)) * 0x94d049bb133111ebn);
  return Number(BigInt.asUintN(48, bits ^ (bits >> 31n)));
}

function nextFraction(): number {
  const before = typeof run.random === 'number' ? run.random : mixed(run.random.seed);
  const [high, low] = [Math.floor(before / HALF), before % HALF];
  run.random = (((high * MULTIPLIER.low + low * MULTIPLIER.high) % HALF) * HALF + low * MULTIPLIER.low + 11) % (HALF * HALF);
  return (Math.floor(run.random / 2 ** 17) % INT32_MAX) / INT32_MAX;
}

function random(values: Value[]): number {
  const fraction = nextFraction();
  if (values.length === 0) return fraction;
  if (values.length > 2) throw libraryError('wrong number of arguments');
  const [low, high] = [values.length === 1 ? 1 : checkInt(values, 0), checkInt(values, values.length - 1)];
  if (low > high) throw argumentError(values.length - 1, 'interval is empty');
  return Math.floor(fraction * (high - low + 1)) + low;
}

function ofOne(compute: (x: number) => number | [number, number]): Native {
  return (values) => compute(checkNumber(values, 0));
}

function ofTwo(compute: (x: number, y: number) => number): Native {
  return (values) => compute(checkNumber(values, 0), checkNumber(values, 1));
}

function extreme(isBetter: (candidate: number, best: number) => boolean): Native {
  return (values) => {
    let best = checkNumber(values, 0);
    for (let at = 1; at < values.length; at += 1) {
      const candidate = checkNumber(values, at);
      if (isBetter(candidate, best)) best = candidate;
    }
    return best;
  };
}

export function mathLibrary(): Table {
  const plain = ['abs', 'acos', 'asin', 'atan', 'ceil', 'cos', 'cosh', 'sin', 'sinh', 'sqrt', 'tan', 'tanh'] as const;
  const table = tableOf({
    ...Object.fromEntries(plain.map((name) => [name, ofOne((x) => Math[name](x))])),
    floor: (values) => Math.floor(checkNumber(values, 0)),
    atan2: ofTwo(Math.atan2),
    deg: ofOne((x) => x / RADIANS_PER_DEGREE),
    rad: ofOne((x) => x * RADIANS_PER_DEGREE),
    exp: ofOne(exp),
    log: ofOne(log),
    log10: ofOne(log10),
    pow: ofTwo(power),
    fmod: ofTwo((x, y) => x % y),
    modf: ofOne((x) => [Math.trunc(x), Math.abs(x) === Infinity ? 0 * Math.sign(x) : x % 1]),
    frexp: ofOne(fractionAndExponent),
    ldexp: (values) => scaleByPowerOfTwo(checkNumber(values, 0), checkInt(values, 1)),
    max: extreme((candidate, best) => candidate > best),
    min: extreme((candidate, best) => candidate < best),
    random,
    randomseed: (values) => {
      run.random = (checkInt(values, 0) >>> 0) * 2 ** 16 + 0x330e;
      return NO_VALUES;
    },
    pi: Math.PI,
    huge: Infinity,
  });
  table.set('mod', table.get('fmod'));
  return table;
}
