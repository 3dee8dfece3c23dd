/** One schedule that changes the members and loses a disk runs on a real and on a simulated cluster. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Conclave } from './conclave.js';

const SCHEDULE = '0s transfer n3\n0s members replace n2\n1s members add --for 1s\n3s lost-disk n1\n';

test('nodes that leave or lose their disk on schedule are no finding', async () => {
  const conclave = new Conclave();
  onTestFinished(() => conclave.remove());
  const file = join(conclave.home.folder, 'schedule.txt');
  writeFileSync(file, SCHEDULE);
  const flags = ['--nodes', '3', '--time', '4s', '--seed', '1', '--schedule', file, '--json'];
  const { stdout } = await conclave.start(['torture', '--rate', '50', ...flags]).outcome;
  const [run] = JSON.parse(stdout).runs;
  expect(run).toMatchObject({ verdict: 'Ok', nodes: ['n1', 'n2', 'n3'], figures: { faults: 4 } });
  expect(readdirSync(join(run.folder, 'logs'))).toEqual(['n1.log', 'n3.log', 'n4.log', 'proxy.log']);
  expect(readFileSync(join(run.folder, 'events.ndjson'), 'utf8')).toContain('recoveryEnded');
  const simulated = await conclave.start(['sim', ...flags]).outcome;
  expect(simulated.code).toBe(0);
});
