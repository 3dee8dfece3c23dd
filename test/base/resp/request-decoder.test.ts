import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeRequest } from '../../../src/base/resp/encode-request.js';
import { STRING_TOO_LONG, VALUE_BYTES_MAX } from '../../../src/base/resp/limits.js';
import { ProtocolError } from '../../../src/base/resp/protocol-error.js';
import { RequestDecoder } from '../../../src/base/resp/request-decoder.js';
import { binaryString, byteByByte, inPieces, latin1, pieceSizes } from './cut.js';

const REQUEST_BYTES_MAX = 2 ** 36;

interface Decoded {
  readonly requests: string[][];
  readonly error: string | null;
  readonly isHalfRequestPending: boolean;
}

function decode(
  chunks: readonly Buffer[],
  options: { authenticated?: boolean; requestBytesMax?: number } = {},
): Decoded {
  const decoder = new RequestDecoder(
    { requestBytesMax: options.requestBytesMax ?? REQUEST_BYTES_MAX },
    { authenticated: options.authenticated ?? true },
  );
  const requests: string[][] = [];
  let error: string | null = null;
  for (const chunk of chunks) {
    decoder.push(chunk);
    try {
      for (let request = decoder.next(); request !== null; request = decoder.next()) requests.push(request);
    } catch (thrown) {
      if (!(thrown instanceof ProtocolError)) throw thrown;
      expect(error).toBeNull();
      error = thrown.reply.message;
    }
  }
  return { requests, error, isHalfRequestPending: decoder.isHalfRequestPending };
}

/** Decodes `text` whole, byte by byte and split at random; the results must be equal. */
async function decodeHoweverCut(text: string, options: Parameters<typeof decode>[1] = {}): Promise<Decoded> {
  const whole = decode([latin1(text)], options);
  if (text.length < 2000) {
    expect(decode(byteByByte(text), options)).toEqual(whole);
    await fc.assert(
      fc.property(pieceSizes, (sizes) => {
        expect(decode(inPieces(text, sizes), options)).toEqual(whole);
      }),
      { numRuns: 20 },
    );
  } else {
    expect(decode(inPieces(text, new Array(1000).fill(997)), options)).toEqual(whole);
  }
  return whole;
}

describe('requests', () => {
  const cases: Array<[name: string, text: string, requests: string[][]]> = [
    ['one', '*1\r\n$4\r\nPING\r\n', [['PING']]],
    ['with an empty argument', '*2\r\n$4\r\nECHO\r\n$0\r\n\r\n', [['ECHO', '']]],
    ['binary-safe', '*2\r\n$4\r\nECHO\r\n$6\r\n\r\n$\x00\xff*\r\n', [['ECHO', '\r\n$\x00\xff*']]],
    [
      'many in a row',
      `${'*1\r\n$1\r\na\r\n'.repeat(3)}b\r\n*1\r\n$1\r\nc\r\n`,
      [['a'], ['a'], ['a'], ['b'], ['c']],
    ],
    ['empty arrays are skipped', '*0\r\n*-1\r\n*-5\r\n*1\r\n$4\r\nPING\r\n', [['PING']]],
    ['the lowest count is an empty array too', '*-9223372036854775808\r\nPING\r\n', [['PING']]],
    ['the two bytes after an argument are not checked', '*1\rX$4\rXPINGXX', [['PING']]],
    [
      'more than ten arguments',
      encodeRequest(new Array(1000).fill('x')).toString('latin1'),
      [new Array(1000).fill('x')],
    ],
    ['more than one digit of length', `*1\r\n$100\r\n${'y'.repeat(100)}\r\n`, [['y'.repeat(100)]]],
    ['typed by hand', 'SET key value\r\n', [['SET', 'key', 'value']]],
    ['typed by hand, line feed only', 'PING\nPING\n', [['PING'], ['PING']]],
    ['empty lines are skipped', '\r\n\n  \r\n\t\r\nPING\r\n', [['PING']]],
    ['quotes', `ECHO "a\\x41\\n\\q\\"" 'b\\'\\n' c"d"\r\n`, [['ECHO', 'aA\nq"', "b'\\n", 'cd']]],
    ['a bulk header in place of a request', '$4\r\nPING\r\n', [['$4'], ['PING']]],
    ['a high byte typed by hand', 'ECHO \xa0\x85\xff\r\n', [['ECHO', '\xa0\x85\xff']]],
    ['a line of the maximum length', `${'x'.repeat(65_536)}\n`, [['x'.repeat(65_536)]]],
  ];
  it.each(cases)('%s', async (_, text, requests) => {
    expect(await decodeHoweverCut(text)).toEqual({ requests, error: null, isHalfRequestPending: false });
  });

  it('decode to what encodeRequest encoded, however they are split', async () => {
    const request = fc.array(binaryString(50), { minLength: 1, maxLength: 12 });
    await fc.assert(
      fc.property(fc.array(request, { maxLength: 8 }), pieceSizes, (requests, sizes) => {
        const text = requests.map((one) => encodeRequest(one).toString('latin1')).join('');
        expect(decode(inPieces(text, sizes))).toEqual({ requests, error: null, isHalfRequestPending: false });
      }),
    );
  });

  it('of several megabytes arrive in small chunks without repeated copying', () => {
    const value = 'v'.repeat(8 * 1024 * 1024);
    const text = encodeRequest(['SET', 'key', value]).toString('latin1');
    const chunks = inPieces(text, new Array(Math.ceil(text.length / 512)).fill(512));
    const begun = process.cpuUsage();
    expect(decode(chunks).requests[0]?.[2]).toBe(value);
    // 16,000 chunks: copying everything received with each of them would move 64 GB.
    expect(process.cpuUsage(begun).user).toBeLessThan(5_000_000);
  });
});

