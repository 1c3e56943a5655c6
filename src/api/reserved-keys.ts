/** The keys of labels and annotations that a spec must not set. */
import { LABELS } from './constants.ts';
import type { ValidationRule } from './schema.ts';

const RECOMMENDED = 'app.kubernetes.io/';
const OWN_LABELS = [LABELS.name, LABELS.instance, LABELS.component, LABELS.partOf, LABELS.managedBy];
const OWN_NAMES = OWN_LABELS.map((label) => label.slice(RECOMMENDED.length));

/** The operator finds its objects by these. The other recommended labels, such as `version`, belong to the user. */
const OPERATOR_KEY = `^(quorate[.]io/|app[.]kubernetes[.]io/(${OWN_NAMES.join('|')})$)`;
/** The operator and the controllers of Kubernetes act on these, except for USER_KEY. */
const CONTROLLER_KEY = '^(([^/]*[.])?(quorate|kubernetes)[.]io/|(controller-revision|pod-template)-hash$)';
/** Kubernetes defines these for users to set. */
const USER_KEY = '^((app|cluster-autoscaler)[.]kubernetes[.]io/|kubernetes[.]io/(description|change-cause)$)';

const OPERATOR_KEYS_TEXT = `under quorate.io/, and ${OWN_NAMES.join(', ')} under ${RECOMMENDED}`;

/** For the metadata of one kind of object. */
export const reservedKeyRule = (kind: string): ValidationRule => ({
  rule: `self.all(key, !key.matches('${OPERATOR_KEY}'))`,
  message: `${kind} ${OPERATOR_KEYS_TEXT}, are reserved for the operator, which finds its pods by them`,
  reason: 'FieldValueForbidden',
});

/** For metadata that every object gets. */
export const inheritedKeyRule: ValidationRule = {
  rule: `self.all(key, !key.matches('${OPERATOR_KEY}') && (!key.matches('${CONTROLLER_KEY}') || key.matches('${USER_KEY}')))`,
  message:
    'keys that the operator or Kubernetes sets are reserved; under kubernetes.io/ and its subdomains, only those for users are allowed, such as app.kubernetes.io/version',
  reason: 'FieldValueForbidden',
};

export function isInheritable(key: string): boolean {
  const matches = (pattern: string): boolean => new RegExp(pattern).test(key);
  return !matches(OPERATOR_KEY) && (!matches(CONTROLLER_KEY) || matches(USER_KEY));
}
