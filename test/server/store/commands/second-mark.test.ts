/** What commands with the second mark do, and that entries with fewer marks keep their meaning. */
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { noticesOf } from '../../../../src/server/store/changes/key-events.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { checkSizes } from '../../../../src/server/store/commands/command-checks.js';
import { commandTable } from '../../../../src/server/store/commands/command-table.js';
import { countedBytes } from '../../../../src/server/store/revised-commands.js';
import { digestOf, Machine, plain } from '../machine.js';

function filled(marksMax: number): Machine {
  const machine = new Machine();
  machine.marksMax = marksMax;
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
])('in the log, %s has its new reply only with the second mark', (text, reply) => {
  expect([1, 2].map((marks) => reply.test(String(plain(filled(marks).execute([], text)))))).toEqual([
    false,
    true,
  ]);
});

it('stream commands with one mark store the bytes that 7c832f9b does', () => {
  const machine = filled(1);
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

it('polls that find nothing store the bytes that c14345d1 does with two marks, and none with three', () => {
  const digests = [2, 3].map((marks) => {
    const [polled, left] = [filled(2), filled(2)];
    polled.marksMax = marks;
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
  const reply = filled(1).call(...command.arguments);
  expect(plain(reply)).toBe('ERR timeout is out of range');
  expect(countedBytes(command, reply)).toBe(countedBytes(command, new ErrorReply('ERR timeout is negative')));
});

it('NOVALUES does not hide an expensive pattern', () => {
  const words = ['HSCAN', 'h', '0', 'NOVALUES', 'MATCH', '*?a'.repeat(100_000)];
  expect(checkSizes(specificationOf(words), words)).toBeInstanceOf(ErrorReply);
});

it.each([1, 2])(
  'a consumer made with %i marks is idle since its last request, and inactive since its last entry',
  (marks) => {
    const machine = filled(marks);
    machine.marksMax = 2;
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
  const machine = filled(2);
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
  const machine = filled(2);
  machine.run('EXPIRE x 100');
  const events: string[] = [];
  machine.store.changes.subscribe({
    changed: ({ changes }) => events.push(...noticesOf(changes).map(([, , , name]) => name)),
    missed: () => undefined,
  });
  machine.run(text);
  expect([events, machine.run('TTL x')]).toEqual([expected, 100]);
});
