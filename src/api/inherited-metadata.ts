/** Labels and annotations for every object that the operator generates. */
import * as z from 'zod';
import { field } from './schema.ts';
import type { DeepReadonly, ValidationRule } from './schema.ts';

const NAME = '[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?';
const KEY = `^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?${NAME}$`;
/** The operator and the controllers of Kubernetes act on these. */
const RESERVED_KEY = '^(([^/]*[.])?(quorate|kubernetes)[.]io/|(controller-revision|pod-template)-hash$)';

const keyRules: readonly ValidationRule[] = [
  {
    rule: `self.all(key, key.matches('${KEY}'))`,
    message: 'each key must be a name of at most 63 letters, digits and "-_.", with an optional prefix such as example.com/',
  },
  {
    rule: `self.all(key, !key.matches('${RESERVED_KEY}'))`,
    message:
      'keys under quorate.io/, kubernetes.io/ and their subdomains, controller-revision-hash and pod-template-hash are reserved for the operator and for Kubernetes',
    reason: 'FieldValueForbidden',
  },
];

const entries = (value: z.ZodString) =>
  z
    .record(z.string(), value)
    .refine((map) => Object.keys(map).every((key) => !new RegExp(RESERVED_KEY).test(key)), 'a key is reserved')
    .optional();

const labelValue = z
  .string()
  .max(63)
  .regex(new RegExp(`^(${NAME})?$`));

export const inheritedMetadataField = field(
  z
    .object({
      labels: field(entries(labelValue), 'Labels of all objects.', { rules: keyRules, maxProperties: 64 }),
      annotations: field(entries(z.string().max(2048)), 'Annotations of all objects.', { rules: keyRules, maxProperties: 64 }),
    })
    .optional(),
  'Labels and annotations for every object that the operator generates, including pods, claims and Secrets. A change restarts no member. Those in spec.podTemplate and spec.service take precedence.',
);

export type InheritedMetadata = DeepReadonly<z.output<typeof inheritedMetadataField>>;
