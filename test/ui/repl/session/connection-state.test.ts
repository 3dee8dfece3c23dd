/** The REPL has one state for all its commands. When a connection ends, the state is restored, or its loss is safe and reported. */
import { describe, expect, test } from 'vitest';
import { eventually } from '../../../eventually.js';
import { openTestSession, type TestSession } from '../open-test-session.js';

/** Starts a line that runs until it is stopped. */
function begin({ session }: TestSession, line: string): { seen: () => string; stop: () => Promise<string> } {
  let text = '';
  const add = (chunk: string | Uint8Array): void => {
    text += chunk;
  };
  const interrupt = new AbortController();
  const answer = session.run(line, { sink: { write: add, writeMessage: add }, signal: interrupt.signal });
  const stop = async (): Promise<string> => {
    interrupt.abort();
    await answer;
    return text;
  };
  return { seen: () => text, stop };
}

/** Sends a command to database 0, as another client. */
async function fromOutside({ cluster }: TestSession, ...words: string[]): Promise<unknown> {
  const keys = await cluster.keys({ nodes: ['n3'], consistency: 'linearizable', timeoutMs: 5000 });
  return keys.send(words).finally(() => keys.close());
}

/** Each ends the connection to n1, and returns what the user sees meanwhile. */
const LOSSES: Record<string, (repl: TestSession) => Promise<string>> = {
  'Ctrl-C': async (repl) => {
    repl.cluster.node('n1').pause();
    const running = begin(repl, 'BLPOP jobs 0');
    await new Promise(setImmediate);
    return running.stop().finally(() => repl.cluster.node('n1').resume());
  },
  'a timeout': async ({ ask, cluster }) => {
    cluster.node('n1').pause();
    return ask('GET k').finally(() => cluster.node('n1').resume());
  },
  'a node that is killed': async ({ ask }) =>
    (await ask('kill n1')) + (await ask('PING')) + (await ask('start n1')),
};

describe.each(Object.entries(LOSSES))('after %s', (name, lose) => {
  async function opened(...lines: string[]): Promise<TestSession> {
    const repl = await openTestSession(name === 'a timeout' ? { timeoutMs: 1000 } : {});
    for (const line of ['.at n1', 'SET k zero', ...lines]) await repl.ask(line);
    return repl;
  }

  test('the database and the options are restored, and a transaction under the lost WATCH does not run', async () => {
    const repl = await opened('CLIENT SETNAME me', 'WATCH k', 'SELECT 2', 'SET k two');
    const { ask, session } = repl;
    expect(await lose(repl)).toContain('and with it WATCH');
    expect(session.prompt()).toMatchObject({ database: 2, lost: 'WATCH' });
    for (const line of ['MULTI', 'SET k mine']) await ask(line);
    expect(await session.run('exec')).toMatchObject({
      ok: false,
      output: expect.stringContaining('None of its'),
    });
    expect([await ask('GET k'), await ask('CLIENT GETNAME')]).toEqual(['two\n', 'me\n']);
    await ask('FLUSHDB');
    expect(await fromOutside(repl, 'GET', 'k')).toBe('zero');
    for (const line of ['MULTI', 'SET k mine']) await ask(line);
    expect(await ask('EXEC')).toBe('1) OK\n');
  });
});

test('the rest of a lost transaction does not run outside of it', async () => {
  const repl = await openTestSession();
  for (const line of ['.at n1', 'SET k zero', 'MULTI', 'SET k first']) await repl.ask(line);
  expect(await LOSSES['a node that is killed']?.(repl)).toContain('and with it the transaction');
  for (const line of ['SET k second', 'del k', 'EXEC'])
    expect((await repl.session.run(line)).ok, line).toBe(false);
  expect(await repl.ask('GET k')).toBe('zero\n');
});

test('EXEC without MULTI does not hide that a WATCH is lost, and UNWATCH starts again', async () => {
  const repl = await openTestSession();
  for (const line of ['.at n1', 'WATCH k', 'EXEC']) await repl.ask(line);
  expect(await LOSSES['Ctrl-C']?.(repl)).toContain('and with it WATCH');
  for (const line of ['UNWATCH', 'MULTI', 'SET k 1']) await repl.ask(line);
  expect(await repl.ask('EXEC')).toBe('1) OK\n');
});

test('commands of conclave and completion follow the selected database, also on another node', async () => {
  const repl = await openTestSession();
  const { ask, session } = repl;
  for (const line of ['put k zero', 'select 2', 'put k two', 'incr n', '.at n2']) await ask(line);
  for (const line of ['get k', 'GET k', 'exec -- GET k', 'exec --at n3 -- GET k'])
    expect(await ask(line), line).toBe('two\n');
  expect(await ask('scan')).toBe('k\nn\n');
  expect((await session.complete('get n', 5)).candidates).toHaveLength(1);
  expect([await ask('del k'), await ask('EXISTS k')]).toEqual(['1\n', '(integer) 0\n']);
  expect(await fromOutside(repl, 'MGET', 'k', 'n')).toEqual(['zero', null]);
  await ask('.at any');
  for (const line of ['bench', 'torture --existing']) expect(await ask(line)).toContain('only on database 0');
});

test('exec changes the state of the session, or refuses', async () => {
  const { ask, session } = await openTestSession();
  expect(await ask('exec --at n2 -- SELECT 3')).toContain('on a line of its own');
  await ask('exec -- SELECT 2');
  expect(session.prompt()).toMatchObject({ database: 2 });
  await ask('exec -- WATCH k');
  expect(await ask('.at n2')).toContain('Cannot change ".at" now');
});

test('another cluster keeps the database, and says which options it drops', async () => {
  const { ask, session } = await openTestSession();
  for (const line of ['SELECT 2', 'READONLY']) await ask(line);
  expect(await ask('.cluster other')).toContain('READONLY does not apply');
  expect(session.prompt()).toMatchObject({ cluster: 'other', database: 2 });
});

test('exec shows what MONITOR receives until Ctrl-C', async () => {
  const repl = await openTestSession();
  const running = begin(repl, 'exec --at n3 -- MONITOR');
  await eventually(() => expect(running.seen()).toContain('Listening on n3'));
  await fromOutside(repl, 'SET', 'seen', '1');
  await eventually(() => expect(running.seen()).toContain('"SET" "seen"'));
  expect(await running.stop()).not.toContain('Error');
});

test.each([
  ['héllo', 'There is no command "héllo"'],
  ['exec --at n1 -- héllo wörld', "'héllo', with args beginning with: 'wörld'"],
  ['CLIENT 日本', "'日本'"],
  ['CLIENT "é\\xff"', "'é\\xff'"],
])('the error of %s shows the text as it was typed', async (line, shown) => {
  const { ask } = await openTestSession();
  expect(await ask(line)).toContain(shown);
});

test('no line takes effect between a refused MULTI and its end', async () => {
  const repl = await openTestSession();
  for (const line of ['MULTI now', 'put a 1', 'SET b 1', 'DISCARD', 'SET c 1']) await repl.ask(line);
  expect(await fromOutside(repl, 'KEYS', '*')).toEqual(['c']);
});
