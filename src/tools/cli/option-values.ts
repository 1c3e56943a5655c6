/** Parsers for the values of options. Commander adds the name of the option and prints the error that they throw. */
import { existsSync } from 'node:fs';
import { InvalidArgumentError } from '@commander-js/extra-typings';
import type { Option } from '@commander-js/extra-typings';
import { dirname, resolve } from 'node:path';
import { quantityToInteger } from '../../api/quantity.ts';
import { errorMessage } from '../../base/error-message.ts';
import type { Address } from '../../base/address-book.ts';
import { UsageError } from '../../system/command.ts';
import { readSecretText, readTextFile } from '../../system/text-file.ts';

export function wholeNumber(least: number, most: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= least && value <= most) return value;
    throw new InvalidArgumentError(`Expected a whole number from ${least} to ${most}.`);
  };
}

const DURATION_UNITS_MS: Readonly<Record<string, number>> = {
  us: 0.001,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Milliseconds. */
export function duration(text: string): number {
  const [, count = '', unit = 'ms'] = /^(\d+(?:\.\d+)?)(us|ms|s|m|h|d)$/.exec(text) ?? (text === '0' ? ['', '0'] : []);
  if (count !== '') return Number(count) * (DURATION_UNITS_MS[unit] ?? 1);
  throw new InvalidArgumentError('Expected a duration such as 500us, 1.5ms, 30s, 10m, 4h or 30d.');
}

/** Bytes, from a quantity such as 512 or 4Ki. */
export function byteCount(text: string): number {
  const bytes = quantityToInteger(text);
  if (bytes !== null && bytes > 0) return bytes;
  throw new InvalidArgumentError('Expected a size such as 512 or 4Ki.');
}

/** The text of a file with certificates. */
export function certificateFile(path: string): string {
  return pemFile(path, '-----BEGIN CERTIFICATE-----', 'certificates');
}

export function keyFile(path: string): string {
  return pemFile(path, 'PRIVATE KEY-----', 'a private key');
}

function pemFile(path: string, marker: string, content: string): string {
  let text: string;
  try {
    text = readTextFile(path);
  } catch (error) {
    throw new InvalidArgumentError(`${errorMessage(error)}.`);
  }
  if (text.includes(marker)) return text;
  throw new InvalidArgumentError(`Expected a file with ${content} in PEM format.`);
}

export const portNumber = wholeNumber(0, 65_535);

/** Accepts `-o=json` as kubectl does; commander reads `=json` as the value. */
export function withEqualSign<Spec extends Option>(option: Spec): Spec {
  const parse = option.parseArg;
  option.parseArg = <Value>(text: string, previous: Value): Value => {
    const value = text.replace(/^=/, '');
    if (parse !== undefined) return parse(value, previous);
    return (option.variadic ? [...((previous as string[] | undefined) ?? []), value] : value) as Value;
  };
  return option;
}

/** Returns the absolute path. @throws if the file exists or its folder does not */
export function outputFile(path: string): string {
  const out = resolve(path);
  if (existsSync(out)) throw new Error(`${out} already exists`);
  if (!existsSync(dirname(out))) throw new Error(`folder not found: ${dirname(out)}`);
  return out;
}

export function parseAddress(text: string): Address {
  const [, host = '', port = ''] = /^(?:http:\/\/)?(.+):(\d{1,5})\/?$/.exec(text) ?? [];
  if (host === '' || Number(port) > 65_535)
    throw new UsageError(`--address must be HOST:PORT, for example localhost:8080 (got ${text})`);
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port: Number(port) };
}

export function readToken(file: string): string {
  let token: string;
  try {
    token = readSecretText(file);
  } catch (error) {
    throw new Error(`failed to read --token-file ${file}: ${errorMessage(error)}`, {
      cause: error,
    });
  }
  if (token === '') throw new Error(`--token-file ${file} is empty`);
  return token;
}
