/** The faults of a cluster whose nodes are down: they are kept in files, and in force once the nodes start. */
import { readdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { LocalFaults } from '../../../../../src/cluster/local/backend/faults/local-faults.js';
import { realHome } from '../../../../../src/cluster/local/real-machine/real-machine.js';
import { faultNames } from '../../../../../src/cluster/local/registry/fault-files.js';
import { Home } from '../../../../../src/cluster/local/registry/home.js';
import type { FaultPlan } from '../../../../../src/contracts/faults/fault-kind.js';
import { planFault } from '../../../../../src/contracts/faults/plan-fault.js';
import { temporaryFolder } from '../../../../temporary-folder.js';
import { clusterRecord } from '../../cluster-record.js';

const members = ['n1', 'n2', 'n3'];
const record = clusterRecord(
  members.map((id) => ({ id, host: '127.0.0.1', clientPort: 1 })),
  { name: 'c' },
);

function faultsIn(home: Home): LocalFaults {
  return new LocalFaults(home, record);
}

function plan(text: string): Promise<FaultPlan> {
  return planFault(text.split(' '), { members, resolve: async (selector) => selector.split(',') });
}

it('keeps faults for nodes that are down, one file for each', async () => {
  const home = realHome(temporaryFolder());
  const fault = await faultsIn(home).begin(await plan('partition n1 --for 1h'));
  expect(fault).toMatchObject({ id: 'f1', text: 'partition n1', nodes: members });
  expect(fault.sides).toEqual([['n1'], members.slice(1)]);
  expect(fault.untilMs).toBe(fault.sinceMs + 3_600_000);
  expect(readdirSync(home.nodeFaultsFolder('c', 'n1'))).toEqual(['f1.json']);
  expect(faultNames(home, 'c', 'n2')).toEqual(['link with n1 is cut']);
  expect(await faultsIn(home).list()).toEqual([fault]);
});

it('a new fault replaces the one with the same slot, and no other', async () => {
  const home = realHome(temporaryFolder());
  const faults = faultsIn(home);
  await faults.begin(await plan('partition n1'));
  await faults.begin(await plan('delay 10ms'));
  await faults.begin(await plan('preset split-brain'));
  await faults.begin(await plan('delay 20ms'));
  await faults.begin(await plan('delay 20ms --from n1'));
  const texts = (await faults.list()).map(({ text }) => text);
  expect(texts).toEqual(['preset split-brain', 'delay 20ms', 'delay 20ms --from n1']);
});

it('faults that begin at the same time all get an id of their own', async () => {
  const home = realHome(temporaryFolder());
  const texts = ['isolate n1', 'isolate n2', 'full-disk n3', 'delay 5ms'];
  const begun = await Promise.all(texts.map(async (text) => faultsIn(home).begin(await plan(text))));
  expect(new Set(begun.map(({ id }) => id)).size).toBe(texts.length);
  expect((await faultsIn(home).list()).map(({ text }) => text).sort()).toEqual([...texts].sort());
});

it('heals by id, by node, or everything', async () => {
  const home = realHome(temporaryFolder());
  const faults = faultsIn(home);
  for (const text of ['partition n1', 'full-disk n2', 'full-disk n3', 'clock n3 +1s']) {
    await faults.begin(await plan(text));
  }
  const healed = async (choice: Parameters<LocalFaults['heal']>[0]): Promise<readonly string[]> =>
    (await faults.heal(choice)).map(({ text }) => text);
  expect(await healed({ ids: ['f2'], nodes: null })).toEqual(['full-disk n2']);
  // It ends at all nodes: half a partition would still cut links.
  expect(await healed({ ids: null, nodes: ['n1'] })).toEqual(['partition n1']);
  expect(await healed({ ids: null, nodes: null })).toEqual(['full-disk n3', 'clock n3 +1s']);
  expect(members.flatMap((node) => faultNames(home, 'c', node))).toEqual([]);
});

it('a fault whose time is over no longer counts', async () => {
  const home = realHome(temporaryFolder());
  const faults = faultsIn(home);
  await faults.begin(await plan('isolate n1 --for 1ms'));
  await expect.poll(() => faults.list()).toEqual([]);
});

it('an id is not given out again after its fault was healed or has ended by itself', async () => {
  const home = realHome(temporaryFolder());
  const begin = async (text: string): Promise<string> => (await faultsIn(home).begin(await plan(text))).id;
  expect(await begin('isolate n1')).toBe('f1');
  await faultsIn(home).heal({ ids: null, nodes: null });
  expect(await begin('isolate n1 --for 1ms')).toBe('f2');
  await expect.poll(() => faultsIn(home).list()).toEqual([]);
  expect(await begin('isolate n2')).toBe('f3');
  expect(await faultsIn(home).heal({ ids: ['f1', 'f2'], nodes: null })).toEqual([]);
});

it.each(['', 'damaged'])(
  'the id of a fault in force is not given out if the saved number is "%s"',
  async (text) => {
    const home = realHome(temporaryFolder());
    await faultsIn(home).begin(await plan('isolate n1'));
    writeFileSync(home.lastFaultFile('c'), text);
    expect((await faultsIn(home).begin(await plan('isolate n2'))).id).toBe('f2');
  },
);

it('an eviction begins and a fault is healed if the disk has room only for the lock', async () => {
  const home = realHome(temporaryFolder());
  await faultsIn(home).begin(await plan('isolate n1'));
  const save = (): never => {
    throw Object.assign(new Error('no space left on device'), { code: 'ENOSPC' });
  };
  const faults = faultsIn(new Home(home.folder, { ...home.machine, save }));
  expect((await faults.begin(await plan('evict'))).id).toBe('f2');
  expect(await faults.heal({ ids: ['f1'], nodes: null })).toHaveLength(1);
});
