/** What a Redis without cluster support refuses. */
import { ErrorReply } from '../../../base/resp/reply.js';

export const NO_CLUSTER = new ErrorReply('ERR This instance has cluster support disabled');
export const CLUSTER_COMMANDS: ReadonlySet<string> = new Set(['ASKING', 'CLUSTER', 'READONLY', 'READWRITE']);
