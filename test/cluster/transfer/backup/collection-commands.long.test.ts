/** The commands that write collections, run on the store itself. */
import { expect, test } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { flatReply } from '../../../../src/base/resp/flat-reply.js';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { partCommands } from '../../../../src/cluster/transfer/backup/collection-commands.js';
import { CollectionGrowth } from '../../../../src/cluster/transfer/data/collection-growth.js';
import { readParts } from '../../../../src/contracts/archive/collection-parts.js';
import type { ArchivedKey } from '../../../../src/contracts/archive/record.js';
import { singleCommand } from '../../../../src/server/store/command.js';
import { SingleKeyMachine } from '../../../../src/server/store/single-key.js';
import { TEST_SEED } from '../../../seed.js';

const NOW_MS = 1_000_000;
const LAST_ID = '18446744073709551615-18446744073709551615';

type Run = (words: readonly string[]) => Reply;

function newKey(): Run {
  const machine = new SingleKeyMachine();
  let state: string | null = null;
  return (words) => {
    const result = machine.run(state, singleCommand(words, 0), NOW_MS);
    state = result.state;
    return flatReply(result.reply);
  };
}

function partsOf(run: Run): readonly ArchivedKey[] {
  const reading = readParts({ database: 0, key: 's', expiresAtMs: null }, 'stream', () => NOW_MS);
  const parts: ArchivedKey[] = [];
  for (let step = reading.next(null); !step.done;) {
    if ('record' in step.value) parts.push(step.value.record);
    step = reading.next('command' in step.value ? run(step.value.command) : null);
  }
  return parts;
}

test('a stream in any state that random commands reach is copied exactly', () => {
  const random = new Random(TEST_SEED, 'streams');
  const id = (): string =>
    random.chance(0.05) ? LAST_ID : `${random.pick([0, 1, 2, 9, 10])}-${random.integer(0, 1)}`;
  const [group, count] = [() => random.pick(['g', 'h']), () => random.integer(0, 9)];
  const lines = [
    () => `XADD s ${id()} a b`,
    () => `XADD s ${id()} c d`,
    () => `XDEL s ${id()} ${id()} ${id()}`,
    () => `XTRIM s MINID ${id()}`,
    () => `XSETID s ${id()}`,
    () => `XSETID s ${id()} ENTRIESADDED ${count()} MAXDELETEDID ${id()}`,
    () => `XGROUP CREATE s ${group()} ${id()}`,
    () => `XGROUP SETID s ${group()} ${id()} ENTRIESREAD ${count() - 1}`,
    () => `XGROUP DELCONSUMER s ${group()} ada`,
    () => `XREADGROUP GROUP ${group()} ada STREAMS s >`,
    () => `XCLAIM s ${group()} bob 0 ${id()} ${id()} FORCE IDLE ${count()} RETRYCOUNT ${count()}`,
  ];
  for (let round = 0; round < 200; round += 1) {
    const [source, copy] = [newKey(), newKey()];
    const history = [
      'XGROUP CREATE s g 0 MKSTREAM',
      ...Array.from({ length: 20 }, () => random.pick(lines)()),
    ];
    for (const line of history) source(line.split(' '));
    const parts = partsOf(source);
    const replies = parts.flatMap((record) => partCommands(record, record.part!)).map(copy);
    const errors = replies.filter((reply) => reply instanceof ErrorReply);
    expect([errors, partsOf(copy)], history.join('\n')).toEqual([[], parts]);
  }
});

const text = (number: number): string => String(number).padEnd(50, 'x');

test.each([
  ['RPUSH', (number: number) => [text(number)]],
  ['SADD', (number: number) => [text(number)]],
  ['HSET', (number: number) => [String(number), text(number)]],
  ['ZADD', (number: number) => [String(number), text(number)]],
  ['XADD', (number: number) => ['field', text(number)]],
])('the check finds that %s overfills a key of Paxos, and not before the store does', (name, element) => {
  const [run, growth] = [newKey(), CollectionGrowth.under('paxos')!];
  let [refusedAt, foundAt] = [0, 0];
  for (let step = 1; foundAt === 0; step += 1) {
    const elements = Array.from({ length: 1000 }, (_, at) => element(step * 1000 + at)).flat();
    const words = [name, 'k', ...(name === 'XADD' ? ['*'] : []), ...elements];
    if (refusedAt === 0 && run(words) instanceof ErrorReply) refusedAt = step;
    if (growth.add(words) !== null) foundAt = step;
  }
  expect(refusedAt).toBeGreaterThan(0);
  expect(foundAt).toBeLessThan(1.2 * refusedAt);
});
