/** Fault injection: the other nodes keep running without an isolated node, and it catches up once healed. */
import { expect, test } from 'vitest';
import { ErrorReply, OK } from '../../src/base/resp/reply.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 10_000;

test('an isolated leader is replaced, acknowledges nothing, and becomes a follower once healed', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  const { id } = await cluster.leader();
  const isolated = await cluster.connect(id);
  expect(await isolated.call(['FAULT', 'ISOLATE'], ANSWER_MS_MAX)).toEqual(OK);
  expect(JSON.parse(await cluster.command('status', '--json')).nodes).toContainEqual(
    expect.objectContaining({ id, faults: ['isolated'] }),
  );
  const write = isolated.call(['SET', 'k', 'isolated'], ANSWER_MS_MAX);
  const successor = await cluster.leader(cluster.others(id));
  expect(await write).toBeInstanceOf(ErrorReply);
  const other = await cluster.connect(successor.id);
  expect(await other.call(['SET', 'k', 'others'], ANSWER_MS_MAX)).toEqual(OK);
  expect(await isolated.call(['GET', 'k'], ANSWER_MS_MAX)).toBeInstanceOf(ErrorReply);
  await isolated.call(['FAULT', 'HEAL'], ANSWER_MS_MAX);
  await cluster.converged();
  expect(await isolated.call(['GET', 'k'], ANSWER_MS_MAX)).toBe('others');
  expect(await cluster.events(id)).toContainEqual(
    expect.objectContaining({ type: 'faultsChanged', faults: ['isolated'] }),
  );
});

test('under Paxos, the others continue at once, and the isolated node catches up once healed', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3, flags: ['--engine', 'paxos'] });
  await cluster.healthy();
  const [isolated, other] = [await cluster.connect('n1'), await cluster.connect('n2')];
  await isolated.call(['FAULT', 'ISOLATE'], ANSWER_MS_MAX);
  expect(await cluster.command('status')).toMatch(/n1 +running, isolated/);
  expect(await other.call(['SET', 'k', 'others'], ANSWER_MS_MAX)).toEqual(OK);
  expect(await isolated.call(['GET', 'k'], ANSWER_MS_MAX)).toBeInstanceOf(ErrorReply);
  await isolated.call(['FAULT', 'HEAL'], ANSWER_MS_MAX);
  await cluster.healthy();
  expect(await isolated.call(['GET', 'k'], ANSWER_MS_MAX)).toBe('others');
});

test('a leader with links that drop, duplicate, delay and reorder messages loses no acknowledged write', async () => {
  const cluster = await Cluster.up({ timing: 'default', nodes: 3 });
  const { id } = await cluster.leader();
  const leader = await cluster.connect(id);
  const [peer = '', other = ''] = cluster.others(id);
  for (const rule of ['DROP 0.05', 'DUPLICATE 0.3', 'DELAY 5 JITTER 5', 'REORDER 10']) {
    const words = ['FAULT', 'LINK', peer, 'BOTH', ...rule.split(' ')];
    expect(await leader.call(words, ANSWER_MS_MAX)).toEqual(OK);
  }
  expect(await leader.call(['FAULT', 'LINK', other, 'OUT', 'CUT'], ANSWER_MS_MAX)).toEqual(OK);
  expect(await cluster.command('status')).toMatch(`link to ${other} is cut`);
  const acknowledged: string[] = [];
  for (let write = 0; write < 100; write += 1) {
    const reply = await leader.call(['SET', `k${write}`, 'v'], ANSWER_MS_MAX);
    if (!(reply instanceof ErrorReply)) acknowledged.push(`k${write}`);
  }
  expect(acknowledged.length).toBeGreaterThan(0);
  expect(await leader.call(['FAULT', 'HEAL'], ANSWER_MS_MAX)).toEqual(OK);
  await cluster.converged();
  const survivor = await cluster.connect(other);
  expect(await survivor.call(['EXISTS', ...acknowledged], ANSWER_MS_MAX)).toBe(acknowledged.length);
});
