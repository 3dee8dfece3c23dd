/** Servers have different limits, so one may reject a key that another has accepted. Their errors do not say which. */
import { sentence, UserError } from '../../../base/errors/user-error.js';
import { KEY_BYTES_MAX } from '../../../base/resp/limits.js';
import { sizeText } from '../../../base/text/figures.js';
import { toPrintable } from '../../../base/text/printable.js';
import type { ArchivedKey } from '../../../contracts/archive/record.js';
import { ClientError } from '../../api/client-error.js';

/** Every engine accepts shorter values. */
const LONG_VALUE_BYTES = 512 * 1024;
const SHOWN_KEY_BYTES = 60;

/** `sent` are some strings, or one part of a collection. Returns other errors unchanged. */
export function nameRejectedKey(error: unknown, sent: readonly ArchivedKey[]): unknown {
  const culprit = culpritAmong(sent);
  if (culprit === null) return error;
  if (error instanceof UserError)
    return new UserError(error.code, `${sentence(error.message)} ${culprit}.`, error.hint);
  if (!(error instanceof ClientError)) return error;
  const message = `${sentence(error.message)} ${culprit}`;
  if (['NOT_SUPPORTED', 'TOO_LARGE'].includes(error.code)) return new UserError(error.code, `${message}.`);
  // Redis closes the connection while a value that is too long still arrives.
  if (error.code !== 'UNREACHABLE' || sent.every(({ value }) => value.length < LONG_VALUE_BYTES))
    return error;
  return new ClientError(
    error.code,
    message,
    'check that it runs, and that its proto-max-bulk-len allows such a long value',
  );
}

function culpritAmong(sent: readonly ArchivedKey[]): string | null {
  const longKey = sent.find(({ key }) => key.length > KEY_BYTES_MAX)?.key;
  if (longKey !== undefined)
    return `A key of ${sizeText(longKey.length)} begins with ${toPrintable(longKey.slice(0, SHOWN_KEY_BYTES))}`;
  const [longest] = sent.toSorted((one, other) => other.value.length - one.value.length);
  if (longest?.part !== undefined) return `The key is the ${longest.part.type} ${toPrintable(longest.key)}`;
  if (longest === undefined || longest.value.length < LONG_VALUE_BYTES) return null;
  return `The longest value that was sent has ${sizeText(longest.value.length)}; its key is ${toPrintable(longest.key)}`;
}
