/** The options that the `archive` commands share. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import * as z from 'zod';
import { Archive } from '../../../backup/archive/archive.ts';
import { BUCKET_ADDRESSES, openBucket } from '../../../backup/archive/buckets/open.ts';
import { KEY_CHARACTERS_MIN, sealedStore } from '../../../backup/archive/sealed-store.ts';
import { folderStore } from '../../../backup/archive/store.ts';
import { UsageError } from '../../../system/command.ts';
import type { CommandContext } from '../../../system/command.ts';
import { readSecretText } from '../../../system/text-file.ts';

interface StorageOptions {
  readonly endpoint?: string;
  readonly region: string;
  readonly credentials?: string;
  readonly keys?: string;
}

type Location = readonly [argument: '<ARCHIVE>' | '<SOURCE>', summary: string];
const ARCHIVE: Location = ['<ARCHIVE>', `a folder, ${BUCKET_ADDRESSES}`];

export function storageCommand(parent: CommandUnknownOpts, name: string, [argument, summary]: Location = ARCHIVE) {
  return parent
    .command(name)
    .argument(argument, summary)
    .option('--endpoint <URL>', 'server of the bucket (default: that of Amazon, Google or Microsoft)')
    .option('--region <REGION>', 'region of an S3 bucket', 'us-east-1')
    .option(
      '--credentials <FOLDER>',
      'folder with the files AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, credentials.json for Google, or AZURE_STORAGE_KEY (default: the environment variables of the cloud)',
    )
    .option('--keys <FOLDER>', 'folder with the encryption key in the file "key", and earlier keys in other files');
}

export function restoringCommand(parent: CommandUnknownOpts, name: string, location?: Location) {
  return storageCommand(parent, name, location)
    .option('--time <TIME>', 'time to restore to, such as 2026-03-01T14:30:00Z (default: the latest)', timeMsOf)
    .addOption(new Option('--backup <NAME>', 'name or ID of a backup to restore, without later writes').conflicts('time'))
    .option('--cluster-id <ID>', 'cluster to restore, if the archive has several');
}

export function timeMsOf(text: string): number {
  if (z.iso.datetime({ offset: true }).safeParse(text).success) return Date.parse(text);
  throw new InvalidArgumentError('Expected a time with a zone, such as 2026-03-01T14:30:00Z.');
}

export async function openArchive(location: string, options: StorageOptions, { env }: CommandContext): Promise<Archive> {
  const keys = (): readonly Buffer[] => (options.keys === undefined ? [] : keysIn(options.keys));
  if (!location.includes('://')) return new Archive(sealedStore(folderStore(resolve(location)), keys));
  const { endpoint, region, credentials: folder } = options;
  const secret = folder === undefined ? undefined : (name: string): string => credentialIn(join(folder, name));
  const bucket = await openBucket(location, { endpoint, region, secret, env });
  if (bucket === null)
    throw new UsageError(
      `ARCHIVE must be a folder, ${BUCKET_ADDRESSES}, with only letters, digits, ".", "_" and "-" (got ${location})`,
    );
  return new Archive(sealedStore(bucket, keys));
}

/** Empty if the file is missing. */
function credentialIn(file: string): string {
  return existsSync(file) ? readSecretText(file) : '';
}

function keysIn(folder: string): readonly Buffer[] {
  if (!existsSync(join(folder, 'key')))
    throw new Error(`the encryption keys must be in a folder with the file "key" (got ${folder})`);
  // Kubernetes keeps its own folders in a mounted Secret.
  const earlier = readdirSync(folder).filter((name) => name !== 'key' && !name.startsWith('.'));
  const keys = ['key', ...earlier].map((name) => Buffer.from(contentOf(join(folder, name)), 'latin1'));
  const length = keys[0]?.length ?? 0;
  if (length < KEY_CHARACTERS_MIN)
    throw new Error(`the encryption key "key" must have at least ${KEY_CHARACTERS_MIN} characters (got ${length})`);
  return keys;
}

/** Empty if the file is missing. Latin-1 keeps every byte of a binary key. */
function contentOf(file: string): string {
  return existsSync(file) ? readFileSync(file, 'latin1').replace(/\r?\n$/, '') : '';
}
