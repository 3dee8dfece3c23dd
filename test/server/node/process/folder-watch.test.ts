import { expect, it } from 'vitest';
import { hasLost } from '../../../../src/server/node/process/folder-watch.js';

const holding = (...kept: readonly string[]) => ({ identity: '1:1', kept });
const before = holding('1.wal', '2.wal', '3.wal');

it.each([
  ['nothing has changed', before],
  ['the node has deleted the oldest files', holding('3.wal')],
  ['the node has replaced all old files by new ones', holding('4.wal')],
])('reports no loss if %s', (_, now) => {
  expect(hasLost(before, now)).toBe(false);
});

it.each([
  ['the newest file', holding('1.wal', '2.wal')],
  ['a file in the middle', holding('1.wal', '3.wal')],
  ['all files', holding()],
  ['the folder', { identity: null, kept: [] }],
  ['the folder, replaced by a copy', { ...before, identity: '1:2' }],
])('detects the loss of %s', (_, now) => {
  expect(hasLost(before, now)).toBe(true);
});
