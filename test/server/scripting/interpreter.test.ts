import { describe, expect, onTestFinished, test, vi } from 'vitest';
import {
  BytesReply,
  DoubleReply,
  ErrorReply,
  MapReply,
  NestedMapReply,
  NULL_ARRAY,
  OK,
  PairsReply,
  type Reply,
  SetReply,
  VerbatimReply,
} from '../../../src/base/resp/reply.js';
import { createInterpreter } from '../../../src/server/scripting/interpreter.js';
import { CACHED_SCRIPTS_MAX, REPLY_NESTING_MAX } from '../../../src/server/scripting/limits.js';
import { Sandbox } from '../../../src/server/scripting/sandbox.js';
import { ScriptAborted } from '../../../src/server/store/commands/scripts/interpreter.js';
import { evaluate } from './evaluate.js';

const interpreter = createInterpreter();
const run = (text: string, ...values: string[]): Reply => evaluate(interpreter, text, values);
const messageOf = (reply: Reply): string => (reply as ErrorReply).message;

function abortOf(work: () => unknown): string {
  try {
    work();
  } catch (error) {
    if (!(error instanceof ScriptAborted)) throw error;
    expect(run('return 1 + 1')).toBe(2);
    return error.message;
  }
  throw new Error('The script was not aborted.');
}

describe('values', () => {
  test('every byte passes through arguments, commands and replies', () => {
    const bytes = String.fromCharCode(...Array(256).keys());
    for (const value of [bytes.slice(220), bytes, bytes.repeat(300)]) {
      expect(run("return redis.call('ECHO', ARGV[1])", value)).toBe(value);
    }
  });

  test('numbers keep their digits', () => {
    const text =
      "return {redis.call('ECHO', 2^53 - 1), redis.call('ECHO', 0.1), string.format('%d', 2^40), 2^60}";
    expect(run(text)).toEqual(['9007199254740991', '0.1', '1099511627776', 2n ** 60n]);
  });

  const pair: [Reply, Reply][] = [['a', new DoubleReply(1.5)]];
  test.each<[Reply, string, string]>([
    [OK, '{"ok":"OK"}', '{"ok":"OK"}'],
    [NULL_ARRAY, 'false', 'null'],
    [true, '1', 'true'],
    [[5n, new BytesReply(Buffer.from('b'))], '[5,"b"]', '[5,"b"]'],
    [new MapReply(pair), '["a","1.5"]', '{"map":{"a":{"double":1.5}}}'],
    [new PairsReply(pair), '["a","1.5"]', '[["a",{"double":1.5}]]'],
    [new NestedMapReply(pair), '[["a","1.5"]]', '{"map":{"a":{"double":1.5}}}'],
    [new SetReply(['a']), '["a"]', '{"set":{"a":true}}'],
  ])('the reply %o reaches a script in the form of its protocol', (reply, inResp2, inResp3) => {
    const text = "redis.setresp(ARGV[1]); return cjson.encode((redis.call('ANY')))";
    expect(['2', '3'].map((version) => evaluate(interpreter, text, [version], () => reply))).toEqual([
      inResp2,
      inResp3,
    ]);
  });

  test('a script can return the types of RESP3', () => {
    const replies = [new MapReply(pair), new SetReply(['a']), new VerbatimReply('text'), false];
    expect(
      evaluate(interpreter, "redis.setresp(3); return redis.call('ANY')", [], () => replies),
    ).toStrictEqual(replies);
  });

  test('the error of a command keeps its code, and names the line after a shebang', () => {
    const text = "#!lua\nredis.pcall('ANY')\nredis.call('ANY')";
    const reply = evaluate(interpreter, text, [], () => new ErrorReply('WRONGTYPE no'));
    expect(messageOf(reply)).toBe(`WRONGTYPE no script: ${interpreter.nameOf(text)}, on @user_script:3.`);
  });

  test('redis.log writes a bounded number of lines', () => {
    const lines: string[] = [];
    const logging = createInterpreter({ log: (level, message) => lines.push(`${level} ${message}`) });
    evaluate(logging, "for i = 1, 1000 do redis.log(redis.LOG_WARNING, 'line', i) end");
    expect([lines.length, lines[0]]).toEqual([100, 'warn line 1']);
  });
});

describe('no script affects the next', () => {
  test.each([
    'x = 1',
    "rawset(_G, 'x', 1)",
    'setmetatable(_G, nil)',
    'table.insert(redis, 1)',
    "rawget(_G, 'string').len = 1",
    "getmetatable('').__index = {}",
    "getmetatable('').__index.len = 1",
    'getmetatable(redis).__index = {}',
    "loadstring('x = 1')()",
  ])('%s is refused', (text) => {
    expect(messageOf(run(text))).toContain('Attempt to modify a readonly table');
  });

  test.each(['setfenv', 'getfenv', 'newproxy', 'io', 'debug', 'loadfile', 'dofile', 'require'])(
    '%s does not exist',
    (name) => {
      expect(messageOf(run(`return ${name}`))).toContain('nonexistent global variable');
    },
  );

  test('settings, the protocol and the seed last for one run', () => {
    const fixed = createInterpreter({ random: () => 0.5 });
    evaluate(fixed, 'cjson.encode_number_precision(1); redis.setresp(3); math.randomseed(1)');
    expect(evaluate(fixed, 'return {cjson.encode(1.25), true, math.random(1000)}')).toEqual(['1.25', 1, 501]);
  });

  test('a collector that a script has stopped runs again', () => {
    run("collectgarbage('stop')");
    const text = "for i = 1, 100000 do local t = {i} end; return collectgarbage('count')";
    expect(run(text)).toBeLessThan(2000);
  });

  test('precompiled code is not loaded', () => {
    const code = run('return string.dump(function() return 1 end)') as string;
    expect(messageOf(run(code))).toContain('Error compiling script');
    expect(run('return type(loadstring(ARGV[1]))', code)).toBe('nil');
    expect(run('return type(load(function() return table.remove(ARGV) end))', code)).toBe('nil');
  });
});

