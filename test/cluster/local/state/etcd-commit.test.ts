import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import { readEtcdCommit } from '../../../../src/cluster/local/state/etcd-commit.js';

/** A frame of 13 bytes and 3 of padding, with the state of term 2. */
const frame = (commit: string): Buffer =>
  Buffer.from(`0d00000000000083080310011a070802100118${commit}000000`, 'hex');

test('the commit index of a member is the last one that was written whole', () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-etcd-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'member', 'wal'), { recursive: true });
  const readWith = (...tail: Buffer[]): unknown => {
    writeFileSync(join(folder, 'member', 'wal', '0-0.wal'), Buffer.concat([frame('ac02'), ...tail]));
    return readEtcdCommit(realHome(folder), folder);
  };
  const last = frame('ad02');
  expect(readWith(last)).toEqual({ index: 301, term: 2 });
  for (let length = 0; length < 8 + 13; length += 1) {
    for (const zeros of [0, 64]) {
      expect(readWith(last.subarray(0, length), Buffer.alloc(zeros))).toEqual({ index: 300, term: 2 });
    }
  }
});
