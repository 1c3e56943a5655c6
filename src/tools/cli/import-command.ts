import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { errorMessage } from '../../base/error-message.ts';
import { systemClock } from '../../system/clock.ts';
import { CommandError, EXIT_FAILED, UsageError } from '../../system/command.ts';
import type { CommandContext } from '../../system/command.ts';
import { certificateFile, wholeNumber } from './option-values.ts';
import { endpointOf, isAddress } from '../import/endpoint.ts';
import { HANGUP, runImport, runRestore } from '../import/import-run.ts';
import type { ImportResult } from '../import/import-run.ts';
import { Progress } from '../import/progress.ts';
import { Selection } from '../import/selection.ts';
import { readSecretText } from '../../system/text-file.ts';

const SOURCE_PASSWORD = 'QUORATE_SOURCE_PASSWORD or --source-password-file';
const TARGET_PASSWORD = 'REDISCLI_AUTH or --password-file';
const DATABASE_MAX = 65_535;
const databaseNumber = wholeNumber(0, DATABASE_MAX);

export function addImportCommand(program: CommandUnknownOpts, context: CommandContext): void {
  program
    .command('import')
    .description('copy all data from Redis or Valkey, while it keeps running, or from an RDB file')
    .argument('[SOURCE]', 'redis://HOST:PORT, or an RDB file')
    .requiredOption('--to <ADDRESS>', 'redis://HOST:PORT of any member, or rediss:// for TLS')
    .option('--once', 'stop as soon as the target is up to date, instead of following new writes')
    .addOption(new Option('--replace', 'overwrite keys that the target already has').conflicts('skipExisting'))
    .option('--skip-existing', 'keep keys that the target already has; only for RDB files')
    .option('--database <NUMBER...>', 'import only these databases', (text, previous?: number[]) => [
      ...(previous ?? []),
      databaseNumber(text),
    ])
    .option('--key <PATTERN...>', 'import only keys that match one of these patterns, such as "user:*"')
    .option('--verify [KEYS]', 'then compare all keys, or a random sample of this size', wholeNumber(1, Number.MAX_SAFE_INTEGER))
    .option('--verify-only', 'compare, but copy nothing')
    .option('--allow-other-keys', 'keys that only the target has do not fail the comparison')
    .option('--restore-ttls', 'let keys expire again after a live import was killed; takes no SOURCE')
    .option('--report <FILE>', 'save the list of everything that was not imported or differs, as JSON lines')
    .option('--source-password-file <FILE>', 'file with the password of the source')
    .option('--password-file <FILE>', 'file with the password of the target')
    .option('--source-cacert <FILE>', 'certificate authorities of a rediss:// source', certificateFile)
    .option('--cacert <FILE>', 'certificate authorities of a rediss:// target', certificateFile)
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
The source sends its data as to a new replica, then every new write. Stop your applications, press
Ctrl-C here, and start them with the new address: nothing is lost. Until the import ends, keys
expire in the target only when the source deletes them.

For a Redis Cluster, run one import with --replace for each primary, all at the same time.

Passwords can also be part of the address, or in QUORATE_SOURCE_PASSWORD and REDISCLI_AUTH (target).
The exit code is 1 if something could not be imported or differs, or if writes still arrive.

Examples:
  quorate import redis://old-redis:6379 --to redis://orders:6379 --verify
  quorate import dump.rdb --to redis://localhost:6379`,
    )
    .action(async (source, options) => {
      const sourcePassword = passwordFrom(options.sourcePasswordFile, context.env['QUORATE_SOURCE_PASSWORD']);
      const targetPassword = passwordFrom(options.passwordFile, context.env['REDISCLI_AUTH']);
      const target = { ...endpointOf(options.to, targetPassword, options.cacert), passwordPlaces: TARGET_PASSWORD };
      // Ctrl-C also ends `tee`, and a terminal can close. The import must still write the rest and restore the TTLs.
      for (const output of [context.stdout, context.stderr]) output.on('error', () => undefined);
      const clock = context.clock ?? systemClock;
      const progress = new Progress(context, clock);
      if (options.restoreTtls === true) {
        if (source !== undefined) throw new UsageError('--restore-ttls takes no SOURCE');
        const restored = await runRestore(target, clock, progress);
        context.stdout.write(
          options.json === true ? `${JSON.stringify({ restored }, null, 2)}\n` : `Restored ${restored} TTLs.\n`,
        );
        return;
      }
      if (source === undefined) throw new UsageError("missing required argument 'SOURCE'");
      const isServer = isAddress(source);
      if (!isServer && !existsSync(source)) throw missingSource(source);
      if (isServer && options.skipExisting === true) {
        throw new UsageError('--skip-existing works only for RDB files: later writes could change the existing keys');
      }
      const plan = {
        source: isServer
          ? { ...endpointOf(source, sourcePassword, options.sourceCacert), passwordPlaces: SOURCE_PASSWORD }
          : { file: source },
        target,
        selection: new Selection(options.database ?? null, options.key ?? null),
        existing: options.replace === true ? ('replace' as const) : options.skipExisting === true ? ('skip' as const) : null,
        allowsOtherKeys: options.allowOtherKeys === true,
        once: options.once === true,
        compare:
          typeof options.verify === 'number'
            ? options.verify
            : options.verify === true || options.verifyOnly === true
              ? Infinity
              : 0,
        compareOnly: options.verifyOnly === true,
        report: options.report ?? null,
      };
      if (isServer && new URL(source).pathname === '/0' && options.database === undefined)
        progress.say('warning: /0 in the address is ignored, so all databases are included; --database 0 selects only that one');
      const { signal, release } = interruption(context);
      try {
        const result = await runImport(plan, { clock, progress, signal });
        context.stdout.write(options.json === true ? jsonOf(result) : textOf(result, plan.compareOnly));
        if (result.failure !== null) throw result.failure;
        if (result.problems.count > 0) throw new CommandError(EXIT_FAILED);
      } finally {
        release();
      }
    });
}

