/** The decoders, on what real programs wrote, and on input that is damaged or made to exhaust them. */
import zlib, { deflateSync, gzipSync } from 'node:zlib';
import { encode } from '@msgpack/msgpack';
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { readableLines, readableWords } from '../../../src/ui/values/readable-lines.js';
import { TEST_SEED } from '../../seed.js';
import { WRITTEN } from './written.js';

const MIB = 1024 * 1024;
const binary = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
const gzip = (value: string): string => binary(gzipSync(Buffer.from(value, 'latin1')));
const shown = (value: string, charactersMax?: number): string | undefined =>
  readableLines(value, charactersMax)
    ?.map((line) => line.map(({ text }) => text).join(''))
    .join('\n');

test('what Django, Celery, Laravel and Rails wrote is shown with its formats', async () => {
  const all = Object.entries(WRITTEN).map(([name, value]) => `# ${name}\n${shown(value)}\n`);
  await expect(all.join('\n')).toMatchFileSnapshot('written.txt');
});

test('line breaks in a string begin lines, but an escaped backslash and a last break do not', () => {
  expect(shown(JSON.stringify(['Error: no\n  at C:\\new\r\n  at run\n']))).toBe(
    '[\n  "Error: no\n      at C:\\\\new\n      at run\\n"\n]',
  );
});

test('compressed text is shown without quotes and without terminal escapes', () => {
  expect(shown(gzip('<p a="b">\n\x1b[2J\xc2\x9b'))).toBe('(gzip) <p a="b">\n\\x1b[2J\\xc2\\x9b');
});

test('names and keys are shown without terminal escapes, and __proto__ is an ordinary key', () => {
  expect(shown('O:2:"\x1bc":2:{s:1:"\n";E:1:"\x07";s:9:"__proto__";i:1;}')).toBe(
    '(PHP serialize) "\\x1bc" {\n  "\\n": "\\a",\n  "__proto__": 1\n}',
  );
});

test('a call in a pickle is only named', () => {
  expect(shown('\x80\x02cos\nsystem\nU\x02ls\x85R.')).toBe('(pickle) os.system("ls")');
});

test.each([
  ['\x80\x04K*.', '(pickle) 42'],
  ['\x80\x04U\x0242.', '(pickle) "42"'],
  ['\x80\x04G\x80\0\0\0\0\0\0\0.', '(pickle) -0.0'],
  ['s:4:"null";', '(PHP serialize) "null"'],
  ['d:42;', '(PHP serialize) 42.0'],
  ['\x04\x08"\x08nil', '(Ruby Marshal) "nil"'],
  ['\x80\x04U\x05"a"\nb.', '(pickle) "a"\nb'],
])('%j shows its type, unless it is text of several lines', (value, text) => expect(shown(value)).toBe(text));

test.each([
  ['{"a":"???"}', 'eyJhIjoiPz8/In0='],
  ['the alphabet for URLs', 'eyJhIjoiPz8_In0'],
  ['lines', 'eyJhIjoi\nPz8/In0=\n'],
])('Base64 is decoded alone and in JSON: %s', (_, value) => {
  expect(shown(value)).toBe('(base64, JSON) {\n  "a": "???"\n}');
  expect(shown(JSON.stringify([value]).replace('/', '\\/'))).toContain('(base64, JSON) {\n    "a": "???"');
});

test('a short map of MessagePack is decoded in Base64', () => {
  expect(shown(btoa(binary(encode({ id: 1000 }))))).toBe('(base64, MessagePack) {\n  "id": 1000\n}');
});

test.each([
  ['\xac\xed\0\x05t\0\x03ada', '(Java serialization, not decoded) "\\xac\\xed\\x00\\x05t\\x00\\x03ada"'],
  ['rO0ABXQAA2FkYQ==', '(base64, Java serialization, not decoded) "\\xac\\xed'],
  ['\x04"M\x18`@\x82\x01\0\0\x80a\0\0\0\0', '(LZ4, not unpacked) "\\x04\\"M'],
  [
    '\0\0\0\x02\x14\x01\x11\x01a\x06\n',
    '(igbinary, not decoded) "\\x00\\x00\\x00\\x02\\x14\\x01\\x11\\x01a\\x06\\n"',
  ],
])('%j is named, and shown as bytes', (value, start) =>
  expect(shown(value)?.slice(0, start.length)).toBe(start),
);

