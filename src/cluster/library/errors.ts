/** Every error of the library is a `UserError`, unless it is a bug. */
import { ClientError, explainClientError } from '../api/client-error.js';

export function userErrorOf(error: unknown): unknown {
  return error instanceof ClientError ? explainClientError(error) : error;
}
