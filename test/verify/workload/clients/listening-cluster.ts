/** Servers in this process that answer as a test defines. */
import { onTestFinished } from 'vitest';
import { OK } from '../../../../src/base/resp/reply.js';
import { type Behaviour, greeting, ListeningNode } from '../../../cluster/client/listening-node.js';

/** `behaviour` gets everything but the handshake and `PING`. */
export async function listen(id: string, behaviour: Behaviour = () => OK): Promise<ListeningNode> {
  const node = await ListeningNode.start(
    id,
    greeting((request, socket) => (request[0] === 'PING' ? OK : behaviour(request, socket))),
  );
  onTestFinished(() => node.stop());
  return node;
}
