/** Fills a cluster with keys, through one connection with a deep pipeline. */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { MemberAddress } from '../../../src/contracts/configuration/configuration.js';
import { putRequest } from '../../../src/verify/bench/protocols/redis/redis-conversation.js';
import { ReplyScanner } from '../../../src/verify/bench/protocols/redis/reply-scanner.js';

const BATCH_BYTES = 64 * 1024;
/** Requests that wait for their replies, in bytes. */
const UNANSWERED_BYTES_MAX = 2 * 1024 * 1024;

/** Puts keys 0 to `keys` - 1, each once, with values of `valueBytes`. */
export async function fillKeys(member: MemberAddress, keys: number, valueBytes: number): Promise<void> {
  const socket = connect({ host: member.host, port: member.clientPort, noDelay: true });
  await once(socket, 'connect');
  const request = putRequest(valueBytes);
  const batch = Math.ceil(BATCH_BYTES / request.bytes.length);
  const unansweredMax = Math.ceil(UNANSWERED_BYTES_MAX / request.bytes.length);
  let sent = 0;
  let answered = 0;
  const send = (): void => {
    while (sent < keys && sent - answered + batch <= unansweredMax) {
      const requests = Buffer.alloc(batch * request.bytes.length);
      let length = 0;
      for (const end = Math.min(sent + batch, keys); sent < end; sent += 1) {
        request.setKey(sent);
        requests.set(request.bytes, length);
        length += request.bytes.length;
      }
      socket.write(requests.subarray(0, length));
    }
  };
  await new Promise<void>((resolve, reject) => {
    const scanner = new ReplyScanner((error) => {
      if (error !== null) reject(new Error(error));
      answered += 1;
      if (answered === keys) resolve();
    });
    socket.on('data', (bytes: Buffer) => {
      scanner.push(bytes, bytes.length);
      send();
    });
    socket.on('close', () => reject(new Error('the node closed the connection')));
    send();
  });
  socket.destroy();
}
