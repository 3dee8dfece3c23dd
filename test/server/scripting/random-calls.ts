/** Random calls of the functions that match patterns and sort, and the scripts that make many of them and show their results. */
import * as fc from 'fast-check';

const joined = (piece: fc.Arbitrary<string>, maxLength: number): fc.Arbitrary<string> =>
  fc.array(piece, { maxLength, size: 'max' }).map((pieces) => pieces.join(''));
const oneOf = (...texts: string[]): fc.Arbitrary<string> => fc.constantFrom(...texts);
const often = (weight: number, arbitrary: fc.Arbitrary<string>): fc.WeightedArbitrary<string> => ({
  weight,
  arbitrary,
});
const sequence = (...parts: fc.Arbitrary<string>[]): fc.Arbitrary<string> =>
  fc.tuple(...parts).map((texts) => texts.join(''));

const set = sequence(
  oneOf('[', '[', '[^'),
  joined(oneOf(...'ab1-]^%(\xe9', 'a-b', '%-', '%]', '%%', '%a', '%W', '%z', '%Z', ' -a', 'b-a', '!-%'), 4),
  oneOf(']'),
);
const characterClass = fc.oneof(
  often(6, oneOf(...'aaab...', '%w', '%a', '%l', '%S')),
  often(2, oneOf(...'1 ]^$\xe9', ...[...'cdpsuxzACDLPUWXZg.(%\xc9'].map((letter) => `%${letter}`))),
  often(2, set),
);
const repeated = sequence(characterClass, oneOf('', '', '*', '*', '+', '-', '?'));
const captured = sequence(oneOf('(', '(', '(()', '((a?)'), joined(repeated, 2), oneOf(')'));
const item = fc.oneof(
  often(10, repeated),
  often(5, captured),
  often(2, oneOf('()', '%1', '%1', '%2', '%b()', '%baa', '%bab')),
  often(1, sequence(oneOf('%f'), set)),
  often(1, oneOf(...'()[%\0*', '%0', '%b', '%f', '()'.repeat(31))),
);
const pattern = fc.oneof(
  often(6, sequence(oneOf('', '', '', '^'), joined(item, 4), oneOf('', '', '', '$'))),
  often(1, joined(oneOf(...'ab.*+-?^$()[]%\0f1'), 7)),
);
const subject = joined(fc.oneof(often(3, oneOf(...'aab()')), often(1, oneOf(...'B1 ]-^%$.\n\0\xe9'))), 14);
const integer = fc.oneof(
  often(9, fc.integer({ min: -16, max: 16 }).map(String)),
  often(1, oneOf('1.9', '-1.9', '4294967298', '-4294967295', '2147483648', '1e30', 'nan', 'x')),
);

/** A subject, a pattern, a template, and a number that is a start or a count. */
export const PATTERN_CASE: fc.Arbitrary<string[]> = fc.tuple(
  subject,
  pattern,
  joined(oneOf(...'ab%\0', '%%', '%0', '%1', '%1', '%2'), 3),
  integer,
);

const SHOW_ALL = `local function all(...)
  local shown = {}
  for i = 1, select('#', ...) do local v = select(i, ...); shown[i] = type(v) .. ':' .. tostring(v) end
  return table.concat(shown, ' ')
end `;

/** Each call is made from a line of Lua, so that its error has a position and a name. */
export const PATTERN_SCRIPT: string = `${SHOW_ALL}
local values = setmetatable({a = 1.5, b = false, B = {}, [1] = 'first', [''] = '%1'},
  {__index = function(_, key) if key == 'aa' then return 'twice' end end})
local function replace(first, ...)
  if first == 'b' then return nil elseif first == ' ' then return true elseif first == '1' then error('one', 2) end
  return (all(first, ...):gsub('(a+)', '<%1>'))
end
local calls = {
  function(s, p) return all(s:find(p)) end,
  function(s, p, _, n) return all(string.find(s, p, n)) end,
  function(s, _, t, n) return all(s:find(t, n, true)) .. all(s:rep(9):find(s:rep(4) .. s:sub(1, #t), n, true)) end,
  function(s, p) return all(s:match(p)) end,
  function(s, p, _, n) return all(s:match(p, n)) end,
  function(s, p)
    local found, iterator = {}, s:gmatch(p)
    repeat found[#found + 1] = all(iterator()) until found[#found] == ''
    return table.concat(found, '|') .. all(iterator())
  end,
  function(s, p, t) return all(s:gsub(p, t)) end,
  function(s, p, _, n) return all(s:gsub(p, 7, n)) end,
  function(s, p) return all(s:gsub(p, values)) end,
  function(s, p) return all(s:gsub(p, replace)) end,
  function(s, p) return all(s:gsub(p, string.upper)) end,
}
local results = {}
for at = 1, #ARGV, 4 do
  local shown = {}
  for i, call in ipairs(calls) do shown[i] = all(pcall(call, unpack(ARGV, at, at + 3))) end
  results[#results + 1] = table.concat(shown, '\\n')
end
return results`;

