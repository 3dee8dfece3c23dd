/** Locks with leases and fencing tokens. They are not keys, and a node may wait before it answers. */
import { onNode } from './description.js';

export const lockCommands = onNode('server', [
  {
    name: 'FENCE',
    arity: 3,
    flags: ['noscript', 'fast'],
    changesNothing: true,
    syntax: 'name token',
    since: '0.2.0',
    summary: 'Makes EXEC do nothing unless the token is that of the holder of a lock',
  },
  {
    name: 'LOCK',
    arity: -2,
    flags: ['noscript', 'no_multi'],
    subcommands: { ACQUIRE: -5, RENEW: 4, RELEASE: 4, BREAK: -3, INFO: 3, OBSERVE: 5, LIST: 2, FLOOR: -2 },
    // FLOOR only makes tokens skip numbers.
    changesNothing: ['INFO', 'OBSERVE', 'LIST', 'FLOOR'],
    syntax: 'ACQUIRE|RENEW|RELEASE|BREAK|INFO|OBSERVE|LIST|FLOOR [argument …]',
    since: '0.2.0',
    summary: 'Acquires, renews, releases and shows locks',
  },
]);
