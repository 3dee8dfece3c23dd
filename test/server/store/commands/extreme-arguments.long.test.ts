/**
 * Every command of the store, with ordinary and extreme arguments. An exception here would stop all replicas for good,
 * and a change without `save` would make them differ.
 */

import { expect, it } from 'vitest';
import { OutputBuffer } from '../../../../src/base/bytes/output-buffer.js';
import { Random } from '../../../../src/base/random/random.js';
import { calledIn } from '../../../../src/base/resp/catalog/specification.js';
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { createInterpreter } from '../../../../src/server/scripting/interpreter.js';
import { encodeCommand, setCommandTime } from '../../../../src/server/store/codec/command-codec.js';
import { encodeReply } from '../../../../src/server/store/codec/reply-codec.js';
import type { SingleCommand, WriteCommand } from '../../../../src/server/store/command.js';
import { check, commandTable } from '../../../../src/server/store/commands/command-table.js';
import { Speculation } from '../../../../src/server/store/commands/scripts/speculation.js';
import { finish } from '../../../../src/server/store/long-task.js';
import { commandFor } from '../../../../src/server/store/revised-commands.js';
import { IS_CAMPAIGN, TEST_SEED } from '../../../seed.js';
import { digestOf, Machine, restored, START_MS, snapshotOf } from '../machine.js';

const ROUNDS = Number(process.env.RANDOM_ROUNDS || (IS_CAMPAIGN ? 40 : 15));
const COMMANDS_PER_ROUND = 40;

/** Of each type, a packed key and a tree. */
const KEYS: Readonly<Record<string, readonly string[]>> = {
  geo: ['z', 'Z'],
  hash: ['h', 'H'],
  hyperloglog: ['p', 'missing', 'text'],
  list: ['l', 'L'],
  set: ['s', 'S', 'integers'],
  'sorted-set': ['z', 'Z'],
  stream: ['x', 'X'],
  string: ['number', 'text'],
};
const ALL_KEYS = [...Object.values(KEYS).flat(), 'missing', ''];
const SMALL = ['0', '1', '1', '2', '2', '3', '-1', '-2', '300', '-300'];
const EXTREME = [
  ...['9223372036854775807', '-9223372036854775808', '9223372036854775808', '18446744073709551615'],
  ...[
    '9007199254740993',
    '-9007199254740993',
    '4294967296',
    '2147483648',
    '-2147483649',
    '576460752303423487',
  ],
  ...[
    'nan',
    'inf',
    '-inf',
    '1e308',
    '-1e308',
    '1e-320',
    '-0',
    '0.5',
    '',
    ' ',
    '\0',
    '\xff',
    '(',
    '[',
    '*',
    '~',
  ],
];
const LAST = '18446744073709551615';
const IDS = ['0', '1-0', '2-0', '3', '299', '*', '$', '>', '-', '+', '(2', '400-*', LAST, `${LAST}-${LAST}`];
const BOUNDS = [...SMALL, '-inf', '+inf', '(1', '-', '+', '[1', '(2'];
const WORDS: Readonly<Record<string, readonly string[]>> = {
  group: ['g', 'g', 'g', 'STREAMS'],
  consumer: ['c', 'd'],
  ...{ id: IDS, 'last-id': IDS, first: IDS, last: IDS, threshold: [...SMALL, '~'] },
  ...{ min: BOUNDS, max: BOUNDS, numkeys: ['1', '2'], 'min-idle-time': ['0', '0', '5'] },
  ...{ type: ['i64', 'u63', 'u1', 'i8'], mode: ['SAT', 'FAIL'] },
  argument: [...IDS, 'g', 'c', 'MKSTREAM', 'ENTRIESREAD', 'FULL', 'COUNT'],
};

function filled(): Buffer {
  const machine = new Machine();
  for (const [count, hash, list, set, sorted, stream] of [
    [3, 'h', 'l', 's', 'z', 'x'],
    [300, 'H', 'L', 'S', 'Z', 'X'],
  ] as const) {
    for (let at = 1; at <= count; at += 1) {
      const name = at < 3 ? at : `${at}`.padEnd(16, '.');
      const texts = [`HSET ${hash} ${name} ${at}`, `RPUSH ${list} ${name}`, `SADD ${set} ${name}`];
      texts.push(
        `ZADD ${sorted} ${at} ${name}`,
        `XADD ${stream} ${at} f v`,
        `SADD integers ${10 ** 15 + at}`,
      );
      for (const text of texts) machine.run(text);
    }
    machine.run(`XGROUP CREATE ${stream} g 0`);
    machine.run(`XREADGROUP GROUP g c COUNT ${count - 1} STREAMS ${stream} >`);
  }
  machine.run('PFADD p a b');
  machine.run('MSET number 1 text abc');
  return snapshotOf(machine.store);
}

