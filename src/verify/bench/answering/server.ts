/**
 * The program of the server that only answers. It shows how many requests the load generator can send at most.
 * Its arguments are the protocol and the size of values; it sends its port to the process that started it, and
 * ends with it.
 */
import { createServer } from 'node:net';
import { etcdAnswerer } from './etcd-answerer.js';
import { redisAnswerer } from './redis-answerer.js';

const [, , protocol, valueBytes] = process.argv;
const answererFor = protocol === 'etcd' ? etcdAnswerer : redisAnswerer;

const server = createServer({ noDelay: true }, (socket) => {
  socket.on('error', () => socket.destroy());
  socket.on(
    'data',
    answererFor(Number(valueBytes), (bytes) => void socket.write(bytes)),
  );
});
server.listen(0, '127.0.0.1', () => process.send?.(server.address()));
process.on('disconnect', () => process.exit());
