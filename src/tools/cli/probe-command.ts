import { get } from 'node:http';
import type { RequestOptions } from 'node:http';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { ResolveAddress } from '../../base/address-book.ts';
import { addressesFrom } from './address-book-file.ts';
import { CommandError, EXIT_FAILED, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';

const PROBE_TIMEOUT_MS = 5000;
const HTTP_PORT = 80;

/** For health checks in images without an HTTP client. */
export function addProbeCommand(program: CommandUnknownOpts, { env, stdout }: CommandContext): void {
  program
    .command('probe')
    .description('exit with code 0 if a URL returns a 2xx status (for health checks)')
    .argument('<URL>', 'for example http://localhost:8080/readyz')
    .action(async (url) => {
      const status = await new Promise<number>((resolve, reject) => {
        const request = get(...resolveUrl(url, addressesFrom(env)), (response) => {
          response.resume();
          resolve(response.statusCode ?? 0);
        });
        request.on('timeout', () => request.destroy(new Error(`timed out after ${PROBE_TIMEOUT_MS / 1000} s`)));
        request.on('error', reject);
      });
      stdout.write(`${url}: ${status}\n`);
      if (status < 200 || status > 299) throw new CommandError(EXIT_FAILED);
    });
}

/** Resolves the address with the address book; the header Host stays the same. */
function resolveUrl(text: string, addresses: ResolveAddress): [URL, RequestOptions] {
  if (!URL.canParse(text) || !text.startsWith('http://')) throw new UsageError(`URL must be an http:// address (got ${text})`);
  const url = new URL(text);
  const { host } = url;
  const address = addresses({ host: url.hostname, port: Number(url.port === '' ? HTTP_PORT : url.port) });
  url.hostname = address.host;
  url.port = String(address.port);
  return [url, { timeout: PROBE_TIMEOUT_MS, headers: { host } }];
}
