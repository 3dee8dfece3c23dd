/** Points that are given as times, on a real cluster whose clock goes wrong. */

import { execFileSync } from 'node:child_process';
import { getPriority } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { withPast } from '../../src/cluster/api/past.js';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave();
beforeAll(() => conclave.output('up', '--nodes', '1'));
afterAll(() => conclave.remove());

test('a time names the same revision whatever fault the clock has had', async () => {
  const times = new Map<string, string>();
  const put = async (value: string): Promise<void> => {
    await conclave.output('put', 'k', value);
    times.set(value, new Date().toISOString());
    await sleep(2);
  };
  await put('before');
  await conclave.output('fault', 'clock', 'n1', '-1h');
  await put('behind');
  await conclave.output('fault', 'heal');
  await put('healed');
  await conclave.output('fault', 'clock', 'n1', '+1h');
  await conclave.output('node', 'restart', 'n1');
  await put('ahead');
  for (const [value, time] of times)
    expect.soft(await conclave.output('get', 'k', '--as-of', time)).toBe(value);
});

test.each([['get', 'k', '--as-of'], ['export', '-', '--as-of'], ['diff', '--since'], ['rewind']])(
  '%s says that a time of day means yesterday, when the cluster did not exist',
  async (...words) => {
    // It is morning in that zone.
    const zone = new Date().getUTCHours() < 12 ? 'UTC' : 'Etc/GMT+12';
    const { stderr } = await conclave.run([...words, '23:59'], { env: { TZ: zone } });
    expect(stderr).toMatch(
      /23:59 is still to come today, so it means yesterday.*is before "default" existed/s,
    );
  },
);

test('the process of the past has the priority of its tool', async () => {
  const backend = new LocalClusters(conclave.home).open('default');
  const processes = await withPast(backend, { timeoutMs: 30_000 }, async () =>
    execFileSync('ps', ['-A', '-o', 'ppid=,nice=,args='], { encoding: 'utf8' }),
  );
  const own = new RegExp(String.raw`^ *${process.pid} +(-?\d+) .*past\.js`, 'm');
  expect(Number(own.exec(processes)?.[1])).toBe(getPriority());
});