test('zstd is unpacked where Node.js can do that, but never in part', () => {
  const start = '(\xb5/\xfd\x20\x03';
  const whole = `${start}\x19\0\0[7]`;
  const bomb = `(\xb5/\xfd\0\x38${'\x02\0\x10a'.repeat(20)}\x01\0\0`;
  const hasZstd = 'zstdDecompressSync' in zlib;
  expect(shown(whole)).toMatch(
    hasZstd ? '(zstd, JSON) [\n  7\n]' : '(zstd, not unpacked by this Node.js) "(',
  );
  expect(shown(bomb)).toMatch(hasZstd ? '(zstd, not unpacked beyond' : '(zstd, not unpacked by');
  for (const damaged of [start, whole.slice(0, -1), `${whole}x`])
    expect(shown(damaged)).toMatch(/^\(zstd, not unpacked/);
});

test.each([
  '',
  '1',
  '42',
  'hello',
  'x^2',
  'a:b',
  'i:1;x',
  's:9:"a";',
  '\xdc\x90',
  '\x90',
  '\x93\x01\x02\x03',
  '\xa3 12',
  '\x80\x04N.x',
  '\x04\x08i\x06x',
  '\x04\x08[\x06@\x07',
  '\0\x04\x08[\x09TTTT',
  '\0\x11\x02 is not a header',
  `\x01${binary(deflateSync('a'))}`,
  '\0\0\0\x02\0\0\0\x07',
  'password',
  'WzFd',
  btoa('only some text'),
  'eyJhIjoiPz8/In1=',
  'eyJhIjoiPz8/In0.e30.c2ln',
  'lmjWvR21si45TAkM',
  'g9MtTbWMPpGCvH5UdqF+BQ==',
  `${gzip('a')}x`,
  `${binary(deflateSync('a'))}x`,
])('%j stays bytes', (value) => expect(shown(value)).toBeUndefined());

test('every type of MessagePack is read at each of its lengths', () => {
  const sized = [0, 20, 200, 70_000].flatMap((size) => ['a'.repeat(size), new Uint8Array(size).fill(97)]);
  const numbers = [1, 200, 60_000, 2 ** 31, 2 ** 40].flatMap((one) => [one, -one]);
  const map = Object.fromEntries(Array.from({ length: 20 }, (_, at) => [`k${at}`, at]));
  const text = shown(binary(encode([...sized, ...numbers, 0.5, map, new Date(1), 'end'])));
  expect(text).toMatch(
    /^\(MessagePack\) \[.*-1099511627776,\n {2}0\.5,.*"k19": 19.*00\.001Z,\n {2}"end"\n\]$/s,
  );
});

test('random bytes are hardly ever taken for a format', () => {
  const random = new Random(TEST_SEED, 'bytes');
  const draw = (): string =>
    String.fromCharCode(...Array.from({ length: 4 << random.integer(0, 4) }, () => random.integer(0, 255)));
  const taken = Array.from({ length: 10_000 }, draw).filter((value) => shown(value)?.startsWith('('));
  expect(taken.length).toBeLessThanOrEqual(2);
});

test('damaged values give lines that are safe and within the bound, or stay bytes', () => {
  const random = new Random(TEST_SEED, 'damage');
  let decodedCount = 0;
  for (const whole of Object.values(WRITTEN))
    for (let trial = 0; trial < 80; trial++) {
      const at = random.integer(0, whole.length - 1);
      const byte = String.fromCharCode(random.chance(0.3) ? 0x1b : random.integer(0, 255));
      const rest = whole.slice(random.chance(0.7) ? at + 1 : random.integer(0, whole.length));
      const damaged = whole.slice(0, at) + byte + rest;
      const text = shown(random.chance(0.1) ? gzip(damaged) : damaged, 300) ?? '';
      decodedCount += Number(text !== '');
      expect(text).not.toMatch(/(?!\n)\p{Cc}/u);
      if (text.startsWith('(')) expect(text.length).toBeLessThan(350);
    }
  expect(decodedCount).toBeGreaterThan(100);
});

const CUT = /too long to show\.\)$/;

