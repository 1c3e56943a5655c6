/** `quorate archive run` and `seed`: the two programs of an archiver's pod. */
import { readFileSync } from 'node:fs';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import type { Logger } from 'pino';
import type * as z from 'zod';
import { DAMAGED_OBJECTS, RECOVERY_WINDOW } from '../../api/archive-fields.ts';
import { clusterId, memberId } from '../../api/identity.ts';
import { variableOf, wholeNumber } from '../../api/settings.ts';
import { Archiver } from '../../backup/archive/archiver.ts';
import { MemberClient } from '../../backup/archive/member-client.ts';
import { Restorer } from '../../backup/archive/restorer.ts';
import { ALL_ADDRESSES } from '../../base/address-book.ts';
import { PROTOCOL_NAMES } from '../../base/protocol-name.ts';
import { systemClock } from '../../system/clock.ts';
import { systemRandom } from '../../system/random.ts';
import { addressesFrom } from '../address-book-file.ts';
import type { CommandContext } from '../../system/command.ts';
import { openLog, stopOnSignal } from '../process.ts';
import { parseAddress, readToken } from './snapshot-save-command.ts';
import { openArchive, restoringCommand, storageCommand } from './archive-options.ts';

const HOUR_MS = 3_600_000;

const TOKEN_FILE = new Option('--token-file <FILE>', 'file with the admin token of the cluster').makeOptionMandatory();
const CA_FILE = new Option('--cacert <FILE>', 'connect to members with TLS, and trust these certificates');
const PORT = new Option('--port <PORT>', 'serve /healthz and /readyz, on QUORATE_HOST or all addresses').argParser(
  parserOf(wholeNumber(0, 65_535), 'a port'),
);

interface ConnectionOptions {
  readonly tokenFile: string;
  readonly cacert?: string;
  readonly port?: number;
}

export function addRunCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  storageCommand(parent, 'run')
    .description('archive and verify backups and the log until stopped')
    .requiredOption('--address <HOST:PORT...>', 'HTTP addresses of all members')
    .addOption(TOKEN_FILE)
    .addOption(CA_FILE)
    .addOption(PORT)
    .addOption(
      new Option('--recovery-window <AGE>', 'how far back you can restore').argParser(windowMsOf).default(windowMsOf('7d'), '7d'),
    )
    .option('--log-interval <SECONDS>', 'time between uploads of the log', parserOf(wholeNumber(1, 300), '1 to 300'), 10)
    .action(async (location, options) => {
      const log = openLog('info').child({ role: 'archiver' });
      const archiver = new Archiver({
        archive: await openArchive(location, options, context),
        members: options.address.map((address) => memberAt(address, options, context)),
        logIntervalMs: options.logInterval * 1000,
        recoveryWindowMs: options.recoveryWindow,
        clock: systemClock,
        random: systemRandom,
        log,
      });
      await serve(archiver, options, log, context);
    });
}

export function addSeedCommand(parent: CommandUnknownOpts, context: CommandContext): void {
  restoringCommand(parent, 'seed')
    .description('restore an archive into an empty, running member')
    .requiredOption('--address <HOST:PORT>', 'HTTP address of the member')
    .requiredOption('--member-id <ID>', 'its ID, from /status', parserOf(memberId(), '16 hex digits'))
    .requiredOption(
      '--new-cluster-id <ID>',
      'ID of the new cluster',
      parserOf(clusterId(), '1 to 63 letters, digits, ".", "_" or "-"'),
    )
    .addOption(new Option('--protocol <NAME>', 'protocol of the new cluster').choices(PROTOCOL_NAMES))
    .addOption(
      new Option('--damaged-objects <ACTION>', 'what to do if the content of an S3 object is damaged')
        .choices(DAMAGED_OBJECTS)
        .default('Fail'),
    )
    .addOption(TOKEN_FILE)
    .addOption(CA_FILE)
    .addOption(PORT)
    .action(async (location, options) => {
      const log = openLog('info').child({ role: 'archiver' });
      const restorer = new Restorer({
        archive: await openArchive(location, options, context),
        target: { ...options, timeMs: options.time },
        member: memberAt(options.address, options, context),
        cluster: { memberId: options.memberId, clusterId: options.newClusterId, protocol: options.protocol },
        skipsDamaged: options.damagedObjects === 'Skip',
        clock: systemClock,
        log,
      });
      await serve(restorer, options, log, context);
    });
}

function memberAt(address: string, { tokenFile, cacert }: ConnectionOptions, { env }: CommandContext): MemberClient {
  return new MemberClient(parseAddress(address), {
    token: () => readToken(tokenFile),
    authorities: cacert === undefined ? null : () => readFileSync(cacert, 'utf8'),
    addresses: addressesFrom(env),
  });
}

/** With a port, the process outlives its task, so that the operator can read the result. */
async function serve(
  task: Archiver | Restorer,
  { tokenFile, port }: ConnectionOptions,
  log: Logger,
  { env }: CommandContext,
): Promise<void> {
  const { serveReports } = await import('../../backup/archive/server.ts');
  const host = env[variableOf('host')] ?? ALL_ADDRESSES;
  const server =
    port === undefined ? null : await serveReports(task, () => readToken(tokenFile), addressesFrom(env)({ host, port }));
  const aborter = new AbortController();
  const done = task.run(aborter.signal);
  const { stopped } = stopOnSignal(async () => {
    aborter.abort();
    await done;
    server?.close().closeAllConnections();
  }, log);
  await (server ? stopped : done);
}

function windowMsOf(text: string): number {
  if (RECOVERY_WINDOW.test(text)) return Number.parseInt(text) * (text.endsWith('d') ? 24 : 1) * HOUR_MS;
  throw new InvalidArgumentError('Expected hours or days, such as 36h or 30d.');
}

function parserOf<Value>(schema: z.ZodType<Value>, expected: string): (text: string) => Value {
  return (text) => {
    const parsed = schema.safeParse(text);
    if (parsed.success) return parsed.data;
    throw new InvalidArgumentError(`Expected ${expected}.`);
  };
}
