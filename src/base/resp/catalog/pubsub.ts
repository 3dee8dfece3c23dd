/** Commands of publish/subscribe. Messages go through the cluster like writes; each node keeps its own subscriptions. */
import { inGroup, onNode } from './description.js';
import { keyAt, keysFrom } from './key-specification.js';

const PUBLISHING = ['pubsub', 'loading', 'stale', 'fast', 'may_replicate'];
const SUBSCRIBING = ['pubsub', 'noscript', 'loading', 'stale'];

export const publishCommands = inGroup({ group: 'pubsub' }, [
  {
    name: 'PUBLISH',
    kind: 'write',
    arity: 3,
    flags: PUBLISHING,
    syntax: 'channel message',
    since: '2.0.0',
    summary: 'Sends a message to the subscribers on all nodes',
    effect: 'other',
  },
  {
    name: 'SPUBLISH',
    kind: 'write',
    arity: 3,
    flags: PUBLISHING,
    keys: [keyAt(1, 'not_key')],
    syntax: 'shardchannel message',
    since: '7.0.0',
    summary: 'Sends a message to the subscribers of a sharded channel',
    effect: 'other',
  },
]);

export const subscriptionCommands = onNode('pubsub', [
  {
    name: 'PSUBSCRIBE',
    arity: -2,
    flags: SUBSCRIBING,
    syntax: 'pattern [pattern …]',
    since: '2.0.0',
    summary: 'Receives the messages of channels that match patterns',
  },
  {
    name: 'PUBSUB',
    arity: -2,
    subcommandDefaults: { flags: ['pubsub', 'loading', 'stale'] },
    subcommands: { CHANNELS: -2, NUMPAT: 2, NUMSUB: -2, SHARDCHANNELS: -2, SHARDNUMSUB: -2 },
    changesNothing: true,
    syntax: 'CHANNELS|NUMSUB|NUMPAT|SHARDCHANNELS|SHARDNUMSUB [argument …]',
    since: '2.8.0',
    summary: 'Shows the subscriptions on this node',
  },
  {
    name: 'PUNSUBSCRIBE',
    arity: -1,
    flags: SUBSCRIBING,
    syntax: '[pattern …]',
    since: '2.0.0',
    summary: 'Ends subscriptions to patterns',
  },
  {
    name: 'SSUBSCRIBE',
    arity: -2,
    flags: SUBSCRIBING,
    keys: [keysFrom(1, 'not_key')],
    syntax: 'shardchannel [shardchannel …]',
    since: '7.0.0',
    summary: 'Receives the messages of sharded channels',
  },
  {
    name: 'SUBSCRIBE',
    arity: -2,
    flags: SUBSCRIBING,
    syntax: 'channel [channel …]',
    since: '2.0.0',
    summary: 'Receives the messages of channels',
  },
  {
    name: 'SUNSUBSCRIBE',
    arity: -1,
    flags: SUBSCRIBING,
    keys: [keysFrom(1, 'not_key')],
    syntax: '[shardchannel …]',
    since: '7.0.0',
    summary: 'Ends subscriptions to sharded channels',
  },
  {
    name: 'UNSUBSCRIBE',
    arity: -1,
    flags: SUBSCRIBING,
    syntax: '[channel …]',
    since: '2.0.0',
    summary: 'Ends subscriptions to channels',
  },
]);
