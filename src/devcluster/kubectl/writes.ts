/** Implements `quorate-dev kubectl apply`, `scale`, `delete` and `patch`, with the same output as kubectl. */
import { Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { load } from 'js-yaml';
import { errorMessage } from '../../base/error-message.ts';
import { pause } from '../../base/timing.ts';
import { wholeNumber, withEqualSign } from '../../tools/cli/option-values.ts';
import { shownType } from './api-types.ts';
import type { Place } from './api-types.ts';
import { objectsIn } from './files.ts';
import type { ReadObject } from './files.ts';
import { KubectlError, refusalOf } from './refusal.ts';
import { ask, call, printResult, targetsOf } from './session.ts';
import type { InSession, KubectlSession, StoredObject } from './session.ts';
import { PATCH_TYPES } from '../model/request.ts';
import { listAt } from '../../base/json.ts';

/** kubectl's own field manager, so that users can install kubectl later and keep managing the same objects. */
const APPLY_MANAGER = 'kubectl-client-side-apply';
const MANAGER = 'kubectl';
const DELETION_POLL_MS = 200;

export function addApplyCommand(kubectl: CommandUnknownOpts, inSession: InSession): void {
  kubectl
    .command('apply')
    .description('create or change the objects in a file')
    .addOption(withEqualSign(new Option('-f, --filename <FILE...>', 'a file, a folder, or - for stdin').makeOptionMandatory()))
    .action(({ filename }) =>
      inSession(async (session) => {
        for (const read of await objectsIn(filename, session.stdin)) {
          const { type } = placeOf(session, read.object);
          printResult(session, { type, name: read.object.metadata.name }, await applied(session, read));
        }
      }),
    );
}

export type Applied = 'created' | 'configured' | 'unchanged';

/** Uses server-side apply with force, so the file also replaces fields that another manager has set. @throws KubectlError */
export async function applied(session: ApplySession, { source, object }: ReadObject): Promise<Applied> {
  const place = placeOf(session, object);
  const before = await ask(session, place, { method: 'GET' });
  if (before.status >= 300 && before.status !== 404) throw refusalOf(before);
  const during = `error when ${before.status === 404 ? 'creating' : 'applying patch to'} "${source}"`;
  const body = { ...object, metadata: { ...metadataOf(place, object), annotations: annotationsOf(place, object) } };
  const headers = { 'content-type': PATCH_TYPES.apply };
  const query = { fieldManager: APPLY_MANAGER, force: 'true', fieldValidation: 'Strict' };
  const after = await call(session, place, { method: 'PATCH', query, headers, body }, during);
  if (before.status === 404) return 'created';
  return versionOf(before.body) === versionOf(after) ? 'unchanged' : 'configured';
}

function metadataOf({ namespace }: Place, { metadata }: StoredObject): StoredObject['metadata'] {
  return namespace === null ? metadata : { ...metadata, namespace };
}

/** Adds the last applied configuration, which kubectl needs to apply the same file later. */
function annotationsOf(place: Place, object: StoredObject): Readonly<Record<string, unknown>> {
  const { annotations = {} } = object.metadata as { readonly annotations?: Readonly<Record<string, unknown>> };
  const metadata = { annotations, ...metadataOf(place, object) };
  return { ...annotations, [LAST_APPLIED]: `${JSON.stringify({ ...object, metadata })}\n` };
}

const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** The part of a session that `applied` needs. */
export type ApplySession = Pick<KubectlSession, 'server' | 'types' | 'namespace'>;

function placeOf(session: ApplySession, { apiVersion, kind, metadata }: StoredObject): Place & { readonly name: string } {
  const type = session.types.ofKind(apiVersion, kind);
  const namespace = type.namespaced ? (metadata.namespace ?? session.namespace) : null;
  return { type, namespace, name: metadata.name };
}

function versionOf(body: unknown): string | undefined {
  return (body as StoredObject | null)?.metadata.resourceVersion;
}

export function addScaleCommand(kubectl: CommandUnknownOpts, inSession: InSession): void {
  kubectl
    .command('scale')
    .description('change the number of replicas')
    .argument('<TYPE/NAME...>', 'TYPE NAME or TYPE/NAME')
    .requiredOption('--replicas <COUNT>', 'number of replicas', wholeNumber(0, 2 ** 31 - 1))
    .action((words, { replicas }) => inSession((session) => scale(words, replicas, session)));
}

async function scale(words: readonly string[], replicas: number, session: KubectlSession): Promise<void> {
  for (const { type, name } of targetsOf(session.types, words)) {
    if (name === null) throw new KubectlError('error: resource(s) were provided, but no name was specified');
    const place = { type, namespace: session.namespace, name, subresource: 'scale' };
    const headers = { 'content-type': PATCH_TYPES.merge };
    await call(session, place, { method: 'PATCH', query: { fieldManager: MANAGER }, headers, body: { spec: { replicas } } });
    printResult(session, { type, name }, 'scaled');
  }
}

interface PatchOptions {
  readonly patch: string;
  readonly type: keyof typeof PATCH_TYPES;
  readonly subresource?: string | undefined;
}

export function addPatchCommand(kubectl: CommandUnknownOpts, inSession: InSession): void {
  kubectl
    .command('patch')
    .description('change fields of an object')
    .argument('<TYPE/NAME...>', 'TYPE NAME or TYPE/NAME')
    .addOption(withEqualSign(new Option('-p, --patch <PATCH>', 'the patch as JSON or YAML').makeOptionMandatory()))
    .addOption(new Option('--type <TYPE>', 'type of the patch').choices(['strategic', 'merge', 'json']).default('strategic'))
    .addOption(new Option('--subresource <NAME>', 'change only this part').choices(['status', 'scale']))
    .action((words, options) => inSession((session) => patch(words, options, session)));
}

async function patch(words: readonly string[], options: PatchOptions, session: KubectlSession): Promise<void> {
  const { type: kind, subresource } = options;
  const headers = { 'content-type': PATCH_TYPES[kind] };
  const body = patchIn(options.patch);
  for (const { type, name } of targetsOf(session.types, words)) {
    if (name === null) throw new KubectlError('error: resource(s) were provided, but no name was specified');
    const place = { type, namespace: session.namespace, name };
    const before = await call(session, place, { method: 'GET' });
    const after = await call(
      session,
      { ...place, ...(subresource === undefined ? {} : { subresource }) },
      { method: 'PATCH', query: { fieldManager: 'kubectl-patch' }, headers, body },
    );
    printResult(session, { type, name }, versionOf(before) === versionOf(after) ? 'patched (no change)' : 'patched');
  }
}

function patchIn(text: string): object {
  try {
    const value = load(text);
    if (typeof value === 'object' && value !== null) return value;
  } catch (error) {
    throw new KubectlError(`error: unable to parse "${text}": ${errorMessage(error)}`);
  }
  throw new KubectlError(`error: unable to parse "${text}": it is not an object`);
}

interface DeleteOptions {
  readonly filename?: readonly string[] | undefined;
  readonly selector?: string | undefined;
  readonly all?: boolean | undefined;
  readonly wait: 'true' | 'false';
  readonly gracePeriod?: number | undefined;
  readonly now?: boolean | undefined;
  readonly force?: boolean | undefined;
  readonly ignoreNotFound?: boolean | undefined;
}

export function addDeleteCommand(kubectl: CommandUnknownOpts, inSession: InSession): void {
  kubectl
    .command('delete')
    .description('delete objects and wait until they are gone')
    .argument('[TYPE/NAME...]', 'TYPE NAME …, TYPE/NAME …, or TYPE with -l or --all')
    .addOption(withEqualSign(new Option('-f, --filename <FILE...>', 'delete the objects in a file; - is stdin')))
    .addOption(withEqualSign(new Option('-l, --selector <SELECTOR>', 'delete only objects with these labels')))
    .option('--all', 'delete all objects of the type in the namespace')
    .addOption(new Option('--wait <BOOLEAN>', 'wait until the objects are gone').choices(['true', 'false']).default('true'))
    .option('--grace-period <SECONDS>', 'time that a pod gets to stop', wholeNumber(0, 2 ** 31 - 1))
    .option('--now', 'same as --grace-period 1')
    .option('--force', 'with --grace-period 0: delete the object immediately')
    .option('--ignore-not-found', 'succeed if an object does not exist')
    .action((words, options) => inSession((session) => remove(words, options, session)));
}

interface DeletedObject extends Place {
  readonly name: string;
  readonly uid: string | undefined;
}

async function remove(words: readonly string[], options: DeleteOptions, session: KubectlSession): Promise<void> {
  const body = deleteOptions(options);
  if (body['gracePeriodSeconds'] === 0) {
    session.stderr.write(
      'Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. ' +
        'The resource may continue to run on the cluster indefinitely.\n',
    );
  }
  const places = options.filename
    ? (await objectsIn(options.filename, session.stdin)).map(({ object }) => placeOf(session, object))
    : await placesOf(words, options, session);
  const deleted: DeletedObject[] = [];
  let failed = false;
  for (const place of places) {
    const before = await ask(session, place, { method: 'GET' });
    const answer = before.status >= 300 ? before : await ask(session, place, { method: 'DELETE', body });
    if (answer.status === 404 && options.ignoreNotFound === true) continue;
    if (answer.status >= 300) {
      failed = true;
      session.stderr.write(`${refusalOf(answer).message}\n`);
      continue;
    }
    const how = body['gracePeriodSeconds'] === 0 ? 'force deleted' : 'deleted';
    session.stdout.write(`${shownType(place.type)} "${place.name}" ${how}\n`);
    deleted.push({ ...place, uid: (before.body as StoredObject).metadata.uid });
  }
  if (places.length === 0) session.stdout.write('No resources found\n');
  if (options.wait === 'true') for (const one of deleted) await waitForDeletion(session, one);
  if (failed) throw new KubectlError('');
}

function deleteOptions({ gracePeriod, now = false, force = false }: DeleteOptions): Readonly<Record<string, unknown>> {
  const gracePeriodSeconds = gracePeriod ?? (now ? 1 : force ? 0 : undefined);
  if (gracePeriodSeconds === 0 && !force) {
    throw new KubectlError('error: --grace-period 0 deletes an object immediately and requires --force');
  }
  const head = { apiVersion: 'v1', kind: 'DeleteOptions', propagationPolicy: 'Background' };
  return gracePeriodSeconds === undefined ? head : { ...head, gracePeriodSeconds };
}

async function placesOf(
  words: readonly string[],
  { selector, all: isAll = false }: DeleteOptions,
  session: KubectlSession,
): Promise<readonly (Place & { readonly name: string })[]> {
  const targets = targetsOf(session.types, words);
  const found: (Place & { readonly name: string })[] = [];
  for (const { type, name } of targets) {
    if (name !== null) {
      if (selector !== undefined) throw new KubectlError('error: name cannot be provided when a selector is specified');
      found.push({ type, namespace: session.namespace, name });
      continue;
    }
    if (selector === undefined && !isAll) {
      throw new KubectlError('error: resource(s) were provided, but no name was specified');
    }
    const place = { type, namespace: session.namespace, name };
    const list = await call(session, place, { method: 'GET', query: selector === undefined ? {} : { labelSelector: selector } });
    found.push(...listAt(list, 'items').map((item) => ({ ...place, name: (item as StoredObject).metadata.name })));
  }
  return found;
}

/** Waits until the object is gone, or until a new object has taken its name. */
async function waitForDeletion(session: KubectlSession, { uid, ...place }: DeletedObject): Promise<void> {
  do {
    const answer = await ask(session, place, { method: 'GET' });
    if (answer.status === 404 || (answer.status < 300 && (answer.body as StoredObject).metadata.uid !== uid)) return;
  } while (await pause(session.clock, DELETION_POLL_MS, session.signal));
}
