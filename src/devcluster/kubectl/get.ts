/** Implements `quorate-dev kubectl get`, which prints tables from the API server, or the objects themselves. */
import { Option } from '@commander-js/extra-typings';
import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { dump } from 'js-yaml';
import { apiVersionOf } from '../../api/api-version.ts';
import { withEqualSign } from '../../tools/cli/option-values.ts';
import { linesOf } from '../../base/lines.ts';
import { TableText } from '../../tools/inspect/view/server-table.ts';
import type { ServerTable } from '../../tools/inspect/view/server-table.ts';
import { pathOf, shownName, shownType } from './api-types.ts';
import type { ApiType } from './api-types.ts';
import { KubectlError, refusalOf } from './refusal.ts';
import { ask, call, targetsOf } from './session.ts';
import type { InSession, KubectlSession, StoredObject, Target } from './session.ts';
import { canonicalJson, stringAt, listAt } from '../../base/json.ts';

const OUTPUTS = ['json', 'yaml', 'wide', 'name'] as const;
type Output = (typeof OUTPUTS)[number];

const AS_TABLE = { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io,application/json' };

/** Commander sets `headers` to false for `--no-headers`. */
interface GetOptions {
  readonly output?: Output | undefined;
  readonly watch?: boolean | undefined;
  readonly allNamespaces?: boolean | undefined;
  readonly selector?: string | undefined;
  readonly headers: boolean;
  readonly showManagedFields?: boolean | undefined;
}

export function addGetCommand(kubectl: CommandUnknownOpts, inSession: InSession): void {
  kubectl
    .command('get')
    .description('print objects')
    .argument('<TYPE...>', 'TYPE, TYPE,TYPE, TYPE NAME … or TYPE/NAME …')
    .addOption(withEqualSign(new Option('-o, --output <FORMAT>', 'output format (default: a table)').choices(OUTPUTS)))
    .option('-w, --watch', 'print changes until Ctrl-C')
    .option('-A, --all-namespaces', 'print the objects of all namespaces')
    .addOption(withEqualSign(new Option('-l, --selector <SELECTOR>', 'print only objects with these labels')))
    .option('--no-headers', 'omit the first line of a table')
    .option('--show-managed-fields', 'include managed fields in json and yaml')
    .action((words, options) => inSession((session) => get(words, options, session)));
}

async function get(words: readonly string[], options: GetOptions, session: KubectlSession): Promise<void> {
  const { output, allNamespaces = false, watch = false } = options;
  const targets = targetsOf(session.types, words);
  if (allNamespaces && targets.some(({ name }) => name !== null)) {
    throw new KubectlError('error: a resource cannot be retrieved by name across all namespaces');
  }
  const namespace = allNamespaces ? null : session.namespace;
  if (watch && targets.length > 1) {
    throw new KubectlError('error: you may only specify a single resource type');
  }
  if (output === undefined || output === 'wide') {
    return printTables(options, session, targets, namespace);
  }
  const found = await Promise.all(targets.map(async (target) => objectsOf(options, session, target, namespace)));
  printObjects(options, session, found.flat(), output, targets.length === 1 && targets[0]?.name !== null);
  if (!watch) return;
  const target = requireTarget(targets[0]);
  const all = { ...target, name: null };
  const list = await call(session, { ...all, namespace }, { method: 'GET', query: queryOf(options, all) });
  const from = stringAt(list, 'metadata', 'resourceVersion') ?? '';
  for await (const { object } of changes(options, session, target, namespace, from, {}))
    printObjects(options, session, [object], output, true);
}

/** Returns the query for one object or for a list. */
function queryOf({ selector }: GetOptions, { name }: Target): Readonly<Record<string, string>> {
  if (selector === undefined) return {};
  if (name === null) return { labelSelector: selector };
  throw new KubectlError('error: name cannot be provided when a selector is specified');
}

async function printTables(
  options: GetOptions,
  session: KubectlSession,
  targets: readonly Target[],
  namespace: string | null,
): Promise<void> {
  const types = [...new Set(targets.map(({ type }) => type))];
  const printed: string[] = [];
  let failed: KubectlError | null = null;
  for (const type of types) {
    const table = new TableText({
      isWide: options.output === 'wide',
      showsNamespace: namespace === null && type.namespaced,
      namePrefix: types.length > 1 ? `${shownType(type)}/` : '',
      hidesHeader: !options.headers,
    });
    const lines: string[] = [];
    let resourceVersion = '';
    for (const target of targets.filter((one) => one.type === type)) {
      const answer = await ask(
        session,
        { ...target, namespace },
        { method: 'GET', query: queryOf(options, target), headers: AS_TABLE },
      );
      if (answer.status >= 300) {
        // Like kubectl, continue with the other objects.
        failed = refusalOf(answer);
        if (targets.length > 1) session.stderr.write(`${failed.message}\n`);
        continue;
      }
      const body = answer.body as ServerTable & { readonly metadata?: { readonly resourceVersion?: string } };
      resourceVersion = body.metadata?.resourceVersion ?? '';
      if ((body.rows ?? []).length > 0) lines.push(...table.lines(body));
    }
    if (lines.length > 0) printed.push(lines.map((line) => `${line}\n`).join(''));
    if (options.watch === true && failed === null) {
      session.stdout.write(printed.join(''));
      for await (const { object } of changes(options, session, requireTarget(targets[0]), namespace, resourceVersion, AS_TABLE))
        for (const line of table.lines(object)) session.stdout.write(`${line}\n`);
      return;
    }
  }
  session.stdout.write(printed.join('\n'));
  if (failed !== null) throw targets.length > 1 ? new KubectlError('') : failed;
  if (printed.length === 0) session.stderr.write(nothingText(types, namespace));
}

function requireTarget(target: Target | undefined): Target {
  if (target === undefined) throw new KubectlError('error: Required resource not specified.');
  return target;
}

function nothingText(types: readonly ApiType[], namespace: string | null): string {
  const isBelowNamespace = namespace !== null && types.every(({ namespaced }) => namespaced);
  return isBelowNamespace ? `No resources found in ${namespace} namespace.\n` : 'No resources found\n';
}

async function objectsOf(
  options: GetOptions,
  session: KubectlSession,
  target: Target,
  namespace: string | null,
): Promise<readonly StoredObject[]> {
  const body = await call(session, { ...target, namespace }, { method: 'GET', query: queryOf(options, target) });
  if (target.name !== null) return [body as StoredObject];
  const head = { apiVersion: apiVersionOf(target.type), kind: target.type.kind };
  return listAt(body, 'items').map((item) => ({ ...head, ...(item as StoredObject) }));
}

function printObjects(
  options: GetOptions,
  session: KubectlSession,
  objects: readonly StoredObject[],
  output: Exclude<Output, 'wide'>,
  isOne: boolean,
): void {
  const [first] = objects;
  if (output === 'name') {
    for (const object of objects) session.stdout.write(`${nameOf(session, object)}\n`);
    return;
  }
  const shown = objects.map((object) => (options.showManagedFields === true ? object : withoutManagedFields(object)));
  const value =
    isOne && first !== undefined ? shown[0] : { apiVersion: 'v1', items: shown, kind: 'List', metadata: { resourceVersion: '' } };
  session.stdout.write(objectText(value, output));
}

function nameOf({ types }: KubectlSession, { apiVersion, kind, metadata }: StoredObject): string {
  return shownName(types.ofKind(apiVersion, kind), metadata.name);
}

function withoutManagedFields(object: StoredObject): StoredObject {
  const { managedFields: _left, ...metadata } = object.metadata;
  return { ...object, metadata };
}

/** Sorts fields by name, like kubectl. */
function objectText(value: unknown, output: 'json' | 'yaml'): string {
  const ordered: unknown = JSON.parse(canonicalJson(value));
  return output === 'json'
    ? `${JSON.stringify(ordered, null, 4)}\n`
    : dump(ordered, { lineWidth: -1, noRefs: true, seqNoIndent: true, quoteStyle: 'double' });
}

interface WatchLine {
  readonly type: string;
  readonly object: ServerTable & StoredObject;
}

/** Yields changes until Ctrl-C or the end of the response. To watch a single object, it uses a field selector, like kubectl. */
async function* changes(
  options: GetOptions,
  session: KubectlSession,
  { type, name }: Target,
  namespace: string | null,
  resourceVersion: string,
  headers: Readonly<Record<string, string>>,
): AsyncGenerator<WatchLine> {
  const { server, signal } = session;
  const { selector } = options;
  const query = {
    watch: 'true',
    resourceVersion,
    ...(name === null ? {} : { fieldSelector: `metadata.name=${name}` }),
    ...(selector === undefined ? {} : { labelSelector: selector }),
  };
  try {
    const stream = await server.stream(pathOf({ type, namespace, name: null }), query, signal, headers);
    for await (const line of linesOf(stream)) {
      if (line.trim() === '') continue;
      const change = JSON.parse(line) as WatchLine;
      if (change.type === 'ERROR') throw refusalOf({ status: 500, body: change.object });
      if (change.type !== 'BOOKMARK') yield change;
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
