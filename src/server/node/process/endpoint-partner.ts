/** Takes the sockets that the endpoint hands over. The proxy also starts the endpoint: see `door/partners/partner.ts`. */

import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { processScheduler } from '../../../base/system/process-timeouts.js';
import {
  ENDPOINT_FILE,
  LOG_FILE,
  type NodeConfiguration,
} from '../../../contracts/configuration/configuration.js';
import { ENDPOINT_FOLDER } from '../../../contracts/liveness/generations.js';
import type { Admission } from '../../../door/admission/admission.js';
import type { ToNode } from '../../../door/handover/handover.js';
import { type Clients, Receiver } from '../../../door/handover/receiver.js';
import { channelTo, type Introduction, type Peer, startPartners } from '../../../door/partners/partner.js';
import { endpointCommand } from '../../../door/partners/server-commands.js';

/** Call this only while holding the node's lock. Returns a function that stops starting endpoints. */
export function joinEndpoint(
  { nodeId, proxy }: NodeConfiguration,
  folder: string,
  parent: Peer | undefined,
  admission: Admission,
  clients: () => Clients | undefined,
): () => void {
  const meet = (endpoint: Peer): void => {
    const receiver = new Receiver(channelTo(endpoint), processScheduler, admission, clients);
    endpoint.on('message', (message: ToNode, socket: Socket | undefined) => {
      // A client may send its requests, close its side and still wait for the replies.
      if (socket !== undefined) socket.allowHalfOpen = true;
      void receiver.receive(message, socket);
    });
    endpoint.on('disconnect', () => receiver.close());
    endpoint.send?.({ node: nodeId } satisfies Introduction, undefined, {}, () => undefined);
  };
  if (parent?.connected) meet(parent);
  if (nodeId !== proxy) return () => undefined;
  const place = join(dirname(folder), ENDPOINT_FOLDER);
  const [file, logFile] = [join(place, ENDPOINT_FILE), join(place, LOG_FILE)];
  const socket = startPartners(
    folder,
    (asked) => (asked === file ? endpointCommand(file, logFile) : null),
    meet,
  );
  return () => socket?.close();
}
