/** The label selectors in the specs of Kubernetes objects. */
import { isJsonObject, listAt, objectAt, stringAt } from '../base/json.ts';

export type Labels = Readonly<Record<string, string>> | undefined;
export type Requirement = {
  readonly key: string;
  readonly operator: 'in' | 'notin' | 'exists' | 'absent' | 'greater' | 'less';
  readonly values: readonly string[];
};
export type Selector = readonly Requirement[];

export function selects(selector: Selector, labels: Labels): boolean {
  return selector.every((requirement) => holds(requirement, labels ?? {}));
}

function holds({ key, operator, values }: Requirement, labels: Readonly<Record<string, string>>): boolean {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  switch (operator) {
    case 'in':
      return value !== undefined && values.includes(value);
    case 'notin':
      return value === undefined || !values.includes(value);
    case 'exists':
      return value !== undefined;
    case 'absent':
      return value === undefined;
    case 'greater':
      return value !== undefined && Number(value) > Number(values[0]);
    case 'less':
      return value !== undefined && Number(value) < Number(values[0]);
  }
}

const operators: Readonly<Record<string, Requirement['operator']>> = {
  In: 'in',
  NotIn: 'notin',
  Exists: 'exists',
  DoesNotExist: 'absent',
  Gt: 'greater',
  Lt: 'less',
};

/**
 * Parses the LabelSelector of a spec. Returns null if there is none, which selects nothing. An empty selector selects
 * everything.
 */
export function labelSelectorOf(value: unknown): Selector | null {
  if (!isJsonObject(value)) return null;
  const equal = Object.entries(objectAt(value, 'matchLabels')).map(([key, label]): Requirement => ({
    key,
    operator: 'in',
    values: [String(label)],
  }));
  return [...equal, ...requirementsOf(listAt(value, 'matchExpressions'))];
}

/** Parses the `matchExpressions` of label selectors and node selectors. */
export function requirementsOf(expressions: readonly unknown[]): Selector {
  return expressions.map((expression) => ({
    key: stringAt(expression, 'key') ?? '',
    operator: operators[stringAt(expression, 'operator') ?? ''] ?? 'in',
    values: listAt(expression, 'values').map(String),
  }));
}
