/** The commands with which Redis reports slow requests. */
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  OK,
  type Reply,
  VerbatimReply,
} from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { subcommandSyntaxError } from '../../store/commands/arity.js';
import { parseInteger } from '../../store/commands/integers.js';
import { upToZero } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { UsesServer } from '../context/server-context.js';

const ADVICE =
  'Latency is not monitored here. SLOWLOG GET lists slow commands, and "conclave trace -- COMMAND" shows where one spends its time.\n';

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

const DEFAULT_COUNT = 10;

/** SLOWLOG GET | LEN | RESET. The time of a command is how long its client waited, so it includes replication. */
export const slowlog: NodeBehaviour<UsesServer<'slowLog'>> = {
  inTransaction: true,
  run: immediately(({ server: { slowLog } }, [, subcommand = '', text, ...more]) => {
    if (upperCase(subcommand) === 'LEN') return slowLog.length;
    if (upperCase(subcommand) === 'RESET') {
      slowLog.reset();
      return OK;
    }
    if (more.length > 0) return subcommandSyntaxError('SLOWLOG', subcommand);
    const count = text === undefined ? DEFAULT_COUNT : parseInteger(text);
    if (count === null || count < -1) return BAD_COUNT;
    return slowLog.newest(count === -1 ? slowLog.length : Number(count));
  }),
};
