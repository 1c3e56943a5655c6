/**
 * Adds information for the CRD to the zod schemas of the resource. The schemas are the single source: TypeScript types are
 * inferred from them, the operator parses resources with them, and `custom-resource-definition.ts` generates the CRD from them.
 */
import * as z from 'zod';

/** A validation rule of the CRD, in CEL. `message` is used if there is no `messageExpression` or if it cannot be evaluated. */
export interface ValidationRule {
  readonly rule: string;
  readonly message: string;
  readonly messageExpression?: string;
  readonly reason?: 'FieldValueInvalid' | 'FieldValueForbidden' | 'FieldValueRequired' | 'FieldValueDuplicate';
  readonly fieldPath?: string;
  readonly optionalOldSelf?: boolean;
}

/**
 * Keywords of the CRD's schema that zod does not support. `omit` removes keywords that are replaced by a rule with a better error
 * message.
 */
export interface CrdKeywords {
  readonly rules?: readonly ValidationRule[];
  /** For literals: JSON has one type of numbers, Kubernetes has two. */
  readonly type?: 'integer';
  /** The API server accepts an integer or a string; rules get the value as it was written. */
  readonly intOrString?: { readonly maxLength: number };
  readonly listType?: 'atomic' | 'set' | 'map';
  readonly listMapKeys?: readonly string[];
  readonly mapType?: 'atomic' | 'granular';
  readonly preserveUnknownFields?: true;
  readonly maxProperties?: number;
  readonly format?: 'date-time' | 'int32' | 'int64';
  readonly omit?: readonly string[];
}

/** The key for these keywords in the output of `z.toJSONSchema`; it is not part of the CRD. */
export const CRD_WORDS = 'quorate-crd-words';

/** Adds a description, for `kubectl explain` and docs/reference/storagecluster.md, and further keywords for the CRD. */
export function field<Schema extends z.ZodType>(schema: Schema, description: string, words: CrdKeywords = {}): Schema {
  const inner = crdWordsOf(schema);
  const rules = [...(inner.rules ?? []), ...(words.rules ?? [])];
  return schema.meta({ description, [CRD_WORDS]: { ...inner, ...words, rules } satisfies CrdKeywords });
}

function crdWordsOf(schema: unknown): CrdKeywords {
  if (!(schema instanceof z.ZodType)) return {};
  const own = schema.meta()?.[CRD_WORDS];
  if (own !== undefined) return own as CrdKeywords;
  const isWrapper = schema instanceof z.ZodOptional || schema instanceof z.ZodDefault || schema instanceof z.ZodPrefault;
  return isWrapper ? crdWordsOf(schema.unwrap()) : {};
}

export type DeepReadonly<Value> = unknown extends Value
  ? Value
  : Value extends string | number | boolean | null | undefined
    ? Value
    : Value extends readonly (infer Item)[]
      ? readonly DeepReadonly<Item>[]
      : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** The name of a Kubernetes object. */
export const objectName = () =>
  z
    .string()
    .max(253)
    .regex(/^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$/);
