/** The faults of a node as files, which the tools and the node share. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import pino from 'pino';
import { expect, it, onTestFinished, vi } from 'vitest';
import { FAULTS_ACTIVE_FILE } from '../../../../src/contracts/configuration/configuration.js';
import { ALL_PEERS, type NodeFault } from '../../../../src/contracts/faults/node-fault.js';
import { encodeFault, faultFileName, type SavedFault } from '../../../../src/contracts/faults/saved-fault.js';
import { NodeFaults } from '../../../../src/server/node/faults/node-faults.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const FULL: NodeFault = { of: 'disk', rule: { type: 'full' } };
const ISOLATED: NodeFault = {
  of: 'links',
  peers: ALL_PEERS,
  directions: 'both',
  rule: { type: 'cut' },
};

function saved(id: string, part: NodeFault, untilMs: number | null = null): SavedFault {
  return { id, text: id, slot: id, sinceMs: 1, untilMs, parts: [part] };
}

interface TestFaults {
  readonly faults: NodeFaults;
  /** Each set of faults that was put in force. */
  readonly applied: (readonly NodeFault[])[];
  readonly changes: (readonly string[])[];
}

function faultsOf(folder: string): TestFaults {
  const applied: (readonly NodeFault[])[] = [];
  const changes: (readonly string[])[] = [];
  const faults = new NodeFaults({
    node: 'n1',
    folder,
    log: pino({ level: 'silent' }),
    changed: (names) => changes.push(names),
  });
  faults.subscribe((parts) => applied.push(parts));
  expect(applied.splice(0)).toEqual([[]]);
  onTestFinished(() => faults.close());
  return { faults, applied, changes };
}

function save(folder: string, fault: SavedFault): void {
  writeFileSync(join(folder, faultFileName(fault.id)), encodeFault(fault));
}

const confirmed = (folder: string): string => readFileSync(join(folder, FAULTS_ACTIVE_FILE), 'utf8');

it('puts the saved faults in force, confirms them, and reports each change once', () => {
  const folder = temporaryFolder();
  const { applied, changes, faults } = faultsOf(folder);
  faults.update();
  expect([confirmed(folder), changes]).toEqual(['', []]);
  save(folder, saved('f2', ISOLATED));
  save(folder, saved('f1', FULL));
  for (let time = 1; time <= 2; time += 1) faults.update();
  expect([confirmed(folder), changes]).toEqual(['f1\nf2\n', [['disk is full', 'isolated']]]);
  expect(applied.at(-1)).toMatchObject([FULL, ISOLATED]);
});

it('removes files of faults that are over or damaged, and leaves others alone', () => {
  const folder = temporaryFolder();
  save(folder, saved('f1', FULL, Date.now()));
  writeFileSync(join(folder, 'f2.json'), '{"id":');
  writeFileSync(join(folder, 'f3.json.123'), 'being written');
  const { faults } = faultsOf(folder);
  faults.update();
  expect(faults.names).toEqual([]);
  expect(readdirSync(folder).sort()).toEqual([FAULTS_ACTIVE_FILE, 'f3.json.123']);
});

it('ends a fault when its time is over, unless it was replaced', () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const folder = temporaryFolder();
  const { changes, faults } = faultsOf(folder);
  save(folder, saved('f1', FULL, Date.now() + 30));
  save(folder, saved('f2', ISOLATED, Date.now() + 30));
  faults.update();
  save(folder, saved('f1', FULL, Date.now() + 60_000));
  vi.advanceTimersByTime(30);
  expect(changes).toEqual([['disk is full', 'isolated'], ['disk is full']]);
  expect(confirmed(folder)).toBe('f1\n');
  expect(readdirSync(folder)).not.toContain('f2.json');
});

it('does not count a fault without effect, such as a probability of 0', () => {
  const folder = temporaryFolder();
  const idle: NodeFault = { ...ISOLATED, rule: { type: 'drop', probability: 0 } };
  save(folder, saved('f1', idle));
  const { applied, changes, faults } = faultsOf(folder);
  faults.update();
  expect([applied, changes, confirmed(folder)]).toEqual([[[]], [], 'f1\n']);
});

it('a fault that begins here outlasts the process, and replaces the earlier one of its slot', () => {
  const folder = join(temporaryFolder(), 'faults');
  const { faults } = faultsOf(folder);
  faults.update();
  const disk = { text: 'full-disk n1', slot: 'full-disk n1', parts: [FULL] };
  faults.begin([disk], null);
  faults.begin([disk, { text: 'isolate n1', slot: 'isolate n1', parts: [ISOLATED] }], 60_000);
  const { faults: restarted } = faultsOf(folder);
  restarted.update();
  expect(restarted.inForce.map(({ id, slot }) => [id, slot])).toEqual([
    ['n1.2', 'full-disk n1'],
    ['n1.3', 'isolate n1'],
  ]);
  restarted.end(() => true);
  expect([restarted.names, readdirSync(folder).sort()]).toEqual([[], [FAULTS_ACTIVE_FILE, 'last']]);
  const { faults: later } = faultsOf(folder);
  later.begin([disk], null);
  expect(later.inForce.map(({ id }) => id)).toEqual(['n1.4']);
});
