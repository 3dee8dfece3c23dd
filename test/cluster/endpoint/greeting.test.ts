import { expect, test } from 'vitest';
import { TOO_MANY_CLIENTS } from '../../../src/base/resp/error-code.js';
import { GreetingReplies, greetingRequests } from '../../../src/cluster/endpoint/greeting.js';

const REFUSAL = `-${TOO_MANY_CLIENTS}\r\n`;

test.for([
  ['a node that accepts both', '+OK\r\n+OK\r\n+OK\r\n$1\r\n\n\r\n', '+OK\r\n$1\r\n\n\r\n'],
  ['a node that refuses one', "+OK\r\n-ERR unknown command 'ENDPOINT'\r\n-ERR mine\r\n", '-ERR mine\r\n'],
  ['a node that refuses the connection', REFUSAL, REFUSAL],
])('of %s, the client gets only what is meant for it, however the bytes arrive', ([, sent = '', passed]) => {
  for (let size = 1; size <= sent.length; size += 1) {
    const replies = new GreetingReplies(2);
    const chunks = sent.match(new RegExp(`.{1,${size}}`, 'gs')) ?? [];
    expect(chunks.map((chunk) => replies.strip(Buffer.from(chunk))).join('')).toBe(passed);
  }
});

test('the generation comes first, so that nothing of a fenced connection runs', () => {
  const greeting = { endpoint: { isStandalone: false, port: 7404, host: '192.0.2.1' }, hasShards: true };
  const words = (request: Buffer) =>
    String(request)
      .replace(/[*$]\d+\r\n/g, '')
      .trim()
      .replaceAll('\r\n', ' ');
  expect(greetingRequests(greeting, 7, 'word').map(words)).toEqual([
    'ENDPOINT GENERATION 7',
    'ENDPOINT PROOF word',
    'SHARD DEFAULT ALL',
    'ENDPOINT CLUSTER 7404 192.0.2.1',
  ]);
});
