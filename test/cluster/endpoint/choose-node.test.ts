import { expect, test } from 'vitest';
import { chooseNode, FRESH_MS } from '../../../src/cluster/endpoint/choose-node.js';

const NOW_MS = 10_000;
const USUAL = {
  servedMs: NOW_MS,
  doubtedMs: null as number | null,
  occupiedMs: null as number | null,
  ...{ isFirst: false, isPaused: false, isUnreachable: false, leads: false },
  ...{ answers: true, isWorking: false, isLatest: false },
};
const UNCHECKED = { servedMs: NOW_MS - FRESH_MS - 1, doubtedMs: NOW_MS };
const SILENT = { servedMs: 0, doubtedMs: 0, answers: false };

test.for<[string, Partial<typeof USUAL>[], number | string, boolean?]>([
  ['the leader', [{}, { leads: true }], 1],
  ['a node that passed a check just before', [{ servedMs: NOW_MS - FRESH_MS }], 0],
  ['no node on the word of an older check', [UNCHECKED], 'wait'],
  ['the node of the open connections', [{ leads: true }, { occupiedMs: 5 }, { occupiedMs: 1 }], 2],
  ['no other node while that one is in doubt', [{}, { ...UNCHECKED, occupiedMs: 1 }], 'wait', true],
  ['that node if none does better', [SILENT, { ...UNCHECKED, occupiedMs: 1 }], 1, true],
  ['the paused node of the last client', [{ leads: true }, { isLatest: true, isPaused: true }], 1],
  ['no follower before the leader has answered', [{}, { ...UNCHECKED, leads: true }], 'wait for better'],
  ['a follower if the leader is late', [{}, { ...UNCHECKED, leads: true }], 0, true],
  ['a follower if the leader is gone', [{}, { ...UNCHECKED, leads: true, isUnreachable: true }], 0],
  ['no node before the first checks have ended', [{}, { ...UNCHECKED, isFirst: true }], 'wait'],
  ['a node that can explain that there is no majority', [SILENT, UNCHECKED], 1, true],
  ['a node that is at work', [SILENT, { ...SILENT, isWorking: true }], 1, true],
  ['a refusal if none answers', [SILENT], 'refuse', true],
])('a new client gets %s', ([, facts, expected, isLate = false]) => {
  const nodes = facts.map((given) => {
    const all = { ...USUAL, ...given };
    return { ...all, check: { ...all, hasServedSince: (sinceMs: number) => all.servedMs >= sinceMs } };
  });
  const latest = nodes.find(({ isLatest }) => isLatest);
  const choice = chooseNode(nodes, { arrivedMs: NOW_MS, nowMs: NOW_MS, isLate, latest });
  expect(typeof choice === 'string' ? choice : nodes.indexOf(choice)).toBe(expected);
});
