/** A server closes the connection when a value is too long, which would fail the other keys too. So such a value is never sent. */
import { UserError } from '../../../base/errors/user-error.js';
import { sizeText } from '../../../base/text/figures.js';
import type { Keys } from '../../api/keys.js';
import type { SideConnection } from './move-side.js';

export async function withValueLimit(target: SideConnection): Promise<Pick<Keys, 'send'>> {
  const bytesMax = await target.valueBytesMax();
  const message = `The target takes no value of more than ${sizeText(bytesMax)} (proto-max-bulk-len).`;
  return {
    send: (command, options) =>
      command.some(({ length }) => length > bytesMax)
        ? Promise.reject(new UserError('TOO_LARGE', message))
        : target.send(command, options),
  };
}
