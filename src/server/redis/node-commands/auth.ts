/** AUTH [username] password. The only user is `default`. */
import { createHash, timingSafeEqual } from 'node:crypto';
import { type BinaryString, ErrorReply, OK } from '../../../base/resp/reply.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Uses } from '../context/server-context.js';

type Caller = Uses<'authenticated', 'configuration'>;

export const NO_AUTHENTICATION = new ErrorReply('NOAUTH Authentication required.');
const WRONG_PASSWORD = new ErrorReply('WRONGPASS invalid username-password pair or user is disabled.');
const NO_PASSWORD = new ErrorReply(
  'ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?',
);

/** Null if the password is right, otherwise the error. */
export function checkPassword(client: Caller, user: BinaryString, password: BinaryString): ErrorReply | null {
  const expected = client.server.configuration.password;
  if (user !== 'default') return WRONG_PASSWORD;
  // As in Redis, any password is accepted for the default user if none is required.
  if (expected === null || isSame(Buffer.from(expected, 'utf8').toString('latin1'), password)) {
    client.authenticated = true;
    return null;
  }
  return WRONG_PASSWORD;
}

export const authenticate: NodeBehaviour<Caller> = {
  beforeAuthentication: true,
  inTransaction: true,
  run: immediately((client, commandArguments) => {
    const [, first = '', second] = commandArguments;
    if (commandArguments.length > 3) return new ErrorReply('ERR syntax error');
    if (second === undefined && client.server.configuration.password === null) return NO_PASSWORD;
    const refusal =
      second === undefined ? checkPassword(client, 'default', first) : checkPassword(client, first, second);
    return refusal ?? OK;
  }),
};

/** Takes the same time wherever the texts differ. */
function isSame(expected: BinaryString, given: BinaryString): boolean {
  return timingSafeEqual(digest(expected), digest(given));
}

function digest(text: BinaryString): Buffer {
  return createHash('sha256').update(text, 'latin1').digest();
}