describe('limits hold inside pcall and built-in functions', () => {
  test.each([
    [
      "pcall(function() local s = string.rep('x', 2^20); for i = 1, 9 do s = s..s..s..s..s..s..s..s end end)",
      'of memory',
    ],
    [
      "local s = string.rep('x', 2^20); local t = {}; for i = 1, 99 do t[i] = s end; pcall(cmsgpack.pack, t)",
      'encodes',
    ],
    ["local t = {string.rep('x', 2^20)}; for i = 1, 9 do t = {t, t} end; return t", 'returns more'],
  ])('%s is stopped', (text, reason) => {
    expect(abortOf(() => run(text))).toContain(reason);
  });

  test.each([
    ['return unpack({}, 0, 2^31 - 1)', 'too many results to unpack'],
    ["load(function() return ' ' end)", 'the source is too long'],
    ['local function f() return 1 + f() end; f()', 'stack overflow'],
  ])('%s is an ordinary error', (text, message) => {
    expect(messageOf(run(text))).toContain(message);
  });

  test('a pattern can have more repetitions than a stack has room for calls', () => {
    expect(run("return {string.find(string.rep('a', 300000), string.rep('a?', 300000))}")).toEqual([
      1, 300000,
    ]);
  });

  test('what a command throws passes pcall', () => {
    const thrown = new Error('from the store');
    const call = (): never => {
      throw thrown;
    };
    expect(() => evaluate(interpreter, "pcall(redis.pcall, 'ANY')", [], call)).toThrow(thrown);
    expect(run('return 1')).toBe(1);
  });

  test.each([
    ["redis.call('ANY')", 0],
    ["redis.pcall('ANY'); redis.call('NEXT')", 0],
    ["pcall(redis.call, 'ANY'); return 1", 0],
    ["coroutine.resume(coroutine.create(function() redis.call('ANY') end)); return 1", 0],
    ["while true do pcall(redis.call, 'ANY') end", 1],
  ])(
    'an abort is the outcome of %s, lets no further command run, and spoils %i sandboxes',
    (text, spoiled) => {
      const aborted = new ScriptAborted(new ErrorReply('ERR from the store'));
      const call = vi.fn((): never => {
        throw aborted;
      });
      const runs = vi.spyOn(Sandbox.prototype, 'run');
      onTestFinished(() => runs.mockRestore());
      expect(() => evaluate(interpreter, text, [], call)).toThrow(aborted);
      expect([call.mock.calls.length, run('return 1')]).toEqual([1, 1]);
      expect(new Set(runs.mock.contexts).size - 1).toBe(spoiled);
    },
  );

  test('a command cannot be longer than a request', () => {
    const text =
      "local s = string.rep('x', 2^20); local t = {}; for i = 1, 99 do t[i] = s end; return redis.pcall(unpack(t))";
    expect(messageOf(run(text))).toContain('a command may have at most');
  });

  test('a reply that contains itself ends with an error', () => {
    let reply = run('local t = {}; t[1] = t; return t');
    for (let depth = 0; depth < REPLY_NESTING_MAX; depth += 1) reply = (reply as Reply[])[0]!;
    expect(messageOf(reply)).toBe('ERR reached lua stack limit');
  });

  test('the oldest script leaves a full cache, and still runs for whoever holds it', () => {
    const fresh = createInterpreter();
    const first = fresh.compile('first', 'return 7');
    for (let count = 0; count < CACHED_SCRIPTS_MAX; count += 1) fresh.compile(`s${count}`, `return ${count}`);
    expect([fresh.find('first'), fresh.find('s0')?.text]).toEqual([null, 'return 0']);
    const invocation = { commandArguments: ['EVAL', '', '0'], keyCount: 0, call: () => null };
    expect(first instanceof ErrorReply ? first : first.run(invocation)).toBe(7);
  });
});

test('a copy of cjson has its own settings, and leaves nothing to the next run', () => {
  const script = `local copy = cjson.new()
    local before = copy.encode(1.25)
    copy.encode_number_precision(1)
    local after = copy.encode(1.25)
    copy.encode = nil
    return {before, after, cjson.encode(1.25), copy.new().encode(1.25)}`;
  expect(messageOf(run('while true do cjson.new() end'))).toContain('at most 64 times');
  expect([run(script), run(script)]).toEqual(Array(2).fill(['1.25', '1', '1.25', '1.25']));
});