it('tells a name from a similar one in the request before it', async () => {
  const requests = ['GET', 'GET', 'SET', 'SEt', 'SETEX', 'SET', '', 'SE\xd4'].map((name) => [name, 'k']);
  const text = requests.map((words) => encodeRequest(words).toString('latin1')).join('');
  expect((await decodeHoweverCut(text)).requests).toEqual(requests);
});

it('does not search a long line from its start for each new byte', () => {
  const decoder = new RequestDecoder({ requestBytesMax: REQUEST_BYTES_MAX }, { authenticated: true });
  const lines = [`${'x'.repeat(65_000)}\n`, `*${'0'.repeat(65_000)}`];
  const begun = process.cpuUsage();
  for (const line of lines) {
    for (const chunk of byteByByte(line)) {
      decoder.push(chunk);
      decoder.next();
    }
  }
  expect(decoder.pendingBytes).toBe(65_001);
  // Searching from the start would read four billion bytes.
  expect(process.cpuUsage(begun).user).toBeLessThan(3_000_000);
});

describe('incomplete requests', () => {
  const halves = [
    '*',
    '*1',
    '*1\r',
    '*1\r\n',
    '*1\r\n$',
    '*1\r\n$4\r\n',
    '*1\r\n$4\r\nPIN',
    '*1\r\n$4\r\nPING\r',
    'PING',
    '"',
  ];
  it.each(halves)('%j waits for the rest', async (text) => {
    expect(await decodeHoweverCut(text)).toEqual({ requests: [], error: null, isHalfRequestPending: true });
  });

  it('allocate memory only for received bytes', () => {
    const decoder = new RequestDecoder({ requestBytesMax: REQUEST_BYTES_MAX }, { authenticated: true });
    const before = process.memoryUsage().arrayBuffers;
    decoder.push(latin1('*2147483647\r\n$16777216\r\nabc'));
    decoder.push(latin1('def'));
    expect(decoder.next()).toBeNull();
    expect(decoder.pendingBytes).toBe('*2147483647\r\n$16777216\r\nabcdef'.length);
    expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(1_000_000);
  }, 10_000);
});

