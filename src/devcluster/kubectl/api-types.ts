/**
 * Finds the kinds that an API server supports by any name that kubectl accepts, such as `stc`, `storageclusters` or
 * `storageclusters.quorate.io`.
 */
import { apiVersionOf } from '../../api/api-version.ts';
import type { ApiServer } from '../../tools/inspect/api-server.ts';
import { KubectlError, refusalOf } from './refusal.ts';
import { pathOf as resourcePath } from '../../system/kubernetes/http-transport.ts';

export interface ApiType {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly singular: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
}

const DISCOVERY_MS = 30_000;

export class ApiTypes {
  readonly #types: readonly ApiType[];

  private constructor(types: readonly ApiType[]) {
    this.#types = types;
  }

  /** @throws KubectlError if the server returns an error, CommandError if it is unreachable */
  static async of(server: ApiServer): Promise<ApiTypes> {
    const groups = (await read(server, '/apis')) as { readonly groups?: readonly Group[] };
    const places = (groups.groups ?? []).flatMap(({ name, preferredVersion }) =>
      preferredVersion?.version === undefined ? [] : [{ group: name, version: preferredVersion.version }],
    );
    const all = [{ group: '', version: 'v1' }, ...places];
    const lists = await Promise.all(all.map(async (place) => typesAt(server, place)));
    return new ApiTypes(lists.flat());
  }

  /** Finds the type with this name, or all types of a category such as `all`. @throws KubectlError */
  named(word: string): readonly ApiType[] {
    const [name = '', ...rest] = word.toLowerCase().split('.');
    const group = rest.join('.');
    const found = this.#types.find(
      (type) =>
        [type.plural, type.singular, type.kind.toLowerCase(), ...type.shortNames].includes(name) &&
        (group === '' || group === type.group || group === `${type.version}.${type.group}`),
    );
    if (found !== undefined) return [found];
    const inCategory = this.#types.filter(({ categories }) => categories.includes(word));
    if (inCategory.length > 0) return inCategory;
    throw new KubectlError(`error: the server doesn't have a resource type "${word}"`);
  }

  /** @throws KubectlError */
  ofKind(apiVersion: string, kind: string): ApiType {
    const found = this.#types.find((type) => apiVersionOf(type) === apiVersion && type.kind === kind);
    if (found !== undefined) return found;
    throw new KubectlError(
      `error: resource mapping not found: no matches for kind "${kind}" in version "${apiVersion}"\nensure CRDs are installed first`,
    );
  }
}

interface Group {
  readonly name: string;
  readonly preferredVersion?: { readonly version?: string };
}

interface Resource {
  readonly name: string;
  readonly singularName?: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly shortNames?: readonly string[];
  readonly categories?: readonly string[];
}

async function typesAt(
  server: ApiServer,
  place: { readonly group: string; readonly version: string },
): Promise<readonly ApiType[]> {
  const path = place.group === '' ? `/api/${place.version}` : `/apis/${apiVersionOf(place)}`;
  const { resources = [] } = (await read(server, path)) as { readonly resources?: readonly Resource[] };
  return resources
    .filter(({ name }) => !name.includes('/'))
    .map(({ name, singularName, kind, namespaced, shortNames = [], categories = [] }) => {
      const singular = singularName === undefined || singularName === '' ? kind.toLowerCase() : singularName;
      return { ...place, plural: name, singular, kind, namespaced, shortNames, categories };
    });
}

async function read(server: ApiServer, path: string): Promise<unknown> {
  const answer = await server.ask({ method: 'GET', path, deadlineMs: DISCOVERY_MS });
  if (!answer.ok) throw unreachable(answer.reason.message);
  if (answer.value.status >= 300) throw refusalOf(answer.value);
  return answer.value.body;
}

export function unreachable(message: string): KubectlError {
  return new KubectlError(`Unable to connect to the server: ${message}`);
}

export interface Place {
  readonly type: ApiType;
  /** Null for all namespaces. Ignored for cluster-scoped kinds. */
  readonly namespace: string | null;
  /** Null for all objects. */
  readonly name: string | null;
  readonly subresource?: string;
}

export function pathOf({ type, namespace, name, subresource }: Place): string {
  return resourcePath({ resource: type, namespace: type.namespaced ? namespace : null, name, subresource: subresource ?? null });
}

/** Formats a name like kubectl: `pod/a` or `storagecluster.quorate.io/a`. */
export function shownName(type: ApiType, name: string): string {
  return `${shownType(type)}/${name}`;
}

export function shownType({ singular, group }: ApiType): string {
  return group === '' ? singular : `${singular}.${group}`;
}
