/** Takes the sockets that the endpoint hands over. The proxy also starts the endpoint: see `contracts/partners/partner.ts`. */

import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import {
  ENDPOINT_FILE,
  LOG_FILE,
  type NodeConfiguration,
} from '../../../contracts/configuration/configuration.js';
import type { Handover } from '../../../contracts/handover/handover.js';
import { ENDPOINT_FOLDER } from '../../../contracts/liveness/generations.js';
import { type Introduction, type Peer, startPartners } from '../../../contracts/partners/partner.js';
import { endpointCommand } from '../../../contracts/partners/server-commands.js';

/** Call this only while holding the node's lock. Returns a function that stops starting endpoints. */
export function joinEndpoint(
  { nodeId, proxy }: NodeConfiguration,
  folder: string,
  parent: Peer | undefined,
  takeOver: (handover: Handover, socket: Socket | undefined) => void,
): () => void {
  const meet = (endpoint: Peer): void => {
    endpoint.on('message', (handover: Handover, socket: Socket | undefined) => {
      // A client may send its requests, close its side and still wait for the replies.
      if (socket !== undefined) socket.allowHalfOpen = true;
      takeOver(handover, socket);
    });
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
