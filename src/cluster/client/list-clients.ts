/** Asks every node for the applications' connections. */
import { ErrorReply } from '../../base/resp/reply.js';
import { CLIENTS_FIELDS } from '../../contracts/report/client-report.js';
import { readFields } from '../../contracts/report/fields.js';
import type { NodeAddress } from '../api/backend.js';
import type { NodeClients } from '../api/observer.js';
import { type ConnectOptions, connectToNode } from './connect-to-node.js';

/** See `Observer.listClients`. */
export async function clientsOf(member: NodeAddress, options: ConnectOptions): Promise<NodeClients> {
  const node = member.id;
  try {
    const connection = await connectToNode(member, options);
    const reply = await connection
      .call(['TRACE', 'CLIENTS'], options.timeoutMs)
      .finally(() => connection.close());
    if (!(reply instanceof ErrorReply)) return { node, ...readFields(CLIENTS_FIELDS, reply), failure: null };
    return { node, count: 0, clients: [], failure: `says ${reply.message}` };
  } catch {
    return { node, count: 0, clients: [], failure: 'does not answer' };
  }
}
