/** Words such as `watch` and `config` mean the commands of conclave, without taking those of Redis away. */
import { expect, test } from 'vitest';
import type { UserError } from '../../../../src/base/errors/user-error.js';
import { redisSyntax } from '../../../../src/base/resp/catalog/catalog.js';
import { missingCommand } from '../../../../src/base/resp/catalog/missing-commands.js';
import { interpret } from '../../../../src/ui/repl/session/interpret.js';
import { parseLine } from '../../../../src/ui/repl/session/parse-line.js';
import { Verbs } from '../../../../src/ui/repl/session/verbs.js';
import { commandsInProcess } from '../../cli/commands-in-process.js';

const verbs = new Verbs(await commandsInProcess());

/** By shared word: what follows it in lines for conclave, and in lines for Redis. */
const SHARED: Readonly<Record<string, readonly [readonly string[], readonly string[]]>> = {
  backup: [['begin'], []],
  config: [
    ['get nodes', 'get nodse', 'get timeout', 'set timeout 5s', 'get maxmemory --json', 'reset nodes'],
    [
      'get maxmemory',
      'get port',
      'get save',
      'get time*',
      'get timeout dir',
      'GET dir',
      'set hz 1',
      'resetstat',
    ],
  ],
  del: [['a b', 'a --prefix', '-r a'], ['-a']],
  events: [['n1'], ['count 5']],
  exec: [['', 'PING'], []],
  fault: [['list', 'isolate n1 n2'], []],
  get: [['a', 'a b', '--prefix'], ['-a']],
  incr: [['a', 'a 2'], ['-a']],
  lock: [['a'], ['list']],
  monitor: [['', '--errors'], []],
  move: [['here there', '--from a --to b'], ['n 1']],
  reset: [['--yes'], ['']],
  restore: [['file'], ['k 0 payload']],
  scan: [
    ['0', 'a b', '0 --limit 5'],
    ['0 match a*', '17 COUNT 5 type hash'],
  ],
  snapshot: [['', 'save file'], []],
  trace: [['get a'], ['messages']],
  wait: [['for leader', '--for leader'], ['1 100']],
  watch: [['a'], ['a b']],
};

test.each(
  verbs.firstWords.filter((word) => redisSyntax(word) !== undefined || missingCommand([word]) !== null),
)('a line with %s goes to Redis if only Redis accepts it', (word) => {
  const [own, redis] = SHARED[word]!;
  const isForRedis = (rest: string): boolean =>
    interpret(parseLine(`${word} ${rest}`, verbs).words, verbs, false).kind === 'redis';
  expect([...own, ...redis].filter(isForRedis)).toEqual(redis);
});

test.each([
  ['monitor', 'verb', 'redis'],
  ['MONITOR', 'redis', 'redis'],
  ['monitor --errors', 'verb', 'verb'],
  ['watch a', 'verb', 'redis'],
  ['watch a b', 'redis', 'redis'],
  ['watch -a', 'verb', 'redis'],
  ['WATCH a', 'redis', 'redis'],
  ['watch --prefix a', 'verb', 'verb'],
  ['watch a --json', 'verb', 'verb'],
  ['lock a', 'verb', 'verb'],
  ['lock list', 'redis', 'redis'],
  ['lock acquire a me 1000', 'redis', 'redis'],
  ['lock list --ttl 3s', 'verb', 'verb'],
  ['LOCK a', 'redis', 'redis'],
])('"%s" is for %s at the prompt, and for %s in a script', (line, atPrompt, inScript) => {
  const { words } = parseLine(line, verbs);
  const kinds = [false, true].map((isScript) => interpret(words, verbs, false, { isScript }).kind);
  expect(kinds).toEqual([atPrompt, inScript]);
});

test('a lone # is still a key for WATCH', () => {
  expect(parseLine('watch # a # comment', verbs).words).toEqual(['watch', '#', 'a']);
});

test.each([
  ['conclave reset', 'verb', 'verb'],
  ['3 Conclave reset', 'verb', 'verb'],
  ['conclave move a 1', 'verb', 'verb'],
  ['conclave monitor', 'verb', 'verb'],
  ['conclave config get maxmemory', 'verb', 'verb'],
  ['conclave restore k 0 payload', 'verb', 'verb'],
  ['conclave watch a b', 'verb', 'IN_TRANSACTION'],
  ['conclave scan 0 MATCH x', 'verb', 'IN_TRANSACTION'],
  ['conclave exec', 'verb', 'IN_TRANSACTION'],
  ['conclave PUT a 1', 'verb', 'IN_TRANSACTION'],
  ['conclave RESET', 'UNKNOWN_COMMAND', 'UNKNOWN_COMMAND'],
  ['conclave config resetstat', 'UNKNOWN_COMMAND', 'UNKNOWN_COMMAND'],
  ['conclave DASH', 'NEEDS_TERMINAL', 'NEEDS_TERMINAL'],
  ['conclave SET a 1', 'redis', 'redis'],
  ['conclave incr a', 'verb', 'redis'],
  ['conclave GET a', 'redis', 'redis'],
  ['conclave hgetall h', 'redis', 'redis'],
  ['conclave exec -- SELECT 1', 'redis', 'redis'],
  ['reset', 'redis', 'redis'],
  ['reset --yes', 'verb', 'redis'],
])('"%s" gives %s, and %s in a transaction', (line, outside, inside) => {
  const { namesProgram, words } = parseLine(line, verbs);
  const outcome = (inTransaction: boolean, isScript: boolean): string => {
    try {
      return interpret(words, verbs, inTransaction, { isScript, namesProgram }).kind;
    } catch (error) {
      return (error as UserError).code;
    }
  };
  for (const isScript of [false, true])
    expect([outcome(false, isScript), outcome(true, isScript)]).toEqual([outside, inside]);
});
