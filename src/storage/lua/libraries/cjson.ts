/** The library `cjson`, as documented for Lua CJSON 2.1. */
import { argumentError, checkInt, checkOption, checkText } from '../language/arguments.ts';
import { run } from '../language/run-state.ts';
import type { Table } from '../language/table.ts';
import type { Value } from '../language/values.ts';
import { JsonDecoder } from './json-decoder.ts';
import type { DecoderSettings } from './json-decoder.ts';
import { encodeJson, JSON_NULL } from './json-encoder.ts';
import type { EncoderSettings } from './json-encoder.ts';
import { tableOf } from './library.ts';
import type { Native } from './library.ts';

type Settings = EncoderSettings & DecoderSettings & { keepsBuffer: number };

const DEFAULTS: Readonly<Settings> = {
  ...{ convertsSparse: 0, sparseRatio: 2, sparseSafeLength: 10, encodeDepthMax: 1000, precision: 14, encodesInvalid: 0 },
  ...{ decodeDepthMax: 1000, decodesInvalid: 1, keepsBuffer: 1 },
};
const INT_MAX = 2 ** 31 - 1;
const SWITCH = ['off', 'on'];

/** A setting is a number in a range, or one of some words. */
type Option =
  | readonly [name: keyof Settings, least: number, most: number]
  | readonly [name: keyof Settings, words: readonly string[]];

function readOption(values: readonly Value[], at: number, option: Option): number {
  if (option.length === 2) return typeof values[at] === 'boolean' ? Number(values[at]) : checkOption(values, at, option[1]);
  const [, least, most] = option;
  const number = checkInt(values, at);
  if (number < least || number > most) throw argumentError(0, `expected integer between ${least} and ${most}`);
  return number;
}

export function cjsonLibrary(): Table {
  let settings = DEFAULTS;
  /** Changes the settings for which it has arguments, and returns all of them. */
  const configure =
    (...options: readonly Option[]): Native =>
    (values) => {
      if (values.length > options.length) throw argumentError(options.length, 'found too many arguments');
      return options.map((option, at) => {
        if (values[at] !== undefined) {
          const changed = { ...settings, [option[0]]: readOption(values, at, option) };
          if (settings === DEFAULTS && table.access === 'read-only') {
            let other = DEFAULTS;
            run.undo.push(() => ([settings, other] = [other, settings]));
          }
          settings = changed;
        }
        const value = settings[option[0]];
        return option.length === 3 ? value : value < 2 ? value === 1 : option[1][value];
      });
    };
  const only = (values: readonly Value[]): Value => {
    if (values.length !== 1) throw argumentError(0, 'expected 1 argument');
    return values[0];
  };
  // The numbers of later objects, and with them the order of `pairs`, must be those that earlier versions gave.
  run.lastId += 3;
  const table: Table = tableOf({
    encode: (values) => encodeJson(only(values), settings),
    decode: (values) => new JsonDecoder(checkText([only(values)], 0), settings).decode(),
    encode_sparse_array: configure(['convertsSparse', SWITCH], ['sparseRatio', 0, INT_MAX], ['sparseSafeLength', 0, INT_MAX]),
    encode_max_depth: configure(['encodeDepthMax', 1, INT_MAX]),
    decode_max_depth: configure(['decodeDepthMax', 1, INT_MAX]),
    encode_number_precision: configure(['precision', 1, 14]),
    encode_keep_buffer: configure(['keepsBuffer', SWITCH]),
    encode_invalid_numbers: configure(['encodesInvalid', [...SWITCH, 'null']]),
    decode_invalid_numbers: configure(['decodesInvalid', SWITCH]),
    new: cjsonLibrary,
    null: JSON_NULL,
    _NAME: 'cjson',
    _VERSION: '2.1.0',
  });
  return table;
}
