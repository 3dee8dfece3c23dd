/** CLIENT PAUSE milliseconds [WRITE | ALL] and CLIENT UNPAUSE, for the clients of this node. */
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { subcommandSyntaxError } from '../../../store/commands/arity.js';
import type { Client } from '../context/server-context.js';
import { timeoutOf } from './timeout-argument.js';

const BAD_MODE = new ErrorReply('ERR CLIENT PAUSE mode must be WRITE or ALL');

export function pause(
  client: Client,
  [time = '', mode = 'ALL', ...more]: readonly BinaryString[],
  subcommand: BinaryString,
): Reply {
  if (more.length > 0) return subcommandSyntaxError('CLIENT', subcommand);
  const name = upperCase(mode);
  if (name !== 'WRITE' && name !== 'ALL') return BAD_MODE;
  const timeoutMs = timeoutOf(time);
  if (timeoutMs instanceof ErrorReply) return timeoutMs;
  client.server.pause.begin(name, timeoutMs);
  return OK;
}

export function unpause(client: Client): Reply {
  client.server.pause.end();
  return OK;
}
