/** The options with which an archiver or a link reaches the members. */
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type * as z from 'zod';
import { wholeNumber } from '../../api/settings.ts';
import { MemberClient } from '../../backup/archive/member-client.ts';
import type { CommandContext } from '../../system/command.ts';
import { addressesFrom } from '../address-book-file.ts';
import { parseAddress, readToken } from '../option-values.ts';
import { readTextFile } from '../../system/text-file.ts';

export const PORT_NUMBER = parserOf(wholeNumber(0, 65_535), 'a port');
export const TOKEN_FILE = new Option('--token-file <FILE>', 'file with the admin token of the cluster').makeOptionMandatory();
export const CA_FILE = new Option('--cacert <FILE>', 'connect to members with TLS, and trust these certificates');
export const PORT = new Option('--port <PORT>', 'serve /healthz and /readyz, on QUORATE_HOST or all addresses').argParser(
  PORT_NUMBER,
);

export interface ConnectionOptions {
  readonly tokenFile: string;
  readonly cacert?: string;
  readonly port?: number;
}

export function memberAt(address: string, { tokenFile, cacert }: ConnectionOptions, { env }: CommandContext): MemberClient {
  return new MemberClient(parseAddress(address), {
    token: () => readToken(tokenFile),
    authorities: cacert === undefined ? null : () => readTextFile(cacert),
    addresses: addressesFrom(env),
  });
}

export function parserOf<Value>(schema: z.ZodType<Value>, expected: string): (text: string) => Value {
  return (text) => {
    const parsed = schema.safeParse(text);
    if (parsed.success) return parsed.data;
    throw new InvalidArgumentError(`Expected ${expected}.`);
  };
}
