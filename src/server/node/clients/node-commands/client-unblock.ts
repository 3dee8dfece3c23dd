/** CLIENT UNBLOCK id [TIMEOUT | ERROR]: ends a blocking command of another client of this node. */
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { subcommandSyntaxError } from '../../../store/commands/arity.js';
import { parseInteger } from '../../../store/commands/integers.js';
import { NOT_AN_INTEGER } from '../../../store/errors.js';
import type { Client } from '../context/server-context.js';

const BAD_REASON = new ErrorReply('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');

/** 1 if that client was blocked, otherwise 0. */
export function unblock(
  { server }: Client,
  [text = '', reason = 'TIMEOUT', ...more]: readonly BinaryString[],
  subcommand: BinaryString,
): Reply {
  if (more.length > 0) return subcommandSyntaxError('CLIENT', subcommand);
  const name = upperCase(reason);
  if (name !== 'TIMEOUT' && name !== 'ERROR') return BAD_REASON;
  const id = parseInteger(text);
  if (id === null) return NOT_AN_INTEGER;
  const blocked = [...server.clients()].find((each) => each.id === id)?.blocked ?? null;
  blocked?.(name);
  return blocked === null ? 0 : 1;
}
