/** The commands with which Redis reports slow requests. */
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  OK,
  type Reply,
  VerbatimReply,
} from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { subcommandSyntaxError } from '../../../store/commands/arity.js';
import { parseInteger } from '../../../store/commands/integers.js';
import { upToZero } from '../../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

const ADVICE =
  'Latency is not monitored here. Run "conclave trace -- COMMAND" to see where a command spends its time.\n';

/**
 * LATENCY LATEST | HISTORY | RESET | GRAPH | HISTOGRAM | DOCTOR: nothing is measured, as in Redis with
 * `latency-monitor-threshold` 0 and `latency-tracking` off.
 */
export const latency: NodeBehaviour = {
  inTransaction: true,
  run: immediately((_client, [, subcommand = '', event = '']) => answer(upperCase(subcommand), event)),
};

function answer(subcommand: string, event: BinaryString): Reply {
  switch (subcommand) {
    case 'DOCTOR':
      return new VerbatimReply(ADVICE);
    case 'GRAPH':
      return new ErrorReply(`ERR No samples available for event '${upToZero(event)}'`);
    case 'HISTOGRAM':
      return new MapReply([]);
    case 'RESET':
      return 0;
    default:
      return [];
  }
}

const BAD_COUNT = new ErrorReply('ERR count should be greater than or equal to -1');

/**
 * SLOWLOG GET | LEN | RESET: nothing is logged, as in Redis with `slowlog-log-slower-than` -1. Most of the
 * time of a command passes between nodes: see `conclave trace`.
 */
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
