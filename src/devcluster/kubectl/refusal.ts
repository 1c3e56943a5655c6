/** Formats errors of the API server like kubectl. */
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import type { RawResponse } from '../../tools/inspect/api-server.ts';

/** An error whose message is printed exactly as kubectl prints it. */
export class KubectlError extends CommandError {
  override readonly name = 'KubectlError';

  constructor(message: string) {
    super(EXIT_FAILED, message);
  }

  override get report(): string {
    return this.message;
  }
}

interface StatusDocument {
  readonly reason?: string;
  readonly message?: string;
  readonly details?: {
    readonly kind?: string;
    readonly name?: string;
    readonly causes?: readonly { readonly field?: string; readonly message?: string }[];
  };
}

/** @param during the action that failed, such as `error when creating "orders.yaml"` */
export function refusalOf({ status, body }: RawResponse, during = ''): KubectlError {
  const document: StatusDocument = typeof body === 'object' && body !== null ? body : { message: String(body) };
  const { reason = '', message = `HTTP ${status}`, details } = document;
  if (reason === 'Invalid' && details !== undefined) return new KubectlError(invalidText(details));
  const prefix = during === '' ? '' : `${during}: `;
  return new KubectlError(`Error from server${reason === '' ? '' : ` (${reason})`}: ${prefix}${message}`);
}

function invalidText({ kind = '', name = '', causes = [] }: NonNullable<StatusDocument['details']>): string {
  const head = kind === '' && name === '' ? 'The request is invalid' : `The ${kind} "${name}" is invalid`;
  const lines = new Set(causes.map(({ field = '', message = '' }) => (field === '' ? message : `${field}: ${message}`)));
  const [first, ...more] = lines;
  if (first === undefined) return head;
  return more.length === 0 ? `${head}: ${first}` : [`${head}: `, ...[first, ...more].map((line) => `* ${line}`)].join('\n');
}
