/** The bytes of gRPC requests, compared with what the specifications of HPACK and protocol buffers demand. */
import { expect, test } from 'vitest';
import { encodeHeaderBlock, statusIn } from '../../../../../src/verify/bench/protocols/etcd/header-block.js';
import { encodePut, encodeRange } from '../../../../../src/verify/bench/protocols/etcd/messages.js';

test('a header is a literal that is never added to the table', () => {
  // RFC 7541, section 6.2.2: a zero, then name and value with their lengths.
  expect(encodeHeaderBlock([['te', 'trailers']]).toString('latin1')).toBe('\x00\x02te\x08trailers');
});

test('a header that needs a longer length is rejected instead of sent wrong', () => {
  expect(() => encodeHeaderBlock([['te', 'x'.repeat(200)]])).toThrow(RangeError);
});

test('the status is found with and without Huffman code', () => {
  const plain = encodeHeaderBlock([
    [':status', '200'],
    ['grpc-status', '14'],
  ]);
  expect(statusIn(plain)).toBe('14');
  // As etcd 3.4 sends it, after an update of the size of the table.
  expect(statusIn(Buffer.from('2000889acac8b21234da8f01300088', 'hex'))).toBe('0');
  expect(statusIn(encodeHeaderBlock([[':status', '200']]))).toBeNull();
});

test('a put has key and value, and its length before them', () => {
  const message = encodePut('key', 'v'.repeat(300));
  expect(message.subarray(0, 5).toString('hex')).toBe('0000000134');
  // Field 1 with 3 bytes; field 2 with 300 bytes, whose length takes two bytes.
  expect(message.subarray(5, 13).toString('hex')).toBe('0a036b657912ac02');
  expect(message.length).toBe(5 + 0x134);
});

test('a get has only a key, which makes it linearizable', () => {
  expect(encodeRange('key').toString('hex')).toBe('00000000050a036b6579');
});
