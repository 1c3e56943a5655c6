/** Parses label selectors from queries, and field selectors. */
import { badRequest } from './failure.ts';
import type { Requirement, Selector } from '../../api/label-selector.ts';
import { isJsonObject, valueAt } from '../../base/json.ts';
import type { ResourceType } from './resource-type.ts';

export const EVERYTHING: Selector = [];

/** Parses a selector such as `a=b,c!=d,e in (f,g),h notin (i),j,!k`. @throws ApiFailure 400 */
export function parseLabelSelector(text: string | undefined): Selector {
  if (text === undefined || text.trim() === '') return EVERYTHING;
  return splitOutsideBrackets(text).map((part) => requirementOf(part.trim(), text));
}

function splitOutsideBrackets(text: string): readonly string[] {
  return text.split(/,(?![^(]*\))/);
}

function requirementOf(part: string, text: string): Requirement {
  const set = /^(\S+)\s+(in|notin)\s*\(([^)]*)\)$/.exec(part);
  if (set !== null) {
    const [, key = '', operator, values = ''] = set;
    return { key, operator: operator === 'in' ? 'in' : 'notin', values: values.split(',').map((value) => value.trim()) };
  }
  const equation = /^([^\s=!<>]+)\s*(==|=|!=|>|<)\s*(\S*)$/.exec(part);
  if (equation !== null) {
    const [, key = '', sign, value = ''] = equation;
    const operator = sign === '!=' ? 'notin' : sign === '>' ? 'greater' : sign === '<' ? 'less' : 'in';
    return { key, operator, values: [value] };
  }
  const existence = /^(!?)\s*([^\s=!<>()]+)$/.exec(part);
  if (existence === null) throw badRequest(`unable to parse requirement: found '${part}' in "${text}"`);
  return { key: existence[2] ?? '', operator: existence[1] === '!' ? 'absent' : 'exists', values: [] };
}

/** Creates a selector from a plain map of labels, as in a Service. */
export function exactSelector(labels: unknown): Selector {
  return Object.entries(isJsonObject(labels) ? labels : {}).map(([key, value]) => ({
    key,
    operator: 'in',
    values: [String(value)],
  }));
}

/** Formats a selector like `status.selector` of a scale. */
export function selectorText(selector: Selector): string {
  return selector
    .map(({ key, operator, values }) => {
      if (operator === 'exists') return key;
      if (operator === 'absent') return `!${key}`;
      if (values.length === 1 && operator === 'in') return `${key}=${values[0] ?? ''}`;
      return `${key} ${operator} (${values.join(',')})`;
    })
    .join(',');
}

/** A parsed selector such as `metadata.name=a,status.phase!=Running`. */
export type FieldSelector = readonly { readonly path: readonly string[]; readonly value: string; readonly equal: boolean }[];

type Selectable = Pick<ResourceType, 'selectableFields' | 'custom'>;

/**
 * Every kind supports its name and namespace, in addition to its own selectable fields.
 * @throws ApiFailure 400 for any other field
 */
export function parseFieldSelector(text: string | undefined, { selectableFields, custom }: Selectable): FieldSelector {
  if (text === undefined || text.trim() === '') return [];
  return text.split(',').map((part) => {
    const match = /^\s*([^=!]+?)\s*(==|=|!=)(.*)$/.exec(part);
    if (match === null) throw badRequest(`invalid selector: '${text}'; can't understand '${part}'`);
    const [, path = '', sign, value = ''] = match;
    if (path !== 'metadata.name' && path !== 'metadata.namespace' && !selectableFields.includes(path)) {
      const known = '"metadata.name", "metadata.namespace"';
      if (selectableFields.length === 0 && !custom) throw badRequest(`"${path}" is not a known field selector: only ${known}`);
      throw badRequest(`field label not supported: ${path}`);
    }
    return { path: path.split('.'), value: value.trim(), equal: sign !== '!=' };
  });
}

export function selectsFields(selector: FieldSelector, object: object): boolean {
  return selector.every(({ path, value, equal }) => {
    const found = valueAt(object, ...path);
    const text = typeof found === 'string' || typeof found === 'number' || typeof found === 'boolean' ? String(found) : '';
    return (text === value) === equal;
  });
}
