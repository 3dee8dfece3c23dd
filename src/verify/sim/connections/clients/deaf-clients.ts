/** Clients that ask for a long value many times, and read nothing. They may lose their connections, but must delay no other client. */

import { encodeRequest } from '../../../../base/resp/encode-request.js';
import { ErrorReply } from '../../../../base/resp/reply.js';
import { deployedAddressesOf, Program } from '../machine.js';
import type { Client, ClientWorld } from './client.js';
import { RedisClient } from './redis-client.js';
import { type Command, expecting, type Request } from './requests.js';

export const LONG_VALUE_BYTES = 100_000;
const REQUESTS = 1000;
const START_MS = 1000;
const LOOK_MS = 300;

/** They all go to the first node. So does a witness, which reads the same value, and is held to the usual bound on its replies. */
export function startDeafClients(world: ClientWorld, count: number): readonly Client[] {
  const key = `${world.ledgerOf('deaf').key}:long`;
  const value = 'x'.repeat(LONG_VALUE_BYTES);
  const [node] = deployedAddressesOf(world);
  const witness = new RedisClient(world, 'witness', 'first node');
  const program = new Program(world, 'deaf');
  const get: Request = (way) => [expecting(way, ['GET', key], value)];
  const look = (): void => {
    witness.program.host.after(LOOK_MS, () => {
      if (!world.isEnding()) witness.send([get], look);
    });
  };
  const flood = (): void => {
    const requests = Buffer.concat(Array.from({ length: REQUESTS }, () => encodeRequest(['GET', key])));
    for (let started = 0; started < count; started += 1) {
      const link = program.host.connect({ host: '127.0.0.1', port: node?.clientPort ?? 0 });
      link
        .pause()
        .on('error', () => {})
        .write(requests);
    }
    look();
  };
  const store = (): void => {
    let isStored = false;
    const answered: Command['answered'] = (reply) => {
      isStored = !(reply instanceof ErrorReply);
    };
    witness.send([() => [{ words: ['SET', key, value], answered }]], () => (isStored ? flood() : store()));
  };
  witness.program.host.after(START_MS, store);
  return [witness, { name: 'deaf', isIdle: true, end: () => program.end() }];
}