/** What the items are, how they are compared, their keys, and a position. */
export const SORT_CASE: fc.Arbitrary<string[]> = fc.tuple(
  oneOf('numbers', 'zeros', 'nan', 'strings', 'mixed', 'holes', 'records', 'ordered', 'ordered', 'failing'),
  fc.oneof(
    often(4, oneOf('none')),
    often(3, oneOf('byKey', 'descending', 'less')),
    often(3, oneOf('orEqual', 'always', 'erratic', 'changing', 'rawequal', 'type', 'max', 'wrapped', 'text')),
  ),
  joined(oneOf(...'0123456789'), 60),
  integer,
);

export const SORT_SCRIPT: string = `${SHOW_ALL}
local t, calls
-- With an invalid order, a sort may never end.
local function count() calls = calls + 1; assert(calls < 3000, 'endless') end
local ordered = {__lt = function(a, b) count(); return a.key < b.key end}
local failing = {__lt = function(a, b) count(); if a.key == 9 then error('nine', b.key % 3) end; return a.key <= b.key end}
local items = {
  numbers = function(key) return key / 2 end,
  zeros = function(key) return (key - 5) * 0 end,
  nan = function(key) return key < 2 and 0 / 0 or key end,
  strings = function(key, i) return ('ab\\0'):rep(key % 3) .. key % 4 .. (i % 2 == 0 and '\\200' or '') end,
  mixed = function(key, i) return key == 0 and i % 3 == 0 and 'text' or key end,
  holes = function(key, i) return (key > 0 or i % 3 > 0) and key or nil end,
  records = function(key, i) return {key = key, id = i} end,
  ordered = function(key, i) return setmetatable({key = key, id = i}, ordered) end,
  failing = function(key, i) return setmetatable({key = key, id = i}, failing) end,
}
local function keyOf(item) count(); return type(item) == 'table' and item.key or item end
local orders = {
  byKey = function(a, b) return keyOf(a) < keyOf(b) end,
  descending = function(a, b) return keyOf(a) > keyOf(b) end,
  less = function(a, b) count(); return a < b end,
  orEqual = function(a, b) return keyOf(a) <= keyOf(b) end,
  always = function() return true end,
  erratic = function() count(); return calls * calls % 7 < 2 end,
  changing = function(a, b) t[calls % 5 + 1] = a; return keyOf(a) < keyOf(b) end,
  rawequal = rawequal, type = type, max = math.max, text = 'text',
  wrapped = coroutine.wrap(function() for i = 1, 2e4 do coroutine.yield(i % 3 == 0) end end),
}
local function shown(length, ...)
  local parts = {all(calls, ...)}
  for i = -20, length + 2 do
    local item = t[i]
    parts[#parts + 1] = type(item) == 'table' and item.id or item ~= item and 'nan' or tostring(item or '')
  end
  return table.concat(parts, ',')
end
local results = {}
for at = 1, #ARGV, 4 do
  local kind, order, keys, position = unpack(ARGV, at, at + 3)
  t, calls = {}, 0
  for i = 1, #keys do t[i] = items[kind](keys:byte(i) - 48, i) end
  local sorted = shown(#keys, pcall(function() table.sort(t, orders[order]) end))
  -- With the position -2^31, Redis would work for a minute.
  if position == '2147483648' then position = nil end
  local inserted = shown(#keys, pcall(function() table.insert(t, position, 'new') end))
  local removed = shown(#keys, pcall(function() return keyOf(table.remove(t, position)) == 'new' end))
  results[#results + 1] = sorted .. '\\n' .. inserted .. '\\n' .. removed
end
return results`;
