/** Scripts whose replies must be those of Redis. The only command that they call is ECHO. */
export const SCRIPTS: readonly string[] = String.raw`
return {1, 2.9, -2.9, -0.5, 'a', true, false, {1, {2}}, nil, 3}
return {2^53, -2^53 - 2, 2^63, 0/0, 1/0}
return {ok = 'a\r\nb'}
return {err = 'MINE a\nb'}
return {1, {err = 'ERR inner'}, {ok = 'fine'}, {err = 1}}
return {{big_number = '12\r\n3'}}
return _G
return setmetatable({}, {__index = function() error('no') end})
return (10 / 2) .. '|' .. 1e15 .. '|' .. 2^53 .. '|' .. 0.1
return redis.call('ECHO', 'a\0\255b')
return redis.call()
return redis.pcall()
return redis.call('ECHO', {})
return {pcall(redis.call, 'ECHO', true)}
return {xpcall(function() redis.call() end, function(e) return type(e) end)}
return {pcall(error, {err = 'mine'})}
return {pcall(function() return 1, {err = 'kept'} end)}
return {pcall(function() return missing end)}
return redis.error_reply('one')
return redis.error_reply('-CODE two words\r\n')
return redis.error_reply('')
return redis.error_reply(1)
return redis.status_reply('FINE')
return redis.status_reply()
return {redis.sha1hex(''), redis.sha1hex('\255'), redis.sha1hex(12)}
redis.sha1hex()
redis.log(1)
redis.log('x', 'y')
redis.log(9, 'y')
return redis.log(redis.LOG_DEBUG, 'a', 1)
redis.setresp(4)
redis.setresp()
redis.set_repl(12345)
return {redis.replicate_commands(), redis.REPL_ALL, redis.REPL_REPLICA, redis.LOG_WARNING, redis.REDIS_VERSION_NUM > 0x70000}
error('plain')
error('no place', 0)
error({err = 'MINE table'})
error()
error(12)
error(true)
local t = nil; return t.x
return 1 +
return 'a' --comment
return missing
created = 1
redis = 1
_G = {}
redis.call = 1
cjson.encode = 1
string.rep = 1
getmetatable(_G).__index = {}
return os.time()
return {type(os.clock()), os.clock() > 0}
os.clock = 1
return io
return debug
return require('os')
loadfile('x')
dofile('x')
print('x')
return loadstring(string.dump(function() return 1 end))()
return loadstring('return 1 + 1')()
return {loadstring('+')}
local parts = {'return ', '7'}; return load(function() return table.remove(parts, 1) end)()
return {type(rawget(_G, 'redis')), type(rawget(_G, 'missing')), type(redis), _VERSION, ('x'):rep(2)}
KEYS[1] = 'k'; ARGV[2] = 'v'; return {KEYS, #ARGV}
table.insert(nil, 1)
local t = {}; table.insert(t, 'b'); table.insert(t, 1, 'a'); return t
local next = coroutine.wrap(function() coroutine.yield(cjson.encode({redis.call('ECHO', 1)})); cjson.decode('{') end); return {next(), pcall(next)}
math.randomseed(10); return {tostring(math.random()), math.random(100), math.random(-5, 5)}
math.randomseed(-3); return math.random(1000000)
math.random(0)
return {tonumber('ffffffffff', 16), tonumber(' 0x1F ', 16), tonumber('zz', 36), tonumber('12', 10), tonumber('8', 8) or 'nil'}
return string.format('%5s|%%|%d|%q|%c|%g', 'a', '1700000000000', 'a\n', 65, 2^40)
return {('abc'):sub(1, 2^40), ('abc'):sub(2, 2^31), ('abc'):sub(-2^40), ('abc'):sub(1, 1/0), ('abc'):sub(-2)}
return {unpack({1, 2, 3}, 2)}
return string.format('%d')
return string.format('%d %d', 2^40, 'x')
return {bit.band(0xff, 0x0f, 7), bit.bor(1, 2^31), bit.bxor(5, 1), bit.bnot(0), bit.bswap(0x12345678), bit.tobit(2.5)}
return {bit.lshift(1, 33), bit.rshift(-1, 0), bit.rshift(-1, 4), bit.arshift(-256, 4), bit.rol(0x80000001, 1), bit.ror(1, 0)}
return {bit.tohex(255, -4), bit.tohex(-1, 20), bit.tohex(1, 0)}
bit.band('x')
return {cjson.encode({}), cjson.encode({1, nil, 3}), cjson.encode({a = {cjson.null}}), cjson.encode({[1.5] = true})}
return cjson.encode({[1000] = 1})
return cjson.encode({[true] = 1})
return cjson.encode(type)
return cjson.encode(1/0)
return cjson.encode()
local t = {}; t[1] = t; return cjson.encode(t)
return cjson.decode(string.rep('[', 1001))
return {cjson.decode('0x1F'), cjson.decode(' -012 '), cjson.decode('null') == cjson.null}
return {cjson.encode_max_depth(), cjson.encode_invalid_numbers(), cjson.encode_sparse_array()}
return cjson.encode({[1700000000000]=1})
return cjson.encode({[2^31]=1})
return cjson.encode({[2^31-1]=1})
return cjson.encode({[1700000000]=1})
return cjson.encode({[2^32+1]=1})
return cjson.encode({[2^53]=1, [1e300]=2})
return cjson.encode({[1/0]=1})
return cjson.encode({[-2^40]=1})
return cjson.encode({1, 2, [1700000000000]=3})
return cjson.encode({[1700000000000]=1, [1700000000001]=2, [1700000060000]=3})
return cjson.encode({[1700000000000]=1, [5]=2})
return cjson.encode({[5]=2, [1700000000000]=1})
return cjson.encode({[1700000000000]=1, [500]=2})
return cjson.encode({[500]=2, [1700000000000]=1})
return cjson.encode({[1700000000000]=1, name=2})
return cjson.encode({at={[1700000000000]={1}}})
return {cmsgpack.pack({[1700000000000]=1}), cmsgpack.pack({[2^32+1]=1}), cmsgpack.pack({1, [2^32+2]=2}), cmsgpack.pack({[2^31]=1})}
return cjson.encode_max_depth(2^32+1000)
return cjson.encode_max_depth(2^31)
return {cjson.decode('1700000000000'), cjson.encode(cjson.decode('{"1700000000000":1}'))}
return {cmsgpack.unpack_limit('\1\2', 2^32+1)}
return {struct.unpack('b', 'ab', 2^32+1)}
return bit.tohex(255, 2^32+2)
return {string.byte('abc', 1, 2^40)}
return {string.find('abc', 'b', 2^40)}
return {string.find('abc', 'b', -2^40)}
return {string.match('abc', '.*', 2^40)}
return table.maxn({[1700000000000]=1})
local t = {[1700000000000]=1, [2^32+1]=2, 3} return {t[1700000000000], t[2^32+1], t[1], #t}
cjson.encode_number_precision(3); local s = cjson.encode({1.2345, 1225, 0.5}); cjson.encode_number_precision(14); return s
cjson.encode_invalid_numbers('null'); local s = cjson.encode({1/0}); cjson.encode_invalid_numbers(false); return s
cjson.encode_number_precision(15)
cjson.encode_keep_buffer('maybe')
return cmsgpack.pack(nil, true, {}, {1, 2}, {a = 1}, {[2] = 1}, 1.5, 1/0, type)
return cmsgpack.pack(string.rep('x', 31), string.rep('x', 32), string.rep('x', 256), string.rep('x', 65536))
local t = {}; for i = 1, 65536 do t[i] = i end; return {redis.sha1hex(cmsgpack.pack(t)), #cmsgpack.unpack(cmsgpack.pack(t))}
local a = {y = 5}; a.x = {x = a}; return cmsgpack.pack(a)
return #cmsgpack.unpack('\149\1\192\3\192\5')
return {cmsgpack.unpack_one('\1\2', 1)}
cmsgpack.unpack_one('\1', 2)
cmsgpack.pack()
return {#cmsgpack.pack(unpack({}, 1, 4000)), pcall(cmsgpack.pack, unpack({}, 1, 4001))}
return {struct.unpack('Bc0s', '\2abcd\0')}
struct.pack('c5', 'abc')
struct.pack('i')
return {struct.pack('!4 b i3 b i5 b i7 !16 b I16 >i2 x s', 1, -2, 3, 4, 5, 6, 7, 8, 9, 'a'), struct.size('!8 b i6 c3 d')}
return {struct.unpack('!4 b i3 >i5', ('\200\1\2'):rep(9), 2)}
struct.pack('b z', 1)
struct.pack('b', 'no number')
struct.pack('b s', 1)
return {struct.size('b z3'), pcall(struct.unpack, 'b z3', 'a')}
return {struct.size(('bh'):rep(4e4)), #struct.pack(('x '):rep(7e4) .. 'b', 1), struct.unpack(('x'):rep(7e4) .. 'b', ('a'):rep(8e4))}
return {select('#', struct.unpack(('b'):rep(7997), ('a'):rep(8000))), pcall(struct.unpack, ('b'):rep(7998), ('a'):rep(8000))}
struct.size('c2147483648')
struct.unpack(('b'):rep(8000), ('a'):rep(8000))
cmsgpack.unpack(('\1'):rep(8000))
return {cmsgpack.unpack_limit('\1\2\3', 0, 1), cmsgpack.unpack_limit('\1\2\3', 0)}
return cmsgpack.pack({[2] = 1, [2^40] = 2}, {[2^41] = 1, [2] = 2}, {[{1}] = {[true] = 2}}, -32, -33, -128, -129, -2^31, -2^31 - 1)
return cjson.encode({cmsgpack.unpack('\130\161a\146\128\144\1\129\2\3\220\0\1\208\255')})
return {tostring(cjson.decode('-nan')), tostring(cjson.decode('-Infinity')), cjson.decode('+1'), cjson.decode('[-.5e1,1.,007]')}
cjson.decode_invalid_numbers(false); local t = {}; for n in ('-0 1e1 +1 01 0x1 -inf nan'):gmatch('%S+') do t[#t + 1] = select(2, pcall(cjson.decode, n)) end; cjson.decode_invalid_numbers(true); return t
return cjson.decode(cjson.encode(('ab"\1/'):rep(9000))) == ('ab"\1/'):rep(9000)
cjson.encode_sparse_array(true); local s = cjson.encode({[20] = 1}); cjson.encode_sparse_array(false); return s
cjson.encode_max_depth(1e4); local t = {}; for i = 1, 7000 do t = {t} end; local s = cjson.encode(t); cjson.encode_max_depth(1000); return #s
cjson.decode_max_depth(1e4); local _, e = pcall(cjson.decode, ('['):rep(9000)); cjson.decode_max_depth(1000); return e
return #cmsgpack.unpack(('\145'):rep(3990) .. '\1')
bit.bor(1, 'x', {})
math.randomseed(7); pcall(math.random, 2, 1); return {math.random(1000), select(2, pcall(math.random, 1, 2, 3))}
struct.unpack('b', 'a', 0)
`
  .trim()
  .split('\n');