describe('protocol errors, with the texts of Redis', () => {
  const cases: Array<[text: string, detail: string]> = [
    ['*3000000000\r\n', 'invalid multibulk length'],
    ['*2147483648\r\n', 'invalid multibulk length'],
    ['*-9223372036854775809\r\n', 'invalid multibulk length'],
    ['*99999999999999999999999\r\n', 'invalid multibulk length'],
    ['*\r\n', 'invalid multibulk length'],
    ['*abc\r\n', 'invalid multibulk length'],
    ['*1x\r\n', 'invalid multibulk length'],
    ['*01\r\n', 'invalid multibulk length'],
    ['*+1\r\n', 'invalid multibulk length'],
    ['*-0\r\n', 'invalid multibulk length'],
    ['*- 1\r\n', 'invalid multibulk length'],
    ['* 1\r\n', 'invalid multibulk length'],
    ['*1\x00\r\n', 'invalid multibulk length'],
    ['*1\r\n$-1\r\n', 'invalid bulk length'],
    ['*1\r\n$-0\r\n', 'invalid bulk length'],
    ['*1\r\n$536870913\r\n', 'invalid bulk length'],
    ['*1\r\n$2147483648000000000\r\n', 'invalid bulk length'],
    ['*1\r\n$abc\r\n', 'invalid bulk length'],
    ['*1\r\n$\r\n', 'invalid bulk length'],
    ['*1\r\nPING\r\n', "expected '$', got 'P'"],
    ['*1\r\n*1\r\n', "expected '$', got '*'"],
    ['*3\r\n$3\r\nSET\r\n$1\r\nx\r\nfooz\r\n', "expected '$', got 'f'"],
    ['"PING\r\n', 'unbalanced quotes in request'],
    ["ECHO 'a\n", 'unbalanced quotes in request'],
    ['PING "a"b\r\n', 'unbalanced quotes in request'],
    ['x'.repeat(65_537), 'too big inline request'],
    [`${'x'.repeat(70_000)}\r\n`, 'too big inline request'],
    [`*${'1'.repeat(65_536)}`, 'too big mbulk count string'],
    [`*${'1'.repeat(70_000)}\r\n`, 'too big mbulk count string'],
    [`*1\r\n$${'1'.repeat(65_536)}`, 'too big bulk count string'],
  ];
  it.each(cases)('%.40j', async (text, detail) => {
    expect(await decodeHoweverCut(text)).toEqual({
      requests: [],
      error: `ERR Protocol error: ${detail}`,
      isHalfRequestPending: false,
    });
  });

  it('come after the requests before them, and nothing is decoded after them', async () => {
    expect(await decodeHoweverCut('PING\r\n*x\r\nPING\r\n')).toEqual({
      requests: [['PING']],
      error: 'ERR Protocol error: invalid multibulk length',
      isHalfRequestPending: false,
    });
  });

  it('do not affect lines and headers of exactly the maximum length', () => {
    for (const text of ['x'.repeat(65_536), `*${'1'.repeat(65_535)}`, `*1\r\n$${'1'.repeat(65_535)}`]) {
      expect(decode([latin1(text)])).toEqual({ requests: [], error: null, isHalfRequestPending: true });
    }
  });
});

describe('before AUTH', () => {
  const few = { authenticated: false };
  it.each([
    ['*11\r\n', 'unauthenticated multibulk length'],
    ['*1\r\n$16385\r\n', 'unauthenticated bulk length'],
  ])('%j exceeds the limit', async (text, detail) => {
    expect((await decodeHoweverCut(text, few)).error).toBe(`ERR Protocol error: ${detail}`);
  });

  it('ten arguments of 16384 bytes are accepted', () => {
    const request = new Array(10).fill('x'.repeat(16_384));
    expect(decode([encodeRequest(request)], few).requests).toEqual([request]);
  });

  it('the limits end with the request that authenticates, even within one chunk', () => {
    const decoder = new RequestDecoder({ requestBytesMax: REQUEST_BYTES_MAX }, few);
    const many = new Array(11).fill('x');
    decoder.push(Buffer.concat([encodeRequest(['AUTH', 'sesame']), encodeRequest(many)]));
    expect(decoder.next()).toEqual(['AUTH', 'sesame']);
    decoder.authenticated = true;
    expect(decoder.next()).toEqual(many);
  });
});

describe('the request size limit', () => {
  const limits = { requestBytesMax: 100 };
  const tooLarge = 'ERR Protocol error: a request may have at most 100 bytes';

  it('allows a request of exactly that size', async () => {
    const request = ['SET', 'key', 'x'.repeat(100 - '*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$68\r\n\r\n'.length)];
    const text = encodeRequest(request).toString('latin1');
    expect(text).toHaveLength(100);
    expect((await decodeHoweverCut(text + text, limits)).requests).toEqual([request, request]);
  });

  it('does not count empty arrays', async () => {
    expect((await decodeHoweverCut(`${'*0\r\n'.repeat(40)}*1\r\n$4\r\nPING\r\n`, limits)).requests).toEqual([
      ['PING'],
    ]);
  });

  it('rejects an argument that is too large as soon as its header arrives', async () => {
    expect((await decodeHoweverCut('*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$95\r\n', limits)).error).toBe(tooLarge);
  });

  it('rejects more arguments than can fit as soon as the count arrives', async () => {
    expect((await decodeHoweverCut('*17\r\n', limits)).error).toBe(tooLarge);
  });
});

