/** Labels and annotations for every object that the operator generates. */
import * as z from 'zod';
import { inheritedKeyRule, isInheritable } from './reserved-keys.ts';
import { field } from './schema.ts';
import type { DeepReadonly, ValidationRule } from './schema.ts';

const NAME = '[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?';
const KEY = `^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?${NAME}$`;

const keyRules: readonly ValidationRule[] = [
  {
    rule: `self.all(key, key.matches('${KEY}'))`,
    message: 'each key must be a name of at most 63 letters, digits and "-_.", with an optional prefix such as example.com/',
  },
  inheritedKeyRule,
];

const entries = (value: z.ZodString) =>
  z
    .record(z.string(), value)
    .refine((map) => Object.keys(map).every(isInheritable), 'a key is reserved')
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
