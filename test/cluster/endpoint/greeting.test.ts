import { expect, test } from 'vitest';
import { TOO_MANY_CLIENTS } from '../../../src/base/resp/error-code.js';
import { isLoopback } from '../../../src/base/system/loopback.js';
import { GreetingReplies, greetingOf } from '../../../src/cluster/endpoint/greeting.js';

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

test('a node learns the address that a client has used only if it is beyond loopback', () => {
  const isTold = (host: string) =>
    greetingOf({ port: 7404, standalone: false, isLoopback }, false, host).join().includes(host);
  expect(['127.0.0.1', '::1', '192.0.2.1'].filter(isTold)).toEqual(['192.0.2.1']);
});
