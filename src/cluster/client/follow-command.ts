/** Commands whose answers never end: SUBSCRIBE, its other forms, and MONITOR. */

import { UserError } from '../../base/errors/user-error.js';
import { replyTimeout } from '../../base/host/client-host.js';
import { type BinaryString, ErrorReply, type Reply } from '../../base/resp/reply.js';
import { toReadable } from '../../base/text/printable.js';
import { ClientError } from '../api/client-error.js';
import type { Following } from '../api/keys.js';
import { describeAddress } from './node-address.js';
import type { NodeConnection } from './node-connection.js';
import { clusterError } from './translate-errors.js';

/** See `Keys.follow`. Takes over the connection, and closes it if the command fails. */
export function followCommand(
  connection: NodeConnection,
  command: readonly BinaryString[],
  timeoutMs: number,
  onReply: (reply: Reply) => void,
): Promise<Following> {
  const { address } = connection;
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      reject(error);
      connection.close();
    };
    const unanswered = (): ClientError =>
      new ClientError(
        connection.isOpen ? 'TIMEOUT' : 'UNREACHABLE',
        `${describeAddress(address)} did not confirm ${command[0]}`,
        'see `conclave status`',
      );
    const timer = replyTimeout(connection.host, timeoutMs, () => fail(unanswered()));
    const closed = (): void => {
      timer.cancel();
      reject(unanswered());
    };
    const received = (reply: Reply): void => {
      timer.cancel();
      if (reply instanceof ErrorReply) {
        fail(
          clusterError(reply, address) ??
            new UserError('REFUSED', `The cluster rejected the command: ${toReadable(reply.detail)}`),
        );
        return;
      }
      resolve({ node: address.id, ended: connection.closed, close: () => connection.close() });
      onReply(reply);
    };
    connection.follow(command, received, closed);
  });
}
