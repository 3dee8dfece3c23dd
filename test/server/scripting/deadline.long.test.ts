/** The limits on time, with clocks that advance at each report of progress. */
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { countStep, onProgress, reportProgress } from '../../../src/base/progress/work-meter.js';
import type { Reply } from '../../../src/base/resp/reply.js';
import { Deadline } from '../../../src/server/scripting/deadline.js';
import { createInterpreter } from '../../../src/server/scripting/interpreter.js';
import { SCRIPT_MS_MAX, SCRIPT_WITHOUT_CALL_MS_MAX } from '../../../src/server/scripting/limits.js';
import { singleCommand } from '../../../src/server/store/command.js';
import { LocalScripts } from '../../../src/server/store/commands/scripts/local-scripts.js';
import { Store } from '../../../src/server/store/store.js';
import { evaluate } from './evaluate.js';

const time = { nowMs: 0, processorMs: 0 };
const clocks = { nowMs: () => time.nowMs, processorMs: () => time.processorMs };
const interpreter = createInterpreter({}, clocks);
const stoppedAfter = (limitMs: number): string =>
  `ERR the script ran for more than ${limitMs} ms; it was stopped and changed nothing`;

/** The listener stands in for a node's signs of life, so a script that is stopped has also caused those. */
function passAtEachReport(nowMs: number, processorMs = nowMs): void {
  onProgress(() => {
    time.nowMs += nowMs;
    time.processorMs += processorMs;
  });
}

const run = (text: string, call?: () => Reply): Reply =>
  interpreter.withinTime(() => evaluate(interpreter, text, [], call));

afterEach(() => {
  onProgress(null);
  // The calls right after a stopped one have shorter limits.
  time.nowMs += 60_000;
});

test.each([
  'while true do pcall(function() while true do end end) end',
  'while true do xpcall(error, function() while true do end end) end',
  'coroutine.wrap(function() while true do end end)()',
  "redis.call('ANY'); while true do end",
  'pcall(redis.call); while true do end',
  ...['find', 'match', 'gsub', 'gmatch', 'gfind'].map(
    (name) => `pcall(function() string.${name}(('a'):rep(60), ('a*'):rep(30) .. 'b', 1)() end)`,
  ),
  'table.insert({}, 1 - 2^31, 1)',
  'table.sort({1, 2}, function() while true do end end)',
  "string.find(('a'):rep(40), ('a?'):rep(40) .. 'b')",
  "string.find(('a'):rep(1e4), '.-.-.-b')",
])('%s is stopped at the shorter limit', (text) => {
  passAtEachReport(100);
  expect(() => run(text)).toThrow(stoppedAfter(SCRIPT_WITHOUT_CALL_MS_MAX));
  expect(run('return 1')).toBe(1);
});

test.each(["redis.call('ANY')", "pcall(redis.call, 'ANY')", 'cjson.encode(1)', "string.rep('', 2^31 - 1)"])(
  'a loop of %s is stopped at the longer limit',
  (call) => {
    passAtEachReport(500);
    expect(() => run(`while true do ${call} end`)).toThrow(stoppedAfter(SCRIPT_MS_MAX));
  },
);

test('a script is stopped within a long command, also if it catches the error', () => {
  const endless = (): never => {
    for (;;) countStep();
  };
  passAtEachReport(100);
  expect(() => run("pcall(redis.call, 'LONG'); return 1", endless)).toThrow(stoppedAfter(SCRIPT_MS_MAX));
});

test('without a leader, a stopped script changes nothing, and its next call is cut short', () => {
  const scripts = new LocalScripts({
    interpreter,
    nowMs: clocks.nowMs,
    random: () => 0,
  });
  const keys = new Store().appliedKeys;
  const send = (): Reply =>
    scripts.run(singleCommand(['EVAL', "redis.call('SET', 'k', 1); while true do end", '0']), keys, 0);
  passAtEachReport(100);
  expect([scripts.isRunaway(send()), keys.find(0, 'k')]).toEqual([true, null]);
  expect(send()).toMatchObject({ code: 'TRYAGAIN' });
  time.nowMs += 60_000;
  expect(scripts.isRunaway(send())).toBe(true);
});

