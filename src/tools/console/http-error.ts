import * as z from 'zod';
import { errorMessage } from '../../base/error-message.ts';
import { CommandError, EXIT_FORBIDDEN, EXIT_NOT_FOUND } from '../../system/command.ts';
import { UnknownUserError } from '../inspect/rights.ts';

/** Ends a request to the console with this status. The page shows the message. */
export class HttpError extends Error {
  override readonly name = 'HttpError';
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export function httpErrorOf(error: unknown): HttpError {
  if (error instanceof HttpError) return error;
  if (error instanceof UnknownUserError) return new HttpError(401, 'the API server rejected your credentials');
  if (error instanceof z.ZodError) return new HttpError(502, 'received a reply in an unexpected format');
  const exitCode = error instanceof CommandError ? error.exitCode : null;
  return new HttpError(exitCode === EXIT_FORBIDDEN ? 403 : exitCode === EXIT_NOT_FOUND ? 404 : 502, errorMessage(error));
}
