import { describe, expect, test } from 'vitest';
import { Random } from '../../../../../src/base/random/random.js';
import { ErrorReply, NULL_ARRAY, OK, type Reply } from '../../../../../src/base/resp/reply.js';
import { type DryRun, dryRun } from '../../../../../src/server/replica/services/dry-runs/dry-run.js';
import { createInterpreter } from '../../../../../src/server/scripting/interpreter.js';
import type { ClientCommand, SingleCommand } from '../../../../../src/server/store/command.js';
import { TEST_SEED } from '../../../../seed.js';
import { LocalEngine } from '../../../redis/local-engine.js';

const interpreter = createInterpreter();

function single(words: string | readonly string[]): SingleCommand {
  return { kind: 'single', database: 0, arguments: typeof words === 'string' ? words.split(' ') : words };
}

const script = (text: string): SingleCommand => single(['EVAL', text, '0']);

function write(engine: LocalEngine, command: ClientCommand): Promise<Reply> {
  return new Promise((answer) => engine.write(command, answer));
}

async function filledEngine(): Promise<LocalEngine> {
  const engine = new LocalEngine('at once');
  for (const words of ['SET k v', 'SET n 41', 'RPUSH l a b', 'SADD s a', 'HSET h f v', 'ZADD z 1 a'])
    await write(engine, single(words));
  engine.asked.length = 0;
  return engine;
}

function rehearse(engine: LocalEngine, command: ClientCommand): Promise<DryRun> {
  const context = { engine, interpreter, shard: undefined };
  return dryRun(command, { ...context, wallMs: Date.now, random: new Random(TEST_SEED, 'dry run').next });
}

describe('a dry run', () => {
  test.each([
    ['INCR n', true],
    ['INCR k', false],
    ['INCRBY n 0', false],
    ['SET k v EX 100', false],
    ['SET k w GET', true],
    ['SET k w NX', false],
    ['EXPIRE k 100', false],
    ['EXPIRE k -1', true],
    ['DEL k missing', true],
    ['DEL missing', false],
    ['RPUSH l a', true],
    ['BLPOP missing l 0', true],
    ['BLPOP missing 0', false],
    ['LMOVE l l LEFT LEFT', false],
    ['SADD s a', false],
    ['HSET h f v', false],
    ['ZADD z 1 a', false],
    ['ZINCRBY z 1 a', true],
    ['SUNIONSTORE t s', true],
    ['MOVE k 1', true],
    ['PUBLISH c m', false],
    ['FLUSHALL', true],
    ['SWAPDB 1 0', true],
    ['SWAPDB 1 2', false],
  ])('of %s only reads, has the real reply, and reports a change: %s', async (words, changesData) => {
    const engine = await filledEngine();
    const run = await rehearse(engine, single(words));
    expect(engine.asked.filter((asked) => !asked.startsWith('read '))).toEqual([]);
    expect(run).toMatchObject({ changesData, reply: await write(engine, single(words)) });
  });

  test('finds the keys that a script builds from other keys, or lists', async () => {
    const engine = await filledEngine();
    await write(engine, single('SET job:42 found'));
    const text = `return {redis.call('GET', 'job:' .. redis.call('INCR', 'n')), redis.call('KEYS', 'j*')}`;
    expect(await rehearse(engine, script(text))).toEqual({
      reply: ['found', ['job:42']],
      changesData: true,
      keysWritten: 1,
    });
  });

  test('ends a script that loops for as long as a key seems to be missing', async () => {
    const text = `while not redis.call('GET', 'k') do end return 1`;
    expect((await rehearse(await filledEngine(), script(text))).reply).toBe(1);
  });

  test('runs EVALSHA only if the engine has the script', async () => {
    const engine = await filledEngine();
    const text = `return redis.call('INCR', 'n')`;
    const name = interpreter.nameOf(text);
    await rehearse(engine, script(text));
    expect((await rehearse(engine, single(['EVALSHA', name, '0']))).reply).toMatchObject({
      code: 'NOSCRIPT',
    });
    await write(engine, single(['#KEEPSCRIPT', name, 'l', text]));
    expect((await rehearse(engine, single(['EVALSHA', name, '0']))).reply).toBe(42);
  });

  test('lets the commands of a transaction see each other, unless a watched key has changed', async () => {
    const engine = await filledEngine();
    const version = engine.store.appliedKeys.version(0, 'k', Date.now());
    const commands = ['SET n 1', 'INCR n'].map(single);
    const transaction = {
      kind: 'transaction',
      watched: [{ database: 0, key: 'k', version }],
      commands,
    } as const;
    expect(await rehearse(engine, transaction)).toMatchObject({ reply: [OK, 2], changesData: true });
    await write(engine, single('SET k v'));
    expect(await rehearse(engine, transaction)).toMatchObject({ reply: NULL_ARRAY, changesData: false });
    expect(await write(engine, single('INCR n'))).toBe(42);
  });

  test('answers with the error of a read that fails', async () => {
    const engine = await filledEngine();
    engine.refusal = new ErrorReply('CLUSTERDOWN no leader');
    expect(await rehearse(engine, single('INCR n'))).toMatchObject({
      reply: engine.refusal,
      changesData: false,
    });
  });

  test('as on a replica lets a script read and publish, and fails its first write', async () => {
    const engine = await filledEngine();
    const replyTo = async (text: string): Promise<Reply> =>
      (await rehearse(engine, { ...script(text), isOnReplica: true })).reply;
    expect(await replyTo(`redis.call('PUBLISH', 'c', 'm') return redis.call('GET', 'k')`)).toBe('v');
    const text = `redis.call('GET', 'k')\nredis.call('DEL', 'k')`;
    expect(await replyTo(text)).toMatchObject({
      message: `READONLY You can't write against a read only replica. script: ${interpreter.nameOf(text)}, on @user_script:2.`,
    });
    expect(await replyTo('#!lua\nreturn 1')).toMatchObject({
      message: "READONLY You can't write against a read only replica.",
    });
  });
});
