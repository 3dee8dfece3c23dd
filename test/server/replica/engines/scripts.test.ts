/** What scripts do on both of conclave's own engines, and what Paxos refuses. */
import { describe, expect, it } from 'vitest';
import { createInterpreter } from '../../../../src/server/scripting/interpreter.js';
import { ABORT, COUNT, ScriptCluster, script, UNTIMED, words } from '../script-cluster.js';

const NAME = UNTIMED.nameOf(COUNT);
const NO_SCRIPT = expect.stringMatching(/^NOSCRIPT/);

describe.each(['raft', 'paxos'] as const)('under %s', (engine) => {
  const start = (): Promise<ScriptCluster> => new ScriptCluster(engine).restart();

  it.each([
    ['loaded', words('SCRIPT', 'LOAD', COUNT)],
    ['evaluated', script(COUNT, 'other')],
  ])(
    'a script %s through one node runs through any, also after a snapshot and a restart',
    async (_, first) => {
      const cluster = await start();
      expect(await cluster.send('n3', `EVALSHA ${NAME} 1 k`)).toEqual([NO_SCRIPT]);
      await cluster.send('n2', first);
      expect(await cluster.send('n3', `EVALSHA ${NAME.toUpperCase()} 1 k`)).toEqual([1]);
      for (const { id } of cluster.nodes)
        await cluster.call(id, (node, done) => node.takeSnapshot?.(() => done(null)));
      await cluster.restart();
      await cluster.lead('n3');
      expect(await cluster.send('n1', `EVALSHA ${NAME} 1 k`, `SCRIPT EXISTS ${NAME} x`)).toEqual([2, [1, 0]]);
    },
  );

  it('cached scripts are no keys, and SCRIPT FLUSH reaches every node', async () => {
    const cluster = await start();
    await cluster.send('n1', script('return 1'));
    expect(await cluster.ask('n2', 'DBSIZE', 'KEYS *')).toEqual([0, []]);
    expect(await cluster.send('n2', 'SCRIPT FLUSH')).toEqual(['OK']);
    await cluster.pass(1000);
    for (const { id } of cluster.nodes)
      expect(await cluster.send(id, `EVALSHA ${UNTIMED.nameOf('return 1')} 0`)).toEqual([NO_SCRIPT]);
  });

  it('scripts on one key from all nodes lose no update', async () => {
    const cluster = await start();
    const posted = cluster.nodes.map(({ id }) => cluster.post(id, ...Array(10).fill(script(COUNT, 'k'))));
    await cluster.until(() => posted.flat().length === 30);
    expect(new Set(posted.flat())).toEqual(new Set(Array.from({ length: 30 }, (_, at) => at + 1)));
  });

  it('a script that raises an error keeps its writes, and an aborted one does not', async () => {
    const cluster = await start();
    const push = "redis.call('rpush', KEYS[1], string.rep('x', 5000));";
    expect(await cluster.send('n2', script(`${push} error('own')`, 'k'))).toEqual([
      expect.stringContaining('own'),
    ]);
    expect(await cluster.send('n2', script(`${push} ${ABORT}`, 'k'))).toEqual([
      expect.stringContaining('changed nothing'),
    ]);
    expect(await cluster.ask('n1', 'LLEN k')).toEqual([1]);
  });

  it.each([10, 5000])('an aborted script leaves a stored list of %i bytes as it is', async (bytes) => {
    const cluster = await start();
    await cluster.send('n2', `RPUSH k ${'x'.repeat(bytes)}`);
    await cluster.pass(100);
    await cluster.send('n2', script(`redis.call('rpush', KEYS[1], 1); ${ABORT}`, 'k'));
    expect(await cluster.ask('n1', 'LLEN k')).toEqual([1]);
  });

  it('a long script that begins again writes once, and so do those around it', async () => {
    const cluster = new ScriptCluster(engine);
    let nowMs = 0;
    cluster.interpreter = createInterpreter({}, { nowMs: () => (nowMs += 10), processorMs: () => nowMs });
    await cluster.restart();
    const long = script("local n = redis.call('incr', KEYS[1]); for i = 1, 8e5 do end; return n", 'k');
    const replies = await cluster.send('n2', script(COUNT, 'k'), long, script(COUNT, 'k'));
    expect([replies.toSorted(), await cluster.ask('n1', 'GET k')]).toEqual([[1, 2, 3], ['3']]);
  });

  it('at the limit on memory, a script may read and delete, and add only after a write or with a flag', async () => {
    const cluster = new ScriptCluster(engine);
    cluster.dataBytesMax = 10_000;
    await cluster.restart();
    await cluster.send('n1', 'SETRANGE big 20000 v');
    const set = "return redis.call('set', KEYS[1], 1)";
    const replies: unknown[] = [];
    for (const text of [
      set,
      `#!lua\nreturn 1`,
      "return redis.call('xgroup', 'create', KEYS[1], 'g', 0, 'mkstream')",
      "return redis.call('exists', KEYS[1])",
      `redis.call('del', KEYS[1]) ${set}`,
      `#!lua flags=allow-oom\n${set}`,
    ])
      replies.push(...(await cluster.send('n1', script(text, 'k'))));
    const full = expect.stringMatching(/^OOM/);
    expect(replies).toEqual([full, full, full, 0, 'OK', 'OK']);
  });
});

it('a script does not take the other commands of its transaction past the limit on memory', async () => {
  const cluster = new ScriptCluster('raft');
  cluster.dataBytesMax = 10_000;
  await cluster.restart();
  await cluster.send('n1', 'SETRANGE big 20000 v');
  const exists = script("return redis.call('exists', KEYS[1])", 'k');
  const transaction = {
    kind: 'transaction',
    watched: [],
    commands: [exists, words('SET', 'k', '1')],
  } as const;
  expect(await cluster.send('n1', exists, transaction, exists)).toEqual([
    0,
    expect.stringMatching(/^OOM/),
    0,
  ]);
});

it.each([
  ["redis.call('get', 'other')"],
  ["redis.call('set', 'other', 1)"],
  ["redis.pcall('select', 1) redis.pcall('get', KEYS[1])"],
  ["redis.pcall('flushall')"],
  ["redis.pcall('publish', 'c', 'm')"],
])('under Paxos a script that goes beyond its key does nothing: %s', async (text) => {
  const cluster = await new ScriptCluster('paxos').restart();
  const replies = await cluster.send(
    'n1',
    script(`redis.call('set', KEYS[1], 1) ${text}`, 'k'),
    script(COUNT, 'a', 'b'),
  );
  expect(replies).toEqual(Array(2).fill(expect.stringMatching(/^NOTSUPPORTED/)));
  expect(await cluster.ask('n2', 'DBSIZE')).toEqual([0]);
});
