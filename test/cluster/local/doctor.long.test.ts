/** The repairs that depend on real processes or on the file of the settings. */
import { spawn } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { examine } from '../../../src/cluster/local/doctor/doctor.js';
import { takeDown } from '../../../src/cluster/local/lifetime/down.js';
import { readNodeProcess } from '../../../src/cluster/local/processes/node-files.js';
import { FAKE_NODE, World } from './world.js';

let world: World;

beforeEach(() => {
  world = new World();
});

afterEach(() => world.remove());

async function kinds(fix = false): Promise<string[]> {
  return (await examine(world.home, fix)).map((finding) => finding.kind);
}

/** Expects doctor to find the problem, repair it, and then find nothing. */
async function expectRepaired(kind: string): Promise<void> {
  expect(await kinds()).toEqual([kind]);
  expect((await examine(world.home, true)).map((finding) => finding.fixed)).toEqual([true]);
  expect(await kinds()).toEqual([]);
}

test('stops a second process of a node', async () => {
  await world.up({ nodes: 1 });
  world.behave({ n1: 'silent' });
  const second = spawn(process.execPath, [FAKE_NODE, world.home.nodeConfigurationFile('default', 'n1')], {
    stdio: 'ignore',
  });
  await expect.poll(() => world.pids()).toContain(second.pid);
  await expectRepaired('orphan');
  expect(world.pids()).toEqual([readNodeProcess(world.home, 'default', 'n1')?.pid]);
});

test('deletes a pid that now belongs to another program, and leaves that program alone', async () => {
  await world.up({ nodes: 1 });
  await takeDown(world.home, 'default', false, { timeoutMs: 1000 });
  const foreigner = spawn('sleep', ['60'], { stdio: 'ignore' });
  const old = { pid: foreigner.pid, startTime: 'long ago', bootId: '' };
  writeFileSync(world.home.nodeProcessFile('default', 'n1'), JSON.stringify(old));
  await expectRepaired('foreign pid');
  expect(foreigner.exitCode ?? foreigner.signalCode).toBeNull();
  foreigner.kill('SIGKILL');
});

test('reports files of a newer version but never repairs them', async () => {
  mkdirSync(world.home.clusterFolder('newer'), { recursive: true });
  for (const file of [world.home.recordFile('newer'), world.home.settingsFile]) {
    writeFileSync(file, '{"version":99}');
  }
  const findings = await examine(world.home, true);
  expect(findings).toMatchObject([
    { fixed: false, message: expect.stringContaining('Upgrade conclave') },
    { fixed: false, message: expect.stringContaining('Upgrade conclave') },
  ]);
  expect(readFileSync(world.home.settingsFile, 'utf8')).toBe('{"version":99}');
});

test('resets damaged settings, and leaves clusters that cannot be restored to the user', async () => {
  await world.up({ nodes: 1 });
  for (const id of ['n1', 'n2']) mkdirSync(world.home.nodeFolder('broken', id), { recursive: true });
  writeFileSync(world.home.recordFile('broken'), '{"version":1}');
  writeFileSync(world.home.nodeConfigurationFile('broken', 'n1'), '{"cut');
  const ofAnother = readFileSync(world.home.nodeConfigurationFile('default', 'n1'));
  writeFileSync(world.home.nodeConfigurationFile('broken', 'n2'), ofAnother);
  writeFileSync(world.home.settingsFile, '{"nodes"');
  const findings = await examine(world.home, true);
  expect(findings.map(({ kind, cluster, fixed }) => [kind, cluster, fixed])).toEqual([
    ['damaged file', null, true],
    ['damaged file', 'broken', false],
  ]);
});
