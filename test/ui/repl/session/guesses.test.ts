/** What people type before they have read the manual. */
import { expect, test, vi } from 'vitest';
import { commandInCapitals } from '../../../../src/ui/cli/command-not-found.js';
import { openTestSession } from '../open-test-session.js';

test('commands work in any letter case, and those of Redis stay with Redis', async () => {
  const { ask } = await openTestSession();
  expect(await ask('PUT Key Value')).toBe('OK\n');
  expect(await ask('get Key')).toBe('Value\n');
  // The remark comes once in a session.
  expect(await ask('ring lookup a')).toContain('no shards');
  expect(await ask('ring show')).not.toContain('no shards');
  for (const line of [
    'RING LOOKUP a',
    'ring Lookup a',
    'Leader',
    'HELP',
    'HELP PUT',
    'NODE',
    'DASH',
    '.MODE',
  ])
    expect(await ask(line), line).toBe(await ask(line.toLowerCase()));
  expect(await ask('WATCH Key')).toBe('OK\n');
  for (const line of ['MULTI', 'SET Key other', 'PUT b 1', 'EXEC']) await ask(line);
  expect(await ask('get Key')).toBe('Value\n');
});

test('a shell accepts the same capitals', () => {
  const find = (line: string) => commandInCapitals(line.split(' '), ['ring:lookup', 'status', 'watch']);
  expect(['STATUS', 'Ring LOOKUP Key', 'WATCH k'].map(find)).toEqual([['status'], ['ring', 'lookup'], null]);
});

test('a wrong guess gets the right form', async () => {
  const { ask } = await openTestSession();
  for (const [line, form] of Object.entries({
    'put k two words': "put k 'two words'",
    'put k a, b b --ttl 1s': "put k 'a, b b' --ttl 1s",
    'put k 1 EX 10': 'put k 1 --ttl 10s',
    'put k 1 nx px 10': 'put k 1 --ttl 10ms --if-absent',
    'put k 1 XX': 'exec SET k 1 XX',
    'kill n1 n2': 'node kill n1,n2',
    'pause n1, n2 n3': 'node pause n1,n2,n3',
    'ring show --nodes a b': '--nodes a,b',
    'ring lookup k --vnodes 3': 'mean --virtual-nodes',
    term: 'conclave status',
    COMMIT: 'conclave status',
    STAUTS: 'mean "status"',
    'config set sync false': 'conclave up --no-sync',
  }))
    expect.soft(await ask(line), line).toContain(form);
});

test('only a doubtful list of nodes gets a warning', async () => {
  const { ask } = await openTestSession();
  for (const list of ['a b c', 'a，b，c', 'web1:80,web2:443'])
    expect(await ask(`ring lookup k --nodes ${list}`), list).toContain('Warning');
  for (const list of ['a', '3 key', 'a,b:2 key', 'a=80,b:80=1', 'a:6379,b:6379'])
    expect(await ask(`ring lookup k --nodes ${list}`), list).not.toMatch(/Warning|Error/);
});

test('a lookup names its hash and virtual nodes, but not in a script', async () => {
  const [typed, script] = [await openTestSession(), await openTestSession({ isScript: true })];
  expect(await typed.ask('lookup k -n 3')).toContain('murmur3, with 150 virtual nodes');
  expect(await script.ask('lookup k -n 3')).not.toContain('murmur3');
});

test('on a terminal, nodes are removed only after a yes', async () => {
  const { cluster, session } = await openTestSession();
  const confirm = vi.fn().mockResolvedValueOnce(false).mockResolvedValueOnce(true);
  for (const left of [3, 2]) {
    await session.run('remove n3', { terminal: { confirm } });
    expect(cluster.nodes).toHaveLength(left);
  }
  expect(confirm).toHaveBeenCalledWith(expect.stringContaining('Remove n3 from "default"'));
});

test.each(['events -f', 'elect e --observe'])('%s ends when its cluster is replaced', async (line) => {
  const { cluster, clusters, session } = await openTestSession();
  vi.spyOn(clusters, 'open').mockReturnValue(cluster);
  vi.spyOn(clusters, 'find').mockReturnValue(Object.create(cluster, { clusterId: { value: 'another' } }));
  expect(await session.run(line)).toMatchObject({
    exitCode: 1,
    output: expect.stringContaining('was replaced'),
  });
});