describe('data of other protocols', () => {
  it.each([
    'GET / HTTP/1.1\r\nHost: localhost\r\n\r\n',
    'POST / HTTP/1.1\r\nHost: localhost\r\n\r\nSET key value\r\n',
    'post /\r\n',
    'Host: localhost\r\nSET key value\r\n',
    'OPTIONS * HTTP/1.0\r\n\r\n',
  ])('HTTP is rejected before any of it runs: %j', async (text) => {
    expect(await decodeHoweverCut(text)).toEqual({
      requests: [],
      error: 'ERR Protocol error: this port speaks RESP, not HTTP',
      isHalfRequestPending: false,
    });
  });

  it.each(['GET HTTP/1.1\r\n', 'SET a HTTP/1.1\r\n', 'POSTS x\r\n', 'GET /\r\n'])(
    '%j is a valid request',
    (text) => {
      expect(decode([latin1(text)]).requests).toHaveLength(1);
    },
  );

  it('a TLS handshake is rejected', async () => {
    expect((await decodeHoweverCut('\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03')).error).toBe(
      'ERR Protocol error: this port does not speak TLS',
    );
  });

  it.each(['\x00', 'PI\x00NG\r\n', '\x00\x00\x00\x10garbage'])(
    'a zero byte in a line is rejected: %j',
    async (text) => {
      expect((await decodeHoweverCut(text)).error).toBe('ERR Protocol error: zero byte in inline request');
    },
  );

  it('garbage causes only protocol errors, the same ones however it is split', async () => {
    const piece = fc.oneof(
      binaryString(20),
      fc.constantFrom('*', '$', '\r\n', '*1\r\n', '$3\r\n', '1', '"', '-1'),
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 12 }), pieceSizes, (pieces, sizes) => {
        const text = pieces.join('');
        expect(decode(inPieces(text, sizes))).toEqual(decode([latin1(text)]));
      }),
      { numRuns: 2000 },
    );
  });
});

it('keeps no memory of a request that it has returned', () => {
  const decoder = new RequestDecoder({ requestBytesMax: REQUEST_BYTES_MAX }, { authenticated: true });
  const bytes = encodeRequest(['SET', 'key', 'v'.repeat(1024 * 1024)]);
  decoder.push(bytes.subarray(0, 1000));
  expect(decoder.next()).toBeNull();
  decoder.push(bytes.subarray(1000));
  expect(decoder.next()).toHaveLength(3);
  expect(decoder.heldBytes).toBe(0);
});

describe('an argument longer than any value', () => {
  it('is skipped, however it is split, and later requests are decoded', () => {
    const long = 'x'.repeat(VALUE_BYTES_MAX + 1);
    const bytes = Buffer.concat([
      encodeRequest(['SET', 'k', long, 'NX']),
      encodeRequest(['SET', 'k', long.slice(1)]),
      encodeRequest(['PING']),
    ]);
    for (const size of [bytes.length, 65_536, 1_000_003]) {
      const decoder = new RequestDecoder({ requestBytesMax: VALUE_BYTES_MAX + 100 }, { authenticated: true });
      const decoded: unknown[] = [];
      for (let at = 0; at < bytes.length; at += size) {
        decoder.push(bytes.subarray(at, at + size));
        for (let request = decoder.next(); request !== null; request = decoder.next()) {
          decoded.push([request.map((argument) => argument.length), decoder.refusalOfGiven]);
        }
        if (decoded.length === 0 && size < bytes.length)
          expect(decoder.heldBytes).toBeLessThan(2 * size + 1000);
      }
      expect(decoded).toEqual([
        [[3, 1, 0, 2], STRING_TOO_LONG],
        [[3, 1, VALUE_BYTES_MAX], null],
        [[4], null],
      ]);
    }
  });
});

it('keeps every byte of arguments of any length, in requests with any number of them', () => {
  const decoder = new RequestDecoder({ requestBytesMax: 1 << 20 }, { authenticated: true });
  const words = Array.from({ length: 40 }, (_, length) =>
    String.fromCharCode(...Array.from({ length }, (_, at) => (255 + 37 * at * length) % 256)),
  );
  const requests = words.map((_, count) => words.slice(count));
  decoder.push(Buffer.concat(requests.map(encodeRequest)));
  expect(requests.map(() => decoder.next())).toStrictEqual(requests);
});
