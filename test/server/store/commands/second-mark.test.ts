/** What commands do since cluster version 8, and that entries of earlier versions keep their meaning. */
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { noticesOf } from '../../../../src/server/store/changes/key-events.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { checkSizes, checkVersion } from '../../../../src/server/store/commands/command-checks.js';
import { commandTable } from '../../../../src/server/store/commands/command-table.js';
import { countedBytes } from '../../../../src/server/store/revised-commands.js';
import { digestOf, Machine, plain } from '../machine.js';

function filled(clusterVersion: number): Machine {
  const machine = new Machine();
  machine.clusterVersion = clusterVersion;
  machine.execute(
    [],
    'HSET h a 1',
    'ZADD z 19.99 a',
    'RPUSH l a',
    'SADD s a',
    'XGROUP CREATE x g 0 MKSTREAM',
  );
  for (const id of [1, 2, 3, 4]) machine.run(`XADD x ${id} f v`);
  machine.run('XREADGROUP GROUP g c COUNT 1 STREAMS x >');
  return machine;
}

function infoOf(machine: Machine, subject: string): unknown[] {
  return (machine.run(`XINFO ${subject}`) as [string, unknown][][]).map(Object.fromEntries);
}

const specificationOf = (words: readonly string[]) => commandTable.get(words[0]!)!.specification;

it.each([
  ['HSCAN h 0 NOVALUES', /^0,a$/],
  ['ZSCAN z 0', /19\.99$/],
  ['XREAD STREAMS x +', /^x,4-0,f,v$/],
  ['XREADGROUP GROUP g c STREAMS x +', /meaningless/],
  ['XINFO CONSUMERS x g', /inactive/],
  ['XINFO STREAM x FULL', /active-time/],
  ['OBJECT ENCODING l', /listpack/],
  ['OBJECT ENCODING s', /listpack/],
])('in the log, %s has its new reply only from version 8', (text, reply) => {
  expect([7, 8].map((version) => reply.test(String(plain(filled(version).execute([], text)))))).toEqual([
    false,
    true,
  ]);
});

it('stream commands of version 7 store the bytes that 7c832f9b does', () => {
  const machine = filled(7);
  machine.execute([], 'XDEL x 2', 'XREADGROUP GROUP g c COUNT 1 STREAMS x >', 'XGROUP CREATECONSUMER x g d');
  machine.execute(
    [],
    'XCLAIM x g e 0 1',
    'XCLAIM x g f 0 9',
    'XGROUP CREATE x h $',
    'XREADGROUP GROUP h c STREAMS x >',
  );
  expect(digestOf(machine.store)).toBe('16a33fe29fc14f60');
});

it('polls that find nothing store the bytes that c14345d1 does in version 8, and none in version 9', () => {
  const digests = [8, 9].map((version) => {
    const [polled, left] = [filled(8), filled(8)];
    polled.clusterVersion = version;
    for (const machine of [polled, left]) machine.nowMs += 500;
    const polls = ['XREADGROUP GROUP g c STREAMS x 9', 'XCLAIM x g e 0 9', 'XAUTOCLAIM x g f 9999 0'];
    polled.execute([], 'XGROUP CREATE x h $', 'XREADGROUP GROUP h d STREAMS x >', ...polls);
    left.execute([], 'XGROUP CREATE x h $');
    return digestOf(polled.store) === digestOf(left.store) ? 'unchanged' : digestOf(polled.store);
  });
  expect(digests).toEqual(['fa45a3ab9b38436e', 'unchanged']);
});

it('an error with new words uses up the room of the former one', () => {
  const command = singleCommand(['BLPOP', 'l', '1e100']);
  const reply = filled(7).call(...command.arguments);
  expect(plain(reply)).toBe('ERR timeout is out of range');
  expect(countedBytes(command, reply)).toBe(countedBytes(command, new ErrorReply('ERR timeout is negative')));
});

it.each([
  ['ZRANK z a WITHSCORE', 'ZRANK z WITHSCORE'],
  ['ZREVRANK z a WITHSCORE', 'ZREVRANK z a'],
  ['HSCAN h 0 COUNT 1 novalues', 'HSCAN h 0 MATCH NOVALUES'],
  ['XREAD COUNT 1 STREAMS x y + 0', 'XREAD STREAMS x + 0 0'],
])('%s needs version 8, unlike %s', (newer, older) => {
  const check = (text: string, version: number) =>
    checkVersion(specificationOf(text.split(' ')), text.split(' '), version);
  expect(check(newer, 7)?.message).toMatch(/^NOTSUPPORTED \w+ with .* needs cluster version 8/);
  expect([check(newer, 8), check(older, 7)]).toEqual([null, null]);
});

it('NOVALUES does not hide an expensive pattern', () => {
  const words = ['HSCAN', 'h', '0', 'NOVALUES', 'MATCH', '*?a'.repeat(100_000)];
  expect(checkSizes(specificationOf(words), words)).toBeInstanceOf(ErrorReply);
});

it.each([7, 8])(
  'a consumer of version %i is idle since its last request, and inactive since its last entry',
  (version) => {
    const machine = filled(version);
    machine.clusterVersion = 8;
    machine.run('XREADGROUP GROUP g d NOACK STREAMS x >');
    machine.nowMs += 500;
    machine.execute([], 'XREADGROUP GROUP g c STREAMS x >', 'XCLAIM x g e 0 1', 'XCLAIM x g f 0 9');
    machine.nowMs += 20;
    expect(infoOf(machine, 'CONSUMERS x g')).toMatchObject([
      { name: 'c', idle: 20, inactive: 520 },
      { name: 'd', idle: 520, inactive: -1 },
      { name: 'e', idle: 20, inactive: 20 },
      { name: 'f', idle: 20, inactive: -1 },
    ]);
  },
);

it('the lag of a group leaves out entries that were trimmed before it read them', () => {
  const machine = filled(8);
  machine.run('XTRIM x MAXLEN 2');
  expect(infoOf(machine, 'GROUPS x')).toMatchObject([{ 'entries-read': 1, lag: 2 }]);
  machine.run('XREADGROUP GROUP g c COUNT 1 STREAMS x >');
  expect(infoOf(machine, 'GROUPS x')).toMatchObject([{ 'entries-read': 3, lag: 1 }]);
});

it.each([
  ['XADD x MAXLEN 1 5 f v', ['xadd', 'xtrim']],
  ['XADD x MAXLEN 9 5 f v', ['xadd']],
  ['XTRIM x MAXLEN 1', ['xtrim']],
  ['XREADGROUP GROUP g c STREAMS x >', []],
  ['XREADGROUP GROUP g new STREAMS x >', ['xgroup-createconsumer']],
  ['XAUTOCLAIM x g new 0 9', ['xgroup-createconsumer']],
  ['XGROUP CREATECONSUMER x g new', ['xgroup-createconsumer']],
])('%s announces %j, and keeps the expiry time', (text, expected) => {
  const machine = filled(8);
  machine.run('EXPIRE x 100');
  const events: string[] = [];
  machine.store.changes.subscribe({
    changed: ({ changes }) => events.push(...noticesOf(changes).map(([, , , name]) => name)),
    missed: () => undefined,
  });
  machine.run(text);
  expect([events, machine.run('TTL x')]).toEqual([expected, 100]);
});
