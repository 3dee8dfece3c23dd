/** What users see of a long script on real nodes, and each way to end it. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { Observation } from '../../src/cluster/api/observation.js';
import { Conclave } from '../commands/conclave.js';
import { plain } from '../server/store/machine.js';
import { Cluster } from './cluster.js';

const ANSWER_MS_MAX = 60_000;

/** It calls Redis, so it would run for the longer limit. */
const ENDLESS =
  "-- Waits for a flag\nredis.call('set', 'k', 'after') while true do redis.call('get', 'flag') end";
const WAITING = { timeout: ANSWER_MS_MAX };
let cluster: Cluster;

beforeAll(async () => {
  cluster = await Cluster.upForAll({ nodes: 3, flags: ['--endpoint'] });
}, 2 * ANSWER_MS_MAX);
afterAll(() => cluster.close());

async function callAt(id: string, ...words: string[]): Promise<unknown> {
  const connection = await cluster.connect(id);
  return connection
    .call(words, ANSWER_MS_MAX)
    .then(plain)
    .finally(() => connection.close());
}

/** It begins once the short limits after the last stopped call are over, which only time can show. */
async function beginEndless(id: string): Promise<{ reply: Promise<unknown> }> {
  await sleep(2100);
  const reply = callAt(id, 'EVAL', ENDLESS, '0');
  await vi.waitUntil(async () => (await cluster.backend.describe()).longScripts, WAITING);
  return { reply };
}

test('the tools name a long script and its node, and SCRIPT KILL at another node ends it', async () => {
  const { id } = await cluster.leader();
  const { reply } = await beginEndless(id);
  const seen: Observation[] = [];
  const observing = await cluster.backend.observer.observe((observation) => seen.push(observation));
  const [status, doctor] = await Promise.all([cluster.command('status'), cluster.run('doctor')]);
  await vi.waitUntil(() => seen.some(({ type }) => type === 'longScripts'), WAITING);
  await vi.waitUntil(
    () => seen.some((one) => one.type === 'report' && one.node === id && one.report),
    WAITING,
  );
  observing.close();
  expect(await callAt(cluster.others(id)[0] ?? '', 'SCRIPT', 'KILL')).toBe('OK');
  expect(await reply).toMatch(/^ERR Script killed by user/);
  const named = new RegExp(`${id} .*has been busy for .* with script \\w{8} \\(Waits for a flag\\)`);
  expect([status, doctor.stdout]).toEqual([expect.stringMatching(named), expect.stringMatching(named)]);
  expect(status).toContain(`leader ${id}`);
  expect(JSON.stringify(cluster.log(id))).toContain('(Waits for a flag) was stopped after');
  expect(await Promise.all([callAt(id, 'GET', 'k'), callAt(id, 'SCRIPT', 'KILL')])).toEqual([
    null,
    expect.stringMatching(/^NOTBUSY/),
  ]);
});

test('the endpoint and conclave itself end the script of the node that they would use', async () => {
  const { id } = await cluster.leader();
  const first = await beginEndless(id);
  const socket = connect(cluster.backend.endpointPort ?? 0, '127.0.0.1').setEncoding('latin1');
  for (const [request, answer] of [
    ['SCRIPT KILL', '+OK'],
    ['PING', '+PONG'],
  ]) {
    socket.write(`${request}\r\n`);
    expect(await once(socket, 'data')).toEqual([`${answer}\r\n`]);
  }
  socket.destroy();
  expect(await first.reply).toMatch(/^ERR Script killed by user/);
  const second = await beginEndless(id);
  expect(await cluster.command('exec', '--at', id, 'SCRIPT', 'KILL')).toContain('OK');
  expect(await second.reply).toMatch(/^ERR Script killed by user/);
});

test.each([['node', 'stop', 'leader'], ['down']])(
  '%s ends a long script, and stops in order',
  async (...words) => {
    const { id } = await cluster.leader(cluster.ids.filter((one) => cluster.pid(one) !== null));
    const { reply } = await beginEndless(id);
    expect(await cluster.command(...words)).not.toContain('killed');
    expect(await reply).toMatch(/^ERR the script kept its node from stopping/);
  },
);

test('dev does not wait for a long script when its command has ended', async () => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const send = `require('node:net').connect(process.env.REDIS_PORT, process.env.REDIS_HOST)
    .write('EVAL "while true do redis.call(ARGV[1]) end" 0 PING\\r\\n')
    setInterval(() => require('node:fs').existsSync(process.argv[1]) && process.exit(), 50)`;
  const announcement = join(conclave.home.nodeFolder('default', 'n1'), 'long-script.json');
  await conclave.output('dev', '--nodes', '1', '--', process.execPath, '-e', send, announcement);
  expect(await conclave.output('logs')).toContain('kept its node from stopping');
});
