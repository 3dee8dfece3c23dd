/** Asks the other gateways of a local cluster to make no calls while this node's member of etcd stops. `CallGate` says why. */

import type { Socket } from 'node:net';
import { linkTlsOf } from '../../../base/host/link.js';
import { encodeRequest } from '../../../base/resp/encode-request.js';
import { waitAtMost } from '../../../base/system/poll.js';
import { connectSocket } from '../../../base/system/secure-link.js';
import { toBinary } from '../../../base/text/binary-text.js';
import type { MemberAddress, NodeConfiguration } from '../../../contracts/configuration/configuration.js';
import { TOOL_NAME } from '../../../contracts/faults/tool-commands.js';

/** A gateway that is paused never answers. */
const ANSWER_MS_MAX = 500;

/** `stop` also runs if gateways are down. It may release them before it ends. */
export async function withGatewaysHeld(
  gateways: readonly MemberAddress[],
  cluster: Pick<NodeConfiguration, 'clusterSecret' | 'password' | 'tls'>,
  stop: (release: () => void) => Promise<void>,
): Promise<void> {
  const { password } = cluster;
  const login = password === null ? [] : [['AUTH', toBinary(password)]];
  const requests = [...login, ['CLIENT', 'SETNAME', TOOL_NAME], ['ETCD', 'HOLD']];
  const sockets = gateways.map(({ clientPort, host }) =>
    connectSocket({ host, port: clientPort, tls: linkTlsOf(cluster) }),
  );
  await waitAtMost(ANSWER_MS_MAX, Promise.all(sockets.map((socket) => ask(socket, requests))));
  const release = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  await stop(release);
  release();
}

/** Each reply is one line. */
function ask(socket: Socket, requests: readonly (readonly string[])[]): Promise<void> {
  return new Promise((resolve) => {
    let replies = '';
    socket.on('error', () => undefined).on('close', () => resolve());
    socket.on('data', (bytes) => {
      replies += bytes.toString('latin1');
      if (replies.split('\n').length > requests.length) resolve();
    });
    socket.write(Buffer.concat(requests.map((words) => encodeRequest(words))));
  });
}
