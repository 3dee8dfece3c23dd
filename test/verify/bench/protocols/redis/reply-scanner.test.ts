/** Each stream of replies is scanned whole, and byte by byte. */
import { expect, test } from 'vitest';
import { ReplyScanner } from '../../../../../src/verify/bench/protocols/redis/reply-scanner.js';

/** The outcome of each reply: null, or the text of the error. */
function scan(chunks: readonly Buffer[]): (string | null)[] {
  const outcomes: (string | null)[] = [];
  const scanner = new ReplyScanner((error) => outcomes.push(error));
  for (const chunk of chunks) scanner.push(chunk, chunk.length);
  return outcomes;
}

test.each<readonly [name: string, stream: string, outcomes: readonly (string | null)[]]>([
  ['simple strings', '+OK\r\n+OK\r\n', [null, null]],
  ['bulk strings, also empty ones', '$3\r\nabc\r\n$0\r\n\r\n', [null, null]],
  ['a long bulk string', `$12345\r\n${'x'.repeat(12_345)}\r\n+OK\r\n`, [null, null]],
  ['a bulk string that looks like other replies', '$9\r\n-ERR\r\n+\r\n\r\n+OK\r\n', [null, null]],
  ['the null of a missing key', '$-1\r\n+OK\r\n', [null, null]],
  [
    'errors between others',
    '+OK\r\n-CLUSTERDOWN no leader\r\n$1\r\na\r\n',
    [null, 'CLUSTERDOWN no leader', null],
  ],
  ['a reply that is not complete', '+OK\r\n$3\r\nabc\r', [null]],
])('%s', (_, stream, outcomes) => {
  const bytes = Buffer.from(stream);
  expect(scan([bytes])).toEqual(outcomes);
  expect(scan([...bytes].map((byte) => Buffer.from([byte])))).toEqual(outcomes);
});
