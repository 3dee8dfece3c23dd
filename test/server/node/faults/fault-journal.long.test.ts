/** The journal of a fault, shared by several nodes and read by the tools. */
import { appendFileSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import { readJournal, removeOldJournals } from '../../../../src/cluster/local/registry/fault-files.js';
import { journalFileName } from '../../../../src/contracts/faults/journal.js';
import { JournalSummary, type StrikeChoice } from '../../../../src/contracts/faults/journal-summary.js';
import { FaultJournal } from '../../../../src/server/node/faults/fault-journal.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const FAULT = { id: 'f1', sinceMs: 1 };
const ALWAYS: StrikeChoice = { skip: 0, times: null, probability: 1, seed: 1 };
/** What 0.3.0 wrote for one struck command. */
const FIRST_VERSION = `{"type":"match","by":"0b0e3f0c-6f5e-4c58-9d0a-3a1f6c7d2e41"}
{"type":"strike","atMs":1798349600000,"node":"n1","command":"SET","keys":["k"]}
`;

function cluster(choice = ALWAYS) {
  const home = realHome(temporaryFolder());
  const journalsFolder = home.faultJournalsFolder('c');
  mkdirSync(journalsFolder, { recursive: true });
  const name = journalFileName(FAULT);
  const log = { warn: (): void => expect.unreachable('the journal failed') };
  return {
    home,
    file: join(journalsFolder, name),
    start: () => new FaultJournal(name, choice, { journalsFolder, log }),
    report: () => readJournal(home, 'c', FAULT),
    bytes: () =>
      readdirSync(journalsFolder).reduce((sum, each) => sum + statSync(join(journalsFolder, each)).size, 0),
  };
}

function send(journal: FaultJournal, key = 'k'): boolean {
  const isStruck = journal.append({ type: 'match' });
  if (isStruck) journal.append({ type: 'strike', atMs: 1, node: 'n1', command: 'SET', keys: [key] });
  return isStruck;
}

it('strikes the same commands through many segments, restarts and a long pause, and stays small', () => {
  const choice = { skip: 100, times: 1500, probability: 0.5, seed: 7 };
  const { bytes, report, start } = cluster(choice);
  const nodes = [start(), start(), start()];
  const random = new Random(choice.seed, 'command');
  let strikes = 0;
  for (let sent = 1; sent <= 4000; sent += 1) {
    if (sent % 700 === 0) nodes.splice(0, 1, start())[0]?.close();
    const isChosen = sent > choice.skip && strikes < choice.times && random.chance(choice.probability);
    if (isChosen) strikes += 1;
    expect(send(nodes[sent % (sent < 2500 ? 2 : 3)]!, 'k'.repeat(4000))).toBe(isChosen);
  }
  expect(report()).toMatchObject({ matched: 4000, strikes: 1500 });
  expect(bytes()).toBeLessThan(2_000_000);
});

it('counts the repeats of any number of different writes in bounded room', () => {
  let summary = new JournalSummary(null);
  for (let number = 1; number <= 40_000; number += 1) {
    const sending = { request: `${number}`.padStart(27), changedData: number % 2 === 0 };
    summary.add({ type: 'sending', ...sending, request: `other ${number}` });
    summary.add({ type: 'sending', ...sending });
    summary.add({ type: 'unanswered', ...sending });
    if (number % 15_000 === 0) summary = JournalSummary.decode(summary.encode(), null);
    summary.add({ type: 'sending', ...sending });
  }
  expect(summary.report.repeats).toEqual({ sent: 40_000, applied: 20_000, identical: 80_000 });
  expect(summary.encode().length).toBeLessThan(1_000_000);
});

it('continues a journal of version 1, and shortens it', () => {
  const { bytes, file, report, start } = cluster({ ...ALWAYS, times: 20_001 });
  writeFileSync(file, FIRST_VERSION.repeat(20_000));
  const node = start();
  expect([send(node), send(node)]).toEqual([true, false]);
  expect(report()).toMatchObject({ strikes: 20_001, details: { length: 1000, 0: { keys: ['k'] } } });
  expect(bytes()).toBeLessThan(100_000);
});

it.each<[string, (file: string) => void]>([
  ['a torn line', (file) => appendFileSync(file, '{"type":"stri')],
  ['a long run of zeros', (file) => appendFileSync(file, Buffer.alloc(200_000))],
  ['foreign records', (file) => appendFileSync(file, 'null\n{x}\n{"type":"sending"}\n{"request":1}\n')],
  ['a truncation', (file) => writeFileSync(file, '')],
  ['the seal of a node that was then killed', (file) => appendFileSync(file, '{"type":"seal"}\n')],
])('keeps counting after %s', (_, damage) => {
  const { file, report, start } = cluster();
  const nodes = [start(), start()];
  for (const node of nodes) send(node);
  damage(file);
  expect(nodes.toReversed().map((node) => send(node))).toEqual([true, true]);
  expect(report().strikes).toBe(4);
});

it('reports a journal that cannot be read as empty', () => {
  const { file, report } = cluster();
  mkdirSync(file);
  expect(report().strikes).toBe(0);
  writeFileSync(`${file}.2.1`, '{"strikes":"many"}\n');
  expect(report().strikes).toBe(0);
});

it('deletes a large journal only after its fault has ended', () => {
  const { bytes, file, home } = cluster();
  writeFileSync(file, Buffer.alloc(5_000_000));
  removeOldJournals(home, 'c', [FAULT]);
  expect(bytes()).toBe(5_000_000);
  removeOldJournals(home, 'c', []);
  expect(bytes()).toBe(0);
});
