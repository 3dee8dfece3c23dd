/** A session whose cluster gets and loses nodes. */
import { expect, test } from 'vitest';
import { eventually } from '../../../eventually.js';
import { openTestSession } from '../open-test-session.js';

test('adds and removes nodes, completes their names, and continues on the others', async () => {
  const { ask, cluster, session } = await openTestSession();
  const completed = async (line: string): Promise<readonly string[]> =>
    (await session.complete(line, line.length)).candidates;
  await ask('put a 1');
  await ask('SET b 2');
  expect(await ask('node add')).toMatch(/^n4 added \(pid \d+\)\n$/);
  expect(await completed('node remove n')).toEqual(['n1', 'n2', 'n3', 'n4']);
  expect(await completed('recover --from n')).toEqual(['n1', 'n2', 'n3', 'n4']);
  // Both connections are to n1.
  expect(await ask('remove n1,n2')).toBe('n1 removed\nn2 removed\n');
  expect(await completed('.at n')).toEqual(['n3', 'n4']);
  await session.refresh();
  expect(session.prompt()).toMatchObject({ leader: 'n3', quorum: true });
  expect([await ask('get a'), await ask('GET b')]).toEqual(['1\n', '2\n']);
  expect(cluster.node('n3').engine.asked.filter((one) => one.startsWith('read'))).toHaveLength(2);
});

test('Ctrl-C ends the addition of a node', async () => {
  const { cluster, session } = await openTestSession();
  cluster.isCatchingUp = true;
  const interrupt = new AbortController();
  const answer = session.run('node add', { signal: interrupt.signal });
  await eventually(() => expect(cluster.nodesAdded).toBe(1));
  interrupt.abort();
  expect(await answer).toMatchObject({ exitCode: 130, output: 'Error: Interrupted.\n' });
});
