/** A cluster never outlives the program that started it. */
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { OwnerProgram, PROGRAM, remainsIn } from './owner-program.js';

test('a killed program leaves no process and no file, whatever state its nodes are in', async () => {
  const owner = await OwnerProgram.start(3);
  await owner.conclave('node', 'restart', 'n1');
  await owner.conclave('node', 'pause', 'n2');
  expect(owner.remains).toHaveLength(5);
  owner.kill();
  await expect.poll(() => owner.remains).toEqual([]);
});

test('a program that does not stop its cluster still ends, and the cluster with it', async () => {
  const owner = await OwnerProgram.start(1);
  expect(await owner.end('exit')).toBe(0);
  await expect.poll(() => owner.remains).toEqual([]);
});

test('a thread that is terminated takes its cluster along, although its process continues', async () => {
  const worker = new Worker(PROGRAM, { argv: ['1'], stdin: true, stdout: true });
  const [line] = await once(createInterface(worker.stdout), 'line');
  const home = realHome(JSON.parse(line).CONCLAVE_HOME);
  expect(remainsIn(home)).toHaveLength(3);
  await worker.terminate();
  await expect.poll(() => remainsIn(home)).toEqual([]);
});

test('several programs have clusters at the same time, which are gone once they are stopped', async () => {
  const owners = await Promise.all([1, 2, 3].map(() => OwnerProgram.start(1)));
  const urls = owners.map(({ environment }) => environment.REDIS_URL);
  expect(new Set(urls).size).toBe(3);
  await Promise.all(owners.map((owner) => owner.end('stop')));
  expect(owners.flatMap(({ remains }) => remains)).toEqual([]);
});
