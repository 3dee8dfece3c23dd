/**
 * SLOWLOG GET | LEN | RESET: nothing is logged, as in Redis with `slowlog-log-slower-than` -1. Most of the
 * time of a command passes between nodes: see `conclave trace`.
 */
import { type BinaryString, ErrorReply, OK, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { subcommandSyntaxError } from '../../../store/commands/arity.js';
import { parseInteger } from '../../../store/commands/integers.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

const BAD_COUNT = new ErrorReply('ERR count should be greater than or equal to -1');

export const slowlog: NodeBehaviour = {
  inTransaction: true,
  run: immediately((_client, [, subcommand = '', ...rest]) => {
    switch (upperCase(subcommand)) {
      case 'GET':
        return get(subcommand, rest);
      case 'LEN':
        return 0;
      default:
        return OK;
    }
  }),
};

function get(subcommand: BinaryString, [text, ...more]: readonly BinaryString[]): Reply {
  if (more.length > 0) return subcommandSyntaxError('SLOWLOG', subcommand);
  const count = text === undefined ? 0 : parseInteger(text);
  return count === null || count < -1 ? BAD_COUNT : [];
}
