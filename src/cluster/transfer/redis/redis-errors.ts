/** Turns the errors of ioredis into those that a move knows. */
import { systemErrorCode, UserError } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import { ClientError } from '../../api/client-error.js';
import type { RedisAddress } from './redis-address.js';

const HINTS: Readonly<Record<string, string>> = {
  NOPERM: 'Give the user that right, or name the keys that it may use with --prefix.',
  OOM: 'Give it more room, for example with a higher maxmemory, or move fewer keys with --prefix.',
};

/** The server has answered a command with an error. */
export class RedisRefusal extends UserError {
  constructor(
    name: string,
    readonly reply: ErrorReply,
  ) {
    super('REFUSED', `"${name}" rejected a command: ${reply.message}`, HINTS[reply.code ?? ''] ?? null);
  }
}

const TEMPORARY = /^(LOADING|BUSY|TRYAGAIN|CLUSTERDOWN|MASTERDOWN|UNKNOWNOUTCOME|MOVED|ASK) /;
/** The key was deleted or replaced, or has lost a consumer group. */
const CHANGED = /^(WRONGTYPE|NOGROUP|ERR no such key)/;

/** Null if the key is no longer what the command expects. */
export function unlessChanged<Result>(pending: Promise<Result>): Promise<Result | null> {
  return pending.catch((error: unknown) => {
    if (error instanceof RedisRefusal && CHANGED.test(error.reply.message)) return null;
    throw error;
  });
}

export function explainRedisError(error: Error, { isSecure, name, password }: RedisAddress): Error {
  // A server may repeat the arguments of a command that it does not know.
  const message =
    password === null || !/auth/i.test(error.message)
      ? error.message
      : error.message.replaceAll(password, '…');
  if (/^(NOAUTH|WRONGPASS) /.test(message)) {
    const problem = password === null ? 'needs a password' : 'rejected the user or the password';
    return new UserError(
      'WRONG_PASSWORD',
      `"${name}" ${problem}.`,
      'Give the password with --from-password-file or --to-password-file.',
    );
  }
  if (TEMPORARY.test(message))
    return new ClientError('OVERLOADED', `"${name}" answered: ${message}`, 'try again later');
  if (message.startsWith('NOTSUPPORTED ')) {
    return new ClientError('NOT_SUPPORTED', `"${name}" answered: ${message}`, 'use another target');
  }
  if (error.name === 'ReplyError') return new RedisRefusal(name, new ErrorReply(message, 'received'));
  if (/CERT|SIGNATURE/.test(systemErrorCode(error) ?? '') || /certificate/.test(message)) {
    const hint =
      'Name its authority with --cacert, and your own certificate, if it asks for one, with --cert and --key.';
    return new UserError('BAD_CERTIFICATE', `No TLS connection to ${name}: ${message.trim()}.`, hint);
  }
  const scheme = isSecure ? 'redis:// if it has no TLS' : 'rediss:// if it needs TLS';
  return new ClientError(
    'UNREACHABLE',
    `"${name}" does not answer: ${message.trim()}`,
    `check that it runs, and use ${scheme}`,
  );
}
