/**
 * The policy of an HTML form. A user signs it, and it limits what anyone who has the form can upload.
 * https://docs.aws.amazon.com/AmazonS3/latest/API/sigv4-HTTPPOSTConstructPolicy.html
 */
import * as z from 'zod';
import { S3Error } from './errors.ts';
import { formClaimOf, SignatureChain } from './signature.ts';
import { isSignatureV2 } from './signature-v2.ts';

type Fields = ReadonlyMap<string, string>;

export interface FormSignature {
  readonly accessKey: string;
  readonly isSignedBy: (secretKey: string) => boolean;
}

/** The sizes that the file may have. */
export interface SizeRange {
  readonly min: number;
  readonly max: number;
}

export const ANY_SIZE: SizeRange = { min: 0, max: Infinity };

/** All other fields need a condition. */
const EXEMPT_FIELD = /^(policy|x-amz-signature|signature|awsaccesskeyid|x-ignore-.*)$/;

const size = z.union([
  z.int().min(0),
  z
    .string()
    .regex(/^\d{1,15}$/)
    .transform(Number),
]);
const policySchema = z.strictObject({
  expiration: z.iso.datetime({ offset: true }),
  conditions: z.array(
    z.union([
      z.tuple([z.literal('content-length-range'), size, size]),
      z.tuple([z.enum(['eq', 'starts-with']), z.string(), z.string()]),
      z
        .record(z.string(), z.string())
        .refine((condition) => Object.keys(condition).length === 1)
        .transform((condition) => ['eq', `$${Object.keys(condition).join()}`, Object.values(condition).join()] as const),
    ]),
  ),
});

/** Null if the form is anonymous. Supports Signature Versions 4 and 2. @throws S3Error */
export function signatureOfForm(fields: Fields): FormSignature | null {
  const [policy, accessKey] = [fields.get('policy'), fields.get('awsaccesskeyid')];
  if (policy === undefined && accessKey === undefined && !fields.has('x-amz-credential')) return null;
  if (policy === undefined) throw new S3Error('InvalidArgument', 'a signed form must have a policy field before its file');
  if (accessKey !== undefined)
    return { accessKey, isSignedBy: (key) => isSignatureV2(fields.get('signature') ?? '', key, policy) };
  const claim = formClaimOf(fields);
  return { accessKey: claim.accessKey, isSignedBy: (key) => new SignatureChain(claim, key).signsPolicy(policy) };
}

/** Verify the signature first. @throws S3Error unless the policy allows all fields */
export function checkPolicy(fields: Fields, nowMs: number): SizeRange {
  const { expiration, conditions } = parsePolicy(fields.get('policy') ?? '');
  if (Date.parse(expiration) < nowMs) throw new S3Error('AccessDenied', 'the policy of the form has expired');
  const unchecked = new Set([...fields.keys()].filter((name) => !EXEMPT_FIELD.test(name)));
  let range = ANY_SIZE;
  for (const condition of conditions) {
    if (condition[0] === 'content-length-range') {
      range = { min: Math.max(range.min, condition[1]), max: Math.min(range.max, condition[2]) };
      continue;
    }
    const [operator, reference, expected] = condition;
    const name = reference.slice(1).toLowerCase();
    const value = fields.get(name) ?? '';
    // Browsers use the last type of a list, so each one must match.
    const values = name === 'content-type' ? value.split(',').map((type) => type.trim()) : [value];
    const holds = operator === 'eq' ? value === expected : values.every((each) => each.startsWith(expected));
    // Clients match this wording of Amazon S3.
    if (!reference.startsWith('$') || !holds)
      throw new S3Error('AccessDenied', `invalid form: Policy Condition failed: [${condition.join(', ')}]`);
    unchecked.delete(name);
  }
  if (unchecked.size > 0) throw new S3Error('AccessDenied', `the policy has no condition for ${[...unchecked].join(', ')}`);
  return range;
}

function parsePolicy(base64: string): z.output<typeof policySchema> {
  try {
    return policySchema.parse(JSON.parse(Buffer.from(base64, 'base64').toString()));
  } catch (error) {
    const message = 'the policy must be Base64-encoded JSON with an expiration and a list of conditions';
    throw new S3Error('InvalidPolicyDocument', message, { cause: error });
  }
}
