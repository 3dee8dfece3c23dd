/** A core that starts from a packed list of entries is the same as one that starts from an array of them. */
import { expect, test } from 'vitest';
import { encodeConfiguration } from '../../../../src/protocols/consensus/configuration.js';
import { EntryList } from '../../../../src/protocols/consensus/entry-list.js';
import { EntryKind, LogEntry } from '../../../../src/protocols/consensus/types.js';
import { RaftCore } from '../../../../src/protocols/raft/core.js';
import { append, ask, command, defaults, text, three, voters } from '../single.js';

const COUNT = 4000;
const CONFIGURATIONS = [900, 901, 2500];

/** The term changes within blocks and at their ends. */
function entryAt(index: number): LogEntry {
  const term = 1 + [700, 1025, 3500].filter((start) => start <= index).length;
  if (!CONFIGURATIONS.includes(index)) return command(index, term);
  return new LogEntry(
    index,
    term,
    EntryKind.Configuration,
    encodeConfiguration(voters('n1', 'n2', `x${index}`)),
  );
}

/** What the core shows at its start, and after a leader has replaced the last configuration. */
function historyOf(entries: Iterable<LogEntry>, index: number, term: number): unknown {
  const core = new RaftCore(defaults('n1'), {
    hardState: { currentTerm: 9, votedFor: null },
    snapshot: index === 0 ? null : { index, term, configuration: three },
    entries,
    lost: null,
    bootstrap: three,
  });
  const shown = (): unknown => [
    core.configuration.voters,
    core.termRuns(10),
    core
      .entries(1, COUNT)
      .map((entry) => `${entry.index} ${entry.term} ${entry.kind} ${text(entry.data)}`)
      .join(),
  ];
  const first = shown();
  const answers = ask(
    core,
    append('n2', 9, { prevLogIndex: 2000, prevLogTerm: 3, entries: [command(2001, 9)] }),
  );
  return [first, answers, shown()];
}

test.each([
  ['without a snapshot', 0, 0, 0],
  ['right after a snapshot', 800, 800, 2],
  ['before the end of a snapshot', 100, 800, 2],
  ['after a snapshot that contradicts it', 800, 800, 5],
])('a log that begins %s', (_, dropped, index, term) => {
  const all = Array.from({ length: COUNT }, (_, at) => entryAt(at + 1));
  const list = new EntryList();
  for (const entry of all) list.push(entry);
  list.dropFirst(dropped);
  expect(historyOf(list, index, term)).toEqual(historyOf(all.slice(dropped), index, term));
  expect([list.length, list.last?.index]).toEqual([COUNT - dropped, COUNT]);
});
