/** The model answers like the store, although they share no code. */
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Reply } from '../../../src/base/resp/reply.js';
import { encodeCommand } from '../../../src/server/store/codec/command-codec.js';
import type { SingleCommand } from '../../../src/server/store/command.js';
import { Store } from '../../../src/server/store/store.js';
import { findModel } from '../../../src/verify/check/model/find-model.js';
import { KeyValueModel } from '../../../src/verify/check/model/key-value-model.js';
import { sameReply } from '../../../src/verify/check/same-reply.js';
import { plainReply } from '../../../src/verify/workload/plain-reply.js';

const KEYS = ['a', 'b', 'c'];

/** Random arguments of the right number for every command in the model. */
const key = fc.constantFrom(...KEYS);
const value = fc.constantFrom(
  '',
  '0',
  '1',
  '-1',
  '41',
  '01',
  '+1',
  'x',
  'GET',
  '9223372036854775807',
  '-9223372036854775808',
  '9223372036854775808',
);
const stringWords = fc.oneof(
  fc.tuple(fc.constantFrom('GET', 'STRLEN', 'GETDEL', 'INCR', 'DECR'), key),
  fc.tuple(fc.constantFrom('SET', 'SETNX', 'GETSET', 'APPEND', 'INCRBY', 'DECRBY'), key, value),
  fc.tuple(fc.constantFrom('DEL', 'UNLINK', 'EXISTS', 'TOUCH', 'MGET', 'RENAME', 'RENAMENX'), key, key),
  fc.tuple(fc.constantFrom('DEL', 'EXISTS', 'MGET'), key),
  fc.tuple(fc.constantFrom('MSET', 'MSETNX'), key, value, key, value),
  fc.tuple(fc.constant('SET'), key, value, fc.constantFrom('NX', 'XX', 'GET', 'nx', 'IFEQ', 'FOO')),
  fc.tuple(fc.constant('SET'), key, value, fc.constantFrom('IFEQ'), value),
  fc.tuple(
    fc.constant('SET'),
    key,
    value,
    fc.constantFrom('NX', 'XX', 'GET'),
    fc.constantFrom('NX', 'XX', 'GET'),
  ),
  fc.tuple(fc.constant('SET'), key, value, fc.constantFrom('GET', 'NX'), fc.constant('IFEQ'), value),
);

const index = fc.constantFrom('0', '1', '2', '-1', '-2', '-9', '9');
const end = fc.constantFrom('LEFT', 'right');
const group = fc.constantFrom('g', 'h');
const id = fc.constantFrom('0-1', '1-0', '1-1', '2-0');
const newId = fc.oneof(id, fc.constantFrom('0-*', '1-*', '1-*', '1-*', '2-*'));
const named = fc.constantFrom;

/** Words that are strings stand for themselves. */
function form(...parts: readonly (string | fc.Arbitrary<string>)[]): fc.Arbitrary<string[]> {
  return fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)));
}

const WORDS_BY_TYPE = {
  strings: stringWords,
  lists: fc.oneof(
    form(named('LPUSH', 'RPUSH'), key, value, value),
    form(named('LPUSH', 'RPUSH'), key, 'x', value),
    form(named('LPOP', 'RPOP', 'LLEN'), key),
    form(named('LRANGE', 'LTRIM'), key, index, index),
    form('LREM', key, index, 'x'),
    form(named('BLPOP', 'BRPOP', 'BRPOPLPUSH'), key, key, '0.5'),
    form('RPOPLPUSH', key, key),
    form('LMOVE', key, key, end, end),
    form('BLMOVE', key, key, end, end, '0'),
  ),
  hashes: fc.oneof(
    form('HSET', key, index, value, index, value),
    form('HSETNX', key, index, value),
    form('HINCRBY', key, index, index),
    form('HDEL', key, index, index),
    form(named('HGET', 'HEXISTS'), key, index),
    form(named('HLEN', 'HGETALL'), key),
  ),
  sets: fc.oneof(
    form(named('SADD', 'SADD', 'SREM'), key, value, value),
    form('SISMEMBER', key, value),
    form(named('SPOP', 'SCARD', 'SMEMBERS'), key),
  ),
  'sorted sets': fc.oneof(
    form('ZADD', key, index, value, index, value),
    form('ZINCRBY', key, index, value),
    form(named('ZREM', 'ZSCORE'), key, value),
    form(named('ZPOPMIN', 'ZPOPMAX', 'ZCARD'), key),
    form(named('BZPOPMIN', 'BZPOPMAX'), key, key, '1'),
    form('ZRANGE', key, index, index),
    form('ZRANGE', key, index, index, 'withscores'),
  ),
  streams: fc.oneof(
    form('XADD', key, newId, 'f', value),
    form('XADD', key, 'MAXLEN', named('0', '2'), newId, 'f', value),
    form('XLEN', key),
    form('XRANGE', key, '-', '+'),
    form('XGROUP', 'CREATE', key, group, named('0', '$'), 'MKSTREAM'),
    form('XREADGROUP', 'GROUP', group, index, 'COUNT', named('1', '2'), 'STREAMS', key, '>'),
    form('XREADGROUP', 'GROUP', group, index, 'COUNT', '1', 'BLOCK', '5', 'STREAMS', key, '>'),
    form('XACK', key, group, id, id),
  ),
};

/** A store that runs one command or transaction after another. */
class RealStore {
  private readonly store = new Store();

  run(commands: readonly (readonly string[])[], isTransaction: boolean): Reply {
    const [first] = commands.map((each): SingleCommand => ({ kind: 'single', database: 0, arguments: each }));
    const command: Parameters<typeof encodeCommand>[0] =
      isTransaction || first === undefined
        ? {
            kind: 'transaction',
            watched: [],
            commands: commands.map((each) => ({ kind: 'single', database: 0, arguments: each })),
          }
        : first;
    return this.store.apply(this.store.lastApplied + 1, encodeCommand(command, 0));
  }
}

describe('the model', () => {
  it.each(Object.entries(WORDS_BY_TYPE))('answers like the store for %s', async (type, ofType) => {
    const isOfStrings = type === 'strings';
    const anyType = fc.oneof(...Object.values<fc.Arbitrary<string[]>>(WORDS_BY_TYPE));
    const words = isOfStrings ? ofType : fc.oneof({ arbitrary: ofType, weight: 6 }, anyType, stringWords);
    const sequence = fc.array(
      fc.record({ commands: fc.array(words, { minLength: 1, maxLength: 3 }), isTransaction: fc.boolean() }),
      { maxLength: isOfStrings ? 10 : 30, size: 'max' },
    );
    await fc.assert(
      fc.property(sequence, (requests) => {
        const store = new RealStore();
        const model = new KeyValueModel(new Map(KEYS.map((name, number) => [name, number])));
        let state = model.init();
        for (const { commands, isTransaction } of requests) {
          for (const some of isTransaction ? [commands] : commands.map((each) => [each])) {
            const answer = plainReply(store.run(some, isTransaction));
            const recorded = isTransaction && Array.isArray(answer) ? answer : [answer];
            const action = {
              isTransaction,
              commands: some.map((each, at) => ({
                words: each,
                model: findModel(each),
                recorded: recorded[at],
              })),
            };
            const step = model.step(state, action);
            if (!sameReply(step.reply, answer))
              expect.fail(inspect({ some, store: answer, model: step.reply }, { depth: null }));
            state = step.state;
          }
        }
      }),
      { numRuns: isOfStrings ? 1000 : 50 },
    );
  });
});