test.each<[string, () => string, RegExp]>([
  ['a compression bomb', () => gzip('\0'.repeat(4 * MIB)), /^\(gzip, not unpacked beyond 1.*MiB\)/],
  ['many layers', () => Array.from({ length: 20 }).reduce<string>(gzip, 'a'), /^\((gzip(, )?){8}\) "/],
  ['a pickle that doubles', () => `\x80\x04N${'q\0h\0\x86'.repeat(35)}.`, CUT],
  [
    'a pickle that repeats a long string',
    () => `\x80\x04(B\0\0\x01\0${'\0'.repeat(65_536)}q\0${'h\0'.repeat(9000)}t.`,
    CUT,
  ],
  [
    'a pickle that copies a tuple',
    () => `\x80\x04(ca\nb\nq\0(${'N'.repeat(50_000)}tq\x01${'h\0h\x01R'.repeat(9000)}t.`,
    /^$/,
  ],
  ['a pickle that doubles a name', () => `\x80\x04U\x01a${'q\0h\0\x93'.repeat(27)}.`, /^$/],
  ['a deep pickle', () => `\x80\x04N${'\x85'.repeat(50_000)}.`, /too deep/],
  ['a pickle with a negative length', () => '\x80\x04N0B\xf9\xff\xff\xff', /^$/],
  [
    'PHP that doubles',
    () =>
      `${'a:2:{i:0;'.repeat(30)}N;${Array.from({ length: 30 }, (_, at) => `i:1;R:${31 - at};}`).join('')}`,
    CUT,
  ],
  ['deep PHP', () => `${'a:1:{i:0;'.repeat(20_000)}N;${'}'.repeat(20_000)}`, /^$/],
  ['PHP with a false length', () => 'a:99999999999:{i:0;s:99999999999:"";}', /^$/],
  ['MessagePack with false lengths', () => '\xdc\xff\xff'.repeat(80_000), /^$/],
  ['deep MessagePack', () => `${'\x91'.repeat(50_000)}\x01`, /^$/],
  [
    'Marshal that doubles',
    () =>
      `\x04\x08${'[\x07'.repeat(30)}[\0${Array.from({ length: 30 }, (_, at) => `@${String.fromCharCode(35 - at)}`).join('')}`,
    CUT,
  ],
  [
    'Marshal that copies the values of a record',
    () => {
      const record = 'o:\x22ActiveModel::LazyAttributeSet\x06:\x10@attributes{\x02\x10\x27';
      return `\x04\x08[\x02\x11\x27${record}${'00'.repeat(10_000)}${'o;\0\x06;\x06@\x07'.repeat(10_000)}`;
    },
    /^$/,
  ],
  ['deep Marshal', () => `\x04\x08${'[\x06'.repeat(50_000)}0`, /^$/],
  ['Marshal with a false length', () => '\x04\x08[\x04\xff\xff\xff\x7f0', /^$/],
  [
    'a huge integer in Marshal',
    () => `\x04\x08l+\x03\0\0\x04${'\x11'.repeat(MIB / 2)}`,
    /^\(Ruby Marshal\) 0x11/,
  ],
  [
    'many layers of Base64',
    () => Array.from({ length: 20 }).reduce<string>((text) => btoa(text), '[1,2,3]'),
    /^$/,
  ],
  [
    'deep JSON',
    () => `${'['.repeat(50_000)}${']'.repeat(50_000)}`,
    /^(?: *\[\n){40} +\[too deep\](?:\n *\]){40}$/,
  ],
  ['deep and wide JSON', () => `${'['.repeat(39)}${'1,'.repeat(5000)}1${']'.repeat(39)}`, CUT],
  ['a million lines', () => gzip('\n'.repeat(MIB)), CUT],
  ['an oversized value', () => `s:${MIB}:"${'a'.repeat(MIB)}";`, /^$/],
])('%s stays within the bound', (_, make, expected) => {
  const text = shown(make(), 50_000) ?? '';
  expect(text).toMatch(expected);
  expect(text.length).toBeLessThan(50_050);
});

test('ordinary JSON is shown whole, even beyond the bound', () => {
  const users = Array.from({ length: 500 }, (_, id) => ({ id, roles: ['admin'] }));
  expect(shown(JSON.stringify({ users }), 1000)).toBe(JSON.stringify({ users }, null, 2));
});

test('the words of an element share one bound', () => {
  const spans = readableWords(Array(200).fill(gzip('a'.repeat(MIB / 4)))).flat(2);
  expect(spans.reduce((sum, span) => sum + (span?.text.length ?? 0), 0)).toBeLessThan(1.1 * MIB);
});

test("Rails's MessagePack is decoded with its symbols and dates, also when it is short or compressed", () => {
  const entry = (type: string, value: string): string =>
    `\0\x11${type}\0\0\0\0\0\0\xf0\xbf\xff\xff\xff\xff${value}`;
  const value = '\xcc\x80\x81\xd5\0on\xc7\x05\x06\xce\0\x25\x3d\x8d';
  expect(shown(entry('\x01', value))).toMatch(/MessagePack.*:on.*1970-01-02/s);
  expect(shown(entry('\x81', binary(deflateSync(Buffer.from(value, 'latin1')))))).toContain('1970-01-02');
  expect(shown(entry('\x01', '\xcc\x80\x2a'))).toMatch(/MessagePack.*42/s);
  expect(shown('\xcc\x80 and text')).toBeUndefined();
});
