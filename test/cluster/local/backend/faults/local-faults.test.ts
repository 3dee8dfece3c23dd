/** The faults of a cluster whose nodes are down: they are kept in files, and in force once the nodes start. */
import { readdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { LocalFaults } from '../../../../../src/cluster/local/backend/faults/local-faults.js';
import { realHome } from '../../../../../src/cluster/local/real-machine/real-machine.js';
import { faultNames } from '../../../../../src/cluster/local/registry/fault-files.js';
import { Home } from '../../../../../src/cluster/local/registry/home.js';
import type { FaultPlan } from '../../../../../src/contracts/faults/fault-kind.js';
import { planFault } from '../../../../../src/contracts/faults/plan-fault.js';
import { chooseFaults } from '../../../../../src/ui/cli/faults/choose-faults.js';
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

/** Begins faults, and heals them as `fault heal NAMES` does. Returns the ids that each heal has ended. */
async function healedBy(steps: readonly string[]): Promise<readonly string[]> {
  const home = realHome(temporaryFolder());
  const healed: string[] = [];
  for (const step of steps) {
    const faults = faultsIn(home);
    if (step.startsWith('heal')) {
      const choice = await chooseFaults(step.split(' ')[1] ?? null, await faults.list(), async () => []);
      healed.push(
        (await faults.heal(choice))
          .map(({ id }) => id)
          .sort()
          .join(),
      );
    } else await faults.begin(await plan(step));
    if (step.endsWith('--for 1ms')) await expect.poll(() => faults.list()).toEqual([]);
  }
  return healed;
}

const [A, B, C] = ['isolate n1', 'isolate n2', 'isolate n3'];

it.each([
  ['after each heal', [A, 'heal f1', A, 'heal f1', A, 'heal', A, 'heal F1'], ['f1', 'f2', 'f3', 'f4']],
  ['after a fault that ended by itself', [`${A} --for 1ms`, B, 'heal f1'], ['f2']],
  ['after an eviction', ['evict', A, 'heal f1'], ['f2']],
  ['with several faults', [A, B, 'heal', A, B, 'heal f2', 'heal f1'], ['f1,f2', 'f4', 'f3']],
  ['in a gap', [A, B, 'heal f1', C, 'heal f1', 'heal f2'], ['f1', 'f3', 'f2']],
  ['after a replacement', ['partition n1', 'partition n2', 'partition n3', 'heal f1'], ['f3']],
  ['in a list', [A, 'heal', A, B, C, 'heal f2,f1'], ['f1', 'f2,f3']],
  ['unless it is an id in force', [A, 'heal', A, B, 'heal f2', 'heal f2'], ['f1', 'f2', 'f3']],
])('a name means the fault that got the lowest free one %s', async (_, steps, healed) => {
  expect(await healedBy(steps)).toEqual(healed);
});

it('a name that is neither an id nor an alias ends no fault', async () => {
  await expect(healedBy([A, B, 'heal f1', 'heal f1'])).rejects.toMatchObject({
    code: 'UNKNOWN_FAULT',
    hint: 'Faults: f2.',
  });
});
