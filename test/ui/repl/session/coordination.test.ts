/** Locks, elections and WATCH in a session. */
import { expect, test } from 'vitest';
import { Capture } from '../../../../src/ui/repl/session/capture.js';
import { eventually } from '../../../eventually.js';
import { openTestSession } from '../open-test-session.js';

test.each(['lock a', 'elect a me'])('"%s" holds the lock until Ctrl-C, which releases it', async (line) => {
  const { ask, session } = await openTestSession();
  const [interrupt, sink] = [new AbortController(), new Capture()];
  const answer = session.run(line, { signal: interrupt.signal, sink });
  await eventually(() => expect(sink.text).toMatch(/Holding a with the token \d+\./));
  interrupt.abort();
  expect(await answer).toMatchObject({ exitCode: 130 });
  expect(await ask('locks')).toBe('No lock is held.\n');
});

test('a lock that is busy or broken is an error, and a command is refused', async () => {
  const { ask, cluster, session } = await openTestSession();
  expect(await ask('lock acquire a me 60000')).toMatch(/^\(integer\) \d+/);
  expect(await ask('lock a --wait 0')).toContain('Another holds the lock a');
  expect(await ask('lock a -- true')).toContain('cannot run a command here');
  const sink = new Capture();
  const answer = session.run('lock b --ttl 4s', { sink });
  await eventually(() => expect(sink.text).toContain('Holding b'));
  const keys = await cluster.keys({ nodes: null, consistency: 'linearizable', timeoutMs: 5000 });
  await keys.locks.break('b').finally(() => keys.close());
  expect(await answer).toMatchObject({ exitCode: 1 });
  expect(sink.text).toContain('The lock b is lost');
});

test('in a script, "watch KEY" still guards a transaction', async () => {
  const { ask } = await openTestSession({ isScript: true });
  for (const line of ['watch a', 'put a 1', 'multi', 'set a 2']) await ask(line);
  expect([await ask('EXEC'), await ask('get a')]).toEqual(['(nil)\n', '1\n']);
});