const DESCRIPTIONS = [...commandTable.values()]
  .map(({ specification }) => specification.description)
  .filter(({ group, name }) => group !== 'scripting' && !name.startsWith('FLUSH'));

/** Follows the syntax of a command, loosely. */
function drawCommand(random: Random): SingleCommand {
  const { group, name, syntax } = random.pick(DESCRIPTIONS);
  const fill = (word: string): string => {
    if (/^[A-Z]+$/.test(word)) return word;
    if (/^(key|new-key|source|destination)$/.test(word))
      return random.pick(random.chance(0.8) ? (KEYS[group] ?? ALL_KEYS) : ALL_KEYS);
    return random.pick(random.chance(0.2) ? EXTREME : (WORDS[word] ?? SMALL));
  };
  const words = syntax
    .replace(/\[([^\]]*)\]/g, (_, part: string) => {
      if (random.chance(0.5)) return '';
      return /^\S+ [A-Z]+\|/.test(part) ? part : random.pick(part.split('|'));
    })
    .replace(/((?:field |score |key )?\S+) …/g, (_, part: string) => `${part} `.repeat(random.integer(1, 2)))
    .split(' ')
    .filter((word) => word !== '')
    .map((word) => fill(random.pick(word.split('|'))));
  const command = commandFor(0, [name, ...words]);
  // A node answers some subcommands itself, such as MEMORY STATS, so they never reach the store.
  const isForStore =
    check(command.arguments) === null &&
    calledIn(commandTable.get(name)!.specification, command.arguments).kind !== 'node';
  return isForStore ? command : drawCommand(random);
}

/** As a leader sends it to a follower. */
function encoded(reply: Reply): string {
  const output = new OutputBuffer();
  encodeReply(output, reply);
  return Buffer.concat(output.take()).toString('latin1');
}

it(`commands do the same alone, in a paused transaction and in a script (seed ${TEST_SEED})`, () => {
  const random = new Random(TEST_SEED);
  const snapshot = filled();
  const interpreter = createInterpreter();
  const conditions = { interpreter, isOutOfMemory: false, keepsEvaluated: false };
  for (let round = 0; round < ROUNDS; round += 1) {
    const [alone, paused, scripted] = [restored(snapshot), restored(snapshot), restored(snapshot)];
    const speculation = new Speculation(scripted.appliedKeys, scripted.lastApplied, START_MS, () => 0);
    const effects: Uint8Array[] = [];
    for (let step = 0; step < COMMANDS_PER_ROUND; step += 1) {
      const command = drawCommand(random);
      const [name = ''] = command.arguments;
      const shown = JSON.stringify(command.arguments);
      const timeMs = START_MS + step;
      const entry = (request: WriteCommand): Uint8Array => encodeCommand(request, timeMs);
      const index = alone.lastApplied + 1;
      const reply = alone.apply(index, entry(command));

      // While keys are frozen, collections are edited as copies.
      const frozen = paused.keys();
      const transaction = entry({ kind: 'transaction', watched: [], commands: [command] });
      const replies = finish(paused.applyLong(index, transaction));
      frozen.end();
      if (name !== 'KEYS') expect(encoded(replies), shown).toBe(encoded([reply]));

      const script = commandFor(0, ['EVAL', 'return redis.pcall(unpack(ARGV))', '0', ...command.arguments]);
      const isScript =
        !commandTable.get(name)?.specification.flags.includes('blocking') && random.chance(0.5);
      const outcome = speculation.run(isScript ? entry(script) : transaction, timeMs, conditions);
      if (isScript) expect(outcome.reply instanceof ErrorReply, shown).toBe(reply instanceof ErrorReply);
      else if (!/RAND|KEYS|^SCAN/.test(name)) expect(encoded(outcome.reply), shown).toBe(encoded([reply]));
      // An error promises that nothing was done, so this replica leaves the command out.
      const payload = reply instanceof ErrorReply ? entry({ kind: 'clock' }) : outcome.payload;
      setCommandTime(payload, timeMs);
      effects.push(payload);
    }
    for (const payload of effects) scripted.apply(scripted.lastApplied + 1, payload);
    const digests = [paused, scripted, restored(snapshotOf(alone))].map(digestOf);
    expect(digests, `round ${round}`).toEqual(Array(3).fill(digestOf(alone)));
  }
});
