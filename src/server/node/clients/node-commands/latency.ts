/**
 * LATENCY LATEST | HISTORY | RESET | GRAPH | HISTOGRAM | DOCTOR: nothing is measured, as in Redis with
 * `latency-monitor-threshold` 0 and `latency-tracking` off.
 */
import {
  type BinaryString,
  ErrorReply,
  MapReply,
  type Reply,
  VerbatimReply,
} from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { upToZero } from '../../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';

const ADVICE =
  'Latency is not monitored here. Run "conclave trace -- COMMAND" to see where a command spends its time.\n';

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