function missingSource(source: string): Error {
  const advice = 'the address of a server must start with redis://, such as redis://old-redis:6379';
  // Don't repeat an address: it may contain a password.
  if (/:\d+$|:.*@/.test(source)) return new UsageError(advice);
  return new Error(`file not found: ${resolve(source)}${/\.rdb$/i.test(source) ? '' : `; ${advice}`}`);
}

export function passwordFrom(file: string | undefined, fromEnvironment: string | undefined): string | null {
  if (file === undefined) return fromEnvironment === undefined || fromEnvironment === '' ? null : fromEnvironment;
  try {
    return readSecretText(file);
  } catch (error) {
    throw new Error(`failed to read the password file ${file}: ${errorMessage(error)}`, { cause: error });
  }
}

interface Interruption {
  readonly signal: AbortSignal;
  readonly release: () => void;
}

/** The first Ctrl-C finishes the import, the second one ends the process. */
function interruption({ signal }: CommandContext): Interruption {
  if (signal !== undefined) return { signal, release: () => undefined };
  const controller = new AbortController();
  const stop = (): void => {
    if (controller.signal.aborted) process.exit(EXIT_FAILED);
    controller.abort();
  };
  // A closed terminal can cause several SIGHUPs, so they never count as the second Ctrl-C.
  const hangUp = (): void => controller.abort(HANGUP);
  process.on('SIGHUP', hangUp);
  process.on('SIGINT', stop);
  process.on('SIGTERM', stop);
  return {
    signal: controller.signal,
    release: () => {
      process.off('SIGHUP', hangUp);
      process.off('SIGINT', stop);
      process.off('SIGTERM', stop);
    },
  };
}

function jsonOf({ problems, failure, ...totals }: ImportResult): string {
  return `${JSON.stringify({ ...totals, problems: problems.count, error: failure?.message }, null, 2)}\n`;
}

function textOf(
  { keys, skipped, expired, commands, compared, changing, onlyInTarget, lostReplies, problems }: ImportResult,
  compareOnly: boolean,
): string {
  const lines = compareOnly ? [] : [`Imported ${keys} keys${commands === 0 ? '' : ` and ${commands} later writes`}.`];
  if (skipped > 0) lines.push(`Kept ${skipped} keys that the target already had.`);
  if (expired > 0) lines.push(`Left out ${expired} keys that had expired.`);
  if (compared > 0) lines.push(`Compared ${compared} keys.`);
  if (changing > 0) lines.push(`Couldn't compare ${changing} keys, because they kept changing in the source.`);
  if (onlyInTarget > 0) lines.push(`At least ${onlyInTarget} keys exist only in the target.`);
  if (lostReplies > 0 && compared === 0) {
    lines.push(`The replies to ${lostReplies} writes were lost with the connection; use --verify-only to check them.`);
  }
  if (problems.count > 0) lines.push(`Not imported, or different: ${problems.count}`, ...problems.lines());
  return `${lines.join('\n')}\n`;
}
