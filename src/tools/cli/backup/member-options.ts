/** The options with which an archiver or a link reaches the members. */
import { basename } from 'node:path';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type * as z from 'zod';
import { wholeNumber } from '../../../api/settings.ts';
import { MACHINE_NAME } from '../../../api/tls.ts';
import { authorityOf } from '../../standalone/member-certificates.ts';
import { SECRET_FILE } from '../../standalone/store-folder.ts';
import { MemberClient } from '../../../backup/archive/member-client.ts';
import type { CommandContext } from '../../../system/command.ts';
import { addressesFrom } from '../address-book-file.ts';
import { parseAddress, readToken } from '../option-values.ts';
import { readTextFile } from '../../../system/text-file.ts';

const THIS_MACHINE = ['localhost', '127.0.0.1', '::1'];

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

export function memberAt(
  address: string,
  { tokenFile, cacert }: ConnectionOptions,
  { env }: Pick<CommandContext, 'env'>,
): MemberClient {
  const parsed = parseAddress(address);
  const derived = cacert === undefined ? derivedTrust(parsed.host, tokenFile) : null;
  return new MemberClient(parsed, {
    token: () => readToken(tokenFile),
    authorities: cacert === undefined ? derived && (() => derived.ca) : () => readTextFile(cacert),
    certificateName: derived?.servername,
    addresses: addressesFrom(env),
  });
}

/**
 * The token of `quorate serve` is its cluster secret, from which the authority of its machines follows. So they can be verified without
 * `--cacert`. Null for any other token, whose members may have no certificate, and if the call stays on this machine.
 */
export function derivedTrust(host: string, tokenFile: string): { readonly ca: string; readonly servername: string } | null {
  if (basename(tokenFile) !== SECRET_FILE || THIS_MACHINE.includes(host)) return null;
  return { ca: authorityOf(readToken(tokenFile)).certificate, servername: MACHINE_NAME };
}

export function parserOf<Value>(schema: z.ZodType<Value>, expected: string): (text: string) => Value {
  return (text) => {
    const parsed = schema.safeParse(text);
    if (parsed.success) return parsed.data;
    throw new InvalidArgumentError(`Expected ${expected}.`);
  };
}
