/** An admission policy that rejects new objects, as a quota or a company's rules do. */
import type { ModelFixture } from './model-api.ts';

const API_VERSION = 'admissionregistration.k8s.io/v1';
export const REJECTION = 'the platform team has not approved this';

export interface Rejected {
  /** Such as `pods`, or `*`. */
  readonly plural: string;
  readonly except?: readonly string[];
  /** In CEL. By default, no object is accepted. */
  readonly unless?: string;
}

/** Replaces the previous policy. It applies to the namespace `shop`, and also to the controllers of Kubernetes. */
export function rejectNew(api: ModelFixture, { plural, except = [], unless = 'false' }: Rejected): void {
  const rule = (resources: readonly string[]) => ({
    apiGroups: ['*'],
    apiVersions: ['*'],
    operations: ['CREATE'],
    resources,
    scope: 'Namespaced',
  });
  const matchConstraints = {
    resourceRules: [rule([plural])],
    excludeResourceRules: except.map((each) => rule([each])),
    namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'shop' } },
  };
  const apply = (kind: string, collection: string, spec: object): unknown =>
    api.apply(
      `/apis/${API_VERSION}/${collection}/platform`,
      { apiVersion: API_VERSION, kind, metadata: { name: 'platform' }, spec },
      'admin',
    );
  const validations = [{ expression: unless, message: REJECTION }];
  apply('ValidatingAdmissionPolicy', 'validatingadmissionpolicies', { matchConstraints, validations });
  const binding = { policyName: 'platform', validationActions: ['Deny'] };
  apply('ValidatingAdmissionPolicyBinding', 'validatingadmissionpolicybindings', binding);
}

export function acceptAll(api: ModelFixture): void {
  api.call('DELETE', `/apis/${API_VERSION}/validatingadmissionpolicybindings/platform`);
}

/** The kinds of the objects that a text names together with the reason of the policy, such as `pods`. */
export function rejectedKindsIn(text: string): readonly string[] {
  const named = new RegExp(`(\\w+)[.\\w]* "[-\\w]+" is forbidden: [^;]*?${REJECTION}`, 'g');
  return [...text.matchAll(named)].map(([, plural = '']) => plural);
}