const NUMBERS = 'local t = {}; for i = 1, 2e4 do t[i] = -i end';
test.each([
  [NUMBERS, 'table.sort(t)'],
  [NUMBERS, 'table.sort(t, rawequal)'],
  [`${NUMBERS}; t[1] = 0 / 0`, 'table.sort(t)'],
  ["local t, s = {}, ('a'):rep(1e5); for i = 1, 100 do t[i] = s .. i end", 'table.sort(t)'],
  ['local t, m = {}, {__lt = rawequal}; for i = 1, 1500 do t[i] = setmetatable({}, m) end', 'table.sort(t)'],
  [NUMBERS, 'for i = 1, 50 do table.insert(t, 1, i) end'],
  ["local s = ('a'):rep(600)", "s:gsub('(b?)', ('%1'):rep(1000))"],
  ["local s = ('a'):rep(4e6)", "s:find('a*')"],
  ["local s = ('a'):rep(6000)", "s:find('^(a*)%1b')"],
  ["local s = ('a'):rep(300)", "for i = 1, 50 do s:find('a*b') end"],
  [NUMBERS, 'table.foreach(t, math.randomseed)'],
  [NUMBERS, 'table.foreachi(t, math.randomseed)'],
  [NUMBERS, 'for i = 1, 50 do table.remove(t, 1) end'],
  [NUMBERS, 'for i = 1, 50 do table.maxn(t) end'],
  [NUMBERS, 'cjson.encode(t)'],
  [`${NUMBERS}; local s = cjson.encode(t)`, 'cjson.decode(s)'],
  [`${NUMBERS}; local s = cmsgpack.pack(t)`, 'cmsgpack.unpack(s)'],
  ["local s = ('a'):rep(2e6)", 'cjson.encode(s)'],
  ["local s = (' '):rep(2e6) .. 1", 'cjson.decode(s)'],
  ["local s = ('\\1'):rep(7900)", 'cmsgpack.unpack(s)'],
  ["local s = ('a'):rep(2e6)", 's:upper()'],
  ["local s = ('a'):rep(2e5)", "s:find(('a'):rep(1000) .. 'b', 1, true)"],
  ["local s = ('('):rep(2000)", "s:find('%b()')"],
  ["local s = (' '):rep(2e4)", 'struct.size(s)'],
  ["local s = ('a or '):rep(2000)", "loadstring('return ' .. s .. 'a')"],
  ["local s = ('a'):rep(1e5)", 'for i = 1, 50 do redis.sha1hex(s) end'],
  ['', 'for i = 1, 50 do collectgarbage() end'],
  ['local function f(n) for i = 1, n do coroutine.wrap(f)(n - 1) end end', 'f(4)'],
])('work in few instructions reports its progress: %s; %s', (preparation, work) => {
  let reports = 0;
  onProgress(() => {
    reports += 1;
  });
  const text = `${preparation} local before = redis.call('REPORTS'); ${work}; return redis.call('REPORTS') - before`;
  expect(run(text, () => reports)).toBeGreaterThan(25);
});

test.each([
  ['waiting for the processor', 60_000, 1],
  ['the work of other threads', 5, 60_000],
])('%s does not count', (_, nowMs, processorMs) => {
  passAtEachReport(nowMs, processorMs);
  expect(run('for i = 1, 2e5 do end; return 1')).toBe(1);
});

test('slow instructions on a long string are reported one by one', () => {
  let nowMs = 0;
  let reports = 0;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  onTestFinished(() => clock.mockRestore());
  onProgress(() => {
    reports += 1;
  });
  const slowCall = (): Reply => {
    nowMs += 50;
    return reports;
  };
  const text = `for i = 1, 1e4 do end; local call, long = redis.call, ('a'):rep(1e5); long = long .. long .. long
    local before = call('SLOW'); for i = 1, 20 do call('SLOW') end; return call('SLOW') - before`;
  expect(run(text, slowCall)).toBeGreaterThan(15);
});

test('only the first long computation begins again', () => {
  const fresh = createInterpreter({}, clocks);
  const work = vi.fn(() => evaluate(fresh, 'for i = 1, 8e5 do end; return 1'));
  passAtEachReport(10);
  expect([fresh.withinTime(work), work.mock.calls.length]).toEqual([1, 2]);
  expect([fresh.withinTime(work), work.mock.calls.length]).toEqual([1, 3]);
});

test('starting Lua does not count', () => {
  const deadline = new Deadline(clocks);
  const work = (): void => {
    passAtEachReport(10);
    reportProgress();
    passAtEachReport(60_000);
    deadline.exempt(() => [reportProgress(), reportProgress()]);
    passAtEachReport(10);
    reportProgress();
  };
  expect(() => deadline.run(work)).not.toThrow();
});

test('each request has the whole time, and other work has no limit', () => {
  passAtEachReport(100);
  for (let request = 0; request < 100; request += 1) expect(run('for i = 1, 5e4 do end; return 1')).toBe(1);
  for (let report = 0; report < 300; report += 1) expect(reportProgress).not.toThrow();
});
