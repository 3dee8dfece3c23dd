/** CLIENT REPLY ON | OFF | SKIP: which requests are answered. */
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../../../store/errors.js';
import type { Client } from '../context/server-context.js';

/** EXEC answers with one array, which cannot leave out elements. */
const NOT_IN_EXEC = new ErrorReply('ERR CLIENT REPLY OFF and SKIP are not allowed inside a transaction');

export function setReplyMode(client: Client, [mode = '']: readonly BinaryString[]): Reply {
  const name = upperCase(mode);
  if (name === 'ON') {
    client.replyMode.turnOn();
    return OK;
  }
  if (name !== 'OFF' && name !== 'SKIP') return SYNTAX_ERROR;
  if (client.isExecuting) return NOT_IN_EXEC;
  if (name === 'OFF') client.replyMode.turnOff();
  else client.replyMode.skipNext();
  return OK;
}
