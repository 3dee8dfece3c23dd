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
import type { TlsAcceptor } from '../../../contracts/tls/tls-acceptor.js';

/** Call this only while holding the node's lock. Returns a function that stops starting endpoints. */
export function joinEndpoint(
  { nodeId, proxy }: NodeConfiguration,
  folder: string,
  parent: Peer | undefined,
  tls: TlsAcceptor | null,
  takeOver: (handover: Handover, socket: Socket | undefined) => void,
): () => void {
  /** The lifelines of the clients that are in their handshake. */
  const shaking = new Set<string>();
  const meet = (endpoint: Peer): void => {
    endpoint.on('message', (handover: Handover, socket: Socket | undefined) => {
      // A client may send its requests, close its side and still wait for the replies.
      if (socket !== undefined) socket.allowHalfOpen = true;
      // Each socket is followed by a message without one, which matters only if the first was lost.
      if (shaking.has(handover.address)) return;
      if (socket === undefined || tls === null) return takeOver(handover, socket);
      shaking.add(handover.address);
      socket.unshift(Buffer.from(handover.first, 'latin1'));
      void tls.accept(socket).then((link) => {
        shaking.delete(handover.address);
        takeOver({ ...handover, first: '' }, link ?? undefined);
      });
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
