/** Faults of the disks, clocks and clients of real nodes. */
import { expect, test } from 'vitest';
import { ErrorReply, OK } from '../../src/base/resp/reply.js';
import { beginFault } from '../../src/cluster/api/faults/begin-fault.js';
import { Cluster } from './cluster.js';

const LEADER_MS_MAX = 20_000;
const ANSWER_MS_MAX = 20_000;
const HOUR_S = 3600;

test.each(['raft', 'paxos'])('%s survives faults of disks, clocks and clients', async (engine) => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--engine', engine] });
  await cluster.healthy();
  const begin = (...words: string[]) => beginFault(cluster.backend, words, LEADER_MS_MAX);
  const heal = () => cluster.command('fault', 'heal');
  const struck = engine === 'raft' ? (await cluster.leader()).id : 'n1';
  const client = await cluster.connect(struck);
  const ask = (...words: string[]) => client.call(words, ANSWER_MS_MAX);
  const timeAt = async (): Promise<number> => Number(((await ask('TIME')) as string[])[0]);

  // A full disk: no writes, but reads.
  expect(await ask('SET', 'k', '1')).toEqual(OK);
  await begin('full-disk', struck);
  expect(await ask('SET', 'k', '2')).toMatchObject({ message: expect.stringMatching(/^MISCONF/) });
  expect(await ask('GET', 'k')).toBe('1');
  await heal();
  await expect.poll(() => ask('SET', 'k', '3')).toEqual(OK);

  // A wrong clock.
  await begin('clock', struck, '+1h');
  expect((await timeAt()) - Date.now() / 1000).toBeGreaterThan(HOUR_S - 60);
  expect(await ask('SET', 'k', '4', 'EX', '1000')).toEqual(OK);
  expect(await ask('GET', 'k')).toBe('4');
  await heal();
  expect((await timeAt()) - Date.now() / 1000).toBeLessThan(60);

  // Clients are cut off, and the tools still see the node.
  await begin('client', struck, 'cut');
  const reply = ask('GET', 'k');
  expect(await cluster.command('status')).toMatch(/clients get no replies/);
  await heal();
  expect(await reply).toBe('4');

  // A failing disk stops the node, which starts again once the disk works.
  await begin('failing-disk', struck);
  await expect.poll(() => cluster.pid(struck), { timeout: 20_000 }).toBeNull();
  expect(await cluster.run('node', 'start', struck)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('EIO: i/o error (injected fault)'),
  });
  await heal();
  await cluster.start(struck);
  await cluster.healthy();
  const restarted = await cluster.connect(struck);
  expect(await restarted.call(['GET', 'k'], ANSWER_MS_MAX)).toBe('4');
});

test('a node that refuses clients is visible again once the fault is healed', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 1 });
  await cluster.command('fault', 'client', 'n1', 'refuse');
  expect(await cluster.status('n1')).toBeNull();
  expect((await cluster.run('get', 'k', '--timeout', '1s')).code).toBe(1);
  await cluster.command('fault', 'heal');
  await cluster.healthy();
});

test('a slow disk delays each write', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 1 });
  await cluster.leader();
  const client = await cluster.connect('n1');
  await cluster.command('fault', 'slow-disk', 'n1', '200ms');
  const startedMs = performance.now();
  expect(await client.call(['SET', 'k', 'v'], ANSWER_MS_MAX)).not.toBeInstanceOf(ErrorReply);
  expect(performance.now() - startedMs).toBeGreaterThanOrEqual(200);
});
