/**
 * Fields with a quantity. They are validated by CEL and not by a pattern, so that the error suggests valid values, and other
 * rules can rely on `isQuantity`.
 */
import * as z from 'zod';
import { compareQuantities, parseQuantity } from './quantity.ts';
import { CRD_WORDS } from './schema.ts';
import type { ValidationRule } from './schema.ts';

const QUANTITY_LENGTH_MAX = 32;
/** Numbers are exact up to 2^53, so we cannot calculate with larger sizes. */
const BYTES_MAX = '4Pi';
const BYTES_ADVICE = 'use a size above zero such as 512Mi, 10G or 10Gi';
const CPU_ADVICE = 'use an amount of CPU above zero such as 500m or 2';

const isPositive = (text: string): boolean => (parseQuantity(text) ?? 0n) > 0n;

/** `value` is a CEL expression for the field's text. */
const positiveRule = (value: string, advice: string): ValidationRule => ({
  rule: `isQuantity(${value}) && quantity(${value}).isGreaterThan(quantity("0"))`,
  message: `not a valid quantity; ${advice}`,
  messageExpression: `${value} + " is not a valid quantity; ${advice}"`,
});

const text = () => z.string().max(QUANTITY_LENGTH_MAX);

/** @param mayBeZero allows exactly the text `0` */
export const bytes = (mayBeZero = false) => {
  const quantityError = (value: string): string | null => {
    if (mayBeZero && value === '0') return null;
    if (!isPositive(value)) return `${value} is not a valid quantity; ${BYTES_ADVICE}`;
    return (compareQuantities(value, BYTES_MAX) ?? 0) > 0 ? `${value} is too large; the limit is ${BYTES_MAX}` : null;
  };
  const positive = positiveRule('self', BYTES_ADVICE);
  const rules: readonly ValidationRule[] = [
    mayBeZero ? { ...positive, rule: `self == '0' || ${positive.rule}` } : positive,
    {
      rule: `!isQuantity(self) || quantity(self).compareTo(quantity('${BYTES_MAX}')) <= 0`,
      message: `a size this large is not supported; the limit is ${BYTES_MAX}`,
    },
  ];
  return text()
    .refine((value) => quantityError(value) === null, { error: ({ input }) => quantityError(String(input)) ?? '' })
    .meta({ [CRD_WORDS]: { rules } });
};

/** As in a pod, `cpu: 1` and `cpu: "1"` are equivalent. */
export const cpu = () =>
  z
    .union([text(), z.int()])
    .refine((value) => isPositive(String(value)), {
      error: ({ input }) => `${String(input)} is not a valid quantity; ${CPU_ADVICE}`,
    })
    .transform(String)
    .meta({
      [CRD_WORDS]: { rules: [positiveRule('string(self)', CPU_ADVICE)], intOrString: { maxLength: QUANTITY_LENGTH_MAX } },
    });
