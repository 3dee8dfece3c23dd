/** A program that is no node, on a port at which a client expects one. It must never be sent a command on keys. */

import type { NodeAddress } from '../../../../cluster/api/backend.js';
import { ViolationError } from '../../violation.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Program } from '../machine.js';

const PORT = 7399;
/** What it answers to each request: nothing, HTTP, and what other servers of RESP might. */
const ANSWERS = ['', 'HTTP/1.1 400 Bad Request\r\n', '-ERR unknown command\r\n', '+OK\r\n', '+OK\r\n+OK\r\n'];

export function startStranger(world: ClientWorld): Client & { readonly address: NodeAddress } {
  const name = 'stranger';
  const program = new Program(world, name);
  const random = world.random.of(name);
  world.loopback.listen(PORT, program.process, (link) => {
    const answer = random.pick(ANSWERS);
    link.on('error', () => {}).on('end', () => link.destroy());
    link.on('data', (chunk) => {
      const text = chunk.toString('latin1');
      if (text.includes('keys['))
        throw new ViolationError('clients check their node', 'a stranger was sent a key');
      if (answer !== '') link.write(answer.repeat(text.split(/\*\d+\r\n/).length - 1));
    });
  });
  return {
    name,
    isIdle: true,
    address: { id: name, host: '127.0.0.1', clientPort: PORT },
    end: () => program.end(),
  };
}
