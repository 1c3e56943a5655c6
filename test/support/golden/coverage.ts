/**
 * Lists which parts of the API a program uses, as short lines that can be compared: each verb with its resource and kind of patch, each
 * query parameter, each field of a field selector, and each field of a body. For programs, the lines come from the API server's audit log.
 * For the golden calls, they come from the lists of calls.
 */
import { readFileSync } from 'node:fs';
import { parseResourcePath, verbOf } from '../../../src/devcluster/model/request.ts';
import type { CallList, CallStep } from './steps.ts';
import { CONTENT_TYPES, NOT_COMPARED_PATH } from './steps.ts';

/** The fields of an audit event (audit.k8s.io/v1) that are used here. */
export interface AuditEvent {
  readonly verb: string;
  readonly requestURI: string;
  readonly userAgent?: string;
  readonly objectRef?: { readonly resource?: string; readonly apiGroup?: string; readonly subresource?: string };
  readonly responseStatus?: { readonly code?: number };
  readonly requestObject?: unknown;
}

const PROGRAMS: readonly (readonly [RegExp, string])[] = [
  [/^quorate-operator\//, 'operator'],
  [/^kubectl-quorate\//, 'plugin'],
  [/^kubectl\//, 'kubectl'],
  [/^Helm\//, 'helm'],
];

/** Objects whose keys are chosen by users. */
const MAPS: ReadonlySet<string> = new Set([
  'labels',
  'annotations',
  'matchLabels',
  'nodeSelector',
  'data',
  'stringData',
  'requests',
  'limits',
  'capacity',
  'hard',
]);
/** Fields whose content is not listed, because it has a structure of its own. */
const WHOLE: ReadonlySet<string> = new Set(['openAPIV3Schema', 'managedFields']);

/** Null if none of the programs sent the request, or if it addresses no resource. */
export function programOf({ userAgent = '', objectRef }: AuditEvent): string | null {
  if (objectRef?.resource === undefined) return null;
  return PROGRAMS.find(([pattern]) => pattern.test(userAgent))?.[1] ?? null;
}

/**
 * Lists all lines that programs used, sorted, with the programs. Requests before Helm's first one belong to the setup of the cluster and
 * are skipped.
 */
export function usedIn(log: string): ReadonlyMap<string, readonly string[]> {
  const events = log
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as AuditEvent);
  const from = events.findIndex((event) => programOf(event) === 'helm');
  const used = new Map<string, Set<string>>();
  for (const event of from === -1 ? [] : events.slice(from)) {
    const program = programOf(event);
    if (program === null) continue;
    for (const line of usedBy(event)) used.set(line, (used.get(line) ?? new Set()).add(program));
  }
  const lines = [...used].sort(([left], [right]) => (left < right ? -1 : 1));
  return new Map(lines.map(([line, programs]) => [line, [...programs].sort()]));
}

/** Lines that were used but that no list of calls covers. */
export function uncovered(used: Iterable<string>, lists: readonly CallList[]): readonly string[] {
  const known = new Set([...coveredBy(lists), ...notCompared().flatMap(({ lines }) => lines)]);
  return [...used].filter((line) => !known.has(line));
}

/** Lines that no call covers, all for the same reason. */
export interface NotCompared {
  readonly lines: readonly string[];
  /** The tests that cover them on a devcluster instead. Empty only if the file says that a devcluster never gets such requests. */
  readonly tests: readonly { readonly file: string; readonly name: string }[];
}

/** @throws if a section names no test and does not say `Not on a devcluster.` */
export function notCompared(): readonly NotCompared[] {
  const sections = readFileSync(NOT_COMPARED_PATH, 'utf8').split(/\n\n+/);
  return sections.flatMap((section) => {
    const lines = linesOf(section);
    if (lines.length === 0) return [];
    const tests = [...section.matchAll(/^# Tested: (\S+), '(.+)'$/gm)].map(([, file = '', name = '']) => ({ file, name }));
    const isNever = /^# Not on a devcluster\.$/m.test(section);
    if ((tests.length === 0) !== isNever) throw new Error(`no devcluster test is named for:\n${section}`);
    return [{ lines, tests }];
  });
}

/** Returns the lines without comments, and without the program names after the tab. */
export function linesOf(text: string): readonly string[] {
  return text.split('\n').flatMap((line) => (line === '' || line.startsWith('#') ? [] : [line.split('\t')[0] ?? '']));
}

export function usedBy({ verb, requestURI, objectRef, requestObject }: AuditEvent): readonly string[] {
  const { apiGroup = '', resource = '', subresource } = objectRef ?? {};
  const query = new URL(requestURI, 'http://api').searchParams;
  const what = named(apiGroup, resource, subresource);
  // The log doesn't tell a merge patch from a strategic one. The body of an apply has an `apiVersion`.
  const isApply = typeof requestObject === 'object' && requestObject !== null && 'apiVersion' in requestObject;
  const kind = Array.isArray(requestObject) ? 'json' : isApply && query.has('fieldManager') ? 'apply' : 'merge';
  // The API server drops the status of new objects, so the log shows it as empty.
  const isObject = typeof requestObject === 'object' && requestObject !== null && !Array.isArray(requestObject);
  const body = verb === 'create' && isObject ? { ...requestObject, status: undefined } : requestObject;
  return lines(verb, what, verb === 'patch' ? kind : null, query, body);
}

export function coveredBy(lists: readonly CallList[]): ReadonlySet<string> {
  const covered = new Set<string>();
  for (const step of lists.flatMap(({ steps }) => steps)) {
    if (step.type === 'until') continue;
    const call: Pick<CallStep, 'method' | 'contentType' | 'body'> =
      step.type === 'watch' ? { method: 'GET', contentType: CONTENT_TYPES.json, body: null } : step;
    const url = new URL(step.path, 'http://api');
    const place = parseResourcePath(url.pathname);
    if (place === null) throw new Error(`no path of a resource: ${step.path}`);
    const verb = step.type === 'watch' ? 'watch' : verbOf(call.method, place);
    if (step.type === 'watch') url.searchParams.set('watch', 'true');
    const patches: Readonly<Record<string, string>> = {
      [CONTENT_TYPES['json patch']]: 'json',
      [CONTENT_TYPES.apply]: 'apply',
      [CONTENT_TYPES.merge]: 'merge',
      [CONTENT_TYPES.strategic]: 'merge',
    };
    const what = named(place.group, place.plural, place.subresource ?? undefined);
    const kind = verb === 'patch' ? (patches[call.contentType] ?? 'none') : null;
    for (const line of lines(verb ?? '', what, kind, url.searchParams, call.body)) covered.add(line);
  }
  return covered;
}

function named(group: string, resource: string, subresource: string | undefined): string {
  const whole = group === '' ? resource : `${resource}.${group}`;
  return subresource === undefined ? whole : `${whole}/${subresource}`;
}

function lines(verb: string, what: string, patch: string | null, query: URLSearchParams, body: unknown): readonly string[] {
  const fields = [...(query.get('fieldSelector') ?? '').matchAll(/([\w.]+)!?==?/g)].map(([, field]) => field ?? '');
  return [
    `${verb} ${what}${patch === null ? '' : ` ${patch}`}`,
    ...[...query.keys()].map((name) => `query ${verb} ${name}`),
    ...fields.map((field) => `select ${what} ${field}`),
    ...[...new Set(pathsOf(body, ''))].map((path) => `field ${what} ${path}`),
  ];
}

function pathsOf(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return value.length === 0 ? [path] : value.flatMap((item: unknown) => pathsOf(item, `${path}[]`));
  if (typeof value !== 'object' || value === null || WHOLE.has(lastOf(path))) return path === '' ? [] : [path];
  const entries = Object.entries(value).filter(
    ([name, item]) => item !== undefined && (path !== '' || !['apiVersion', 'kind'].includes(name)),
  );
  if (entries.length === 0) return path === '' ? [] : [path];
  const isMap = MAPS.has(lastOf(path)) || (lastOf(path) === 'selector' && entries.every(([, item]) => typeof item === 'string'));
  const below = (name: string): string => (isMap ? '*' : name);
  return entries.flatMap(([name, item]) => pathsOf(item, path === '' ? name : `${path}.${below(name)}`));
}

function lastOf(path: string): string {
  return path.split('.').at(-1) ?? '';
}
