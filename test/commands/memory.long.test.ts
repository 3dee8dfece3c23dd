/** The limit on memory, and what `doctor` says about memory, on real clusters. */
import { spawnSync } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { examine } from '../../src/cluster/local/doctor/doctor.js';
import {
  type RecordedProcess,
  readNodeProcess,
  writeNodeProcess,
} from '../../src/cluster/local/processes/node-files.js';
import { countMemoryKills } from '../../src/cluster/local/real-machine/processes.js';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeEach(() => {
  conclave = new Conclave({ timing: 'default' });
});

afterEach(() => conclave.remove());

const findings = async () =>
  (await examine(conclave.home, false)).filter(({ kind }) => kind === 'out of memory');

async function crash(): Promise<void> {
  await conclave.output('up', '--nodes', '1');
  await conclave.output('node', 'kill', 'n1');
}

test.each(['raft', 'paxos'])(
  'a full %s cluster rejects writes until the advice of doctor is followed',
  async (engine) => {
    await conclave.output('up', '--nodes', '1', '--ephemeral', '--engine', engine, '--max-memory', '1mb');
    await conclave.output('exec', '--', 'SETRANGE', 'big', '1100000', 'v');
    expect(await conclave.failure('put', 'k', 'v')).toMatchObject({ exit: 1, code: 'OUT_OF_MEMORY' });
    expect(await conclave.failure('up', '--max-memory', '2mb')).toMatchObject({ code: 'CLUSTER_DIFFERS' });
    const [finding] = await findings();
    for (const command of finding?.command?.split(' ; ') ?? [])
      await conclave.output(...command.split(' ').slice(1));
    await conclave.output('put', 'k', 'v');
    await conclave.output('node', 'restart', 'n1');
    expect(await conclave.output('exec', '--', 'STRLEN', 'big')).toContain('1100001');
    expect(await conclave.output('exec', '--', 'CONFIG', 'GET', 'maxmemory')).toContain(String(3 * 2 ** 20));
    expect(await findings()).toEqual([]);
  },
);

test.each(['512', 'much'])('--max-memory %s is wrong usage', async (size) => {
  expect(await conclave.failure('up', '--max-memory', size)).toMatchObject({ exit: 2, code: 'BAD_SIZE' });
});

test('doctor recognizes what Node.js prints when its heap is full', async () => {
  await crash();
  expect(await findings()).toEqual([]);
  const fill = 'for (const all = []; ; ) all.push({})';
  const { stderr } = spawnSync(process.execPath, ['--max-old-space-size=8', '-e', fill], {
    cwd: conclave.home.folder,
  });
  appendFileSync(conclave.home.nodeLogFile('default', 'n1'), stderr);
  expect(await findings()).toMatchObject([{ command: 'conclave node start n1' }]);
  await conclave.output('node', 'start', 'n1');
  await conclave.output('node', 'kill', 'n1');
  expect(await findings()).toEqual([]);
});

test.skipIf(countMemoryKills() === undefined)(
  'doctor notices that the kernel has killed for memory (needs the kernel to count that)',
  async () => {
    await crash();
    const recorded = readNodeProcess(conclave.home, 'default', 'n1') as RecordedProcess;
    expect(recorded.memoryKills).toBeTypeOf('number');
    writeNodeProcess(conclave.home, 'default', 'n1', {
      ...recorded,
      memoryKills: Number(recorded.memoryKills) - 1,
    });
    expect(await findings()).toMatchObject([
      { message: expect.stringContaining('probably ran out of memory') },
    ]);
  },
);
