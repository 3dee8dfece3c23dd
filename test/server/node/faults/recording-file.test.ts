import fs, { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { decodeRecording } from '../../../../src/contracts/recording/recording.js';
import { RecordingFile } from '../../../../src/server/node/faults/recording-file.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { sent } from '../../../verify/explore/recorded.js';

test('a long recording leaves out only frequent kinds of requests, says so, and needs no closing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-recording-'));
  const file = new RecordingFile(join(folder, 'file'), 200);
  onTestFinished(() => {
    file.close();
    rmSync(folder, { recursive: true });
  });
  const add = (name: string, key: string): unknown => file.add(sent(name, key), () => '');
  for (let number = 0; number < 300; number += 1) add('SET', `order:${number}`);
  for (let number = 0; number < 3; number += 1) add('GET', 'a');
  file.writeCounts({ commands: 303, connections: 1 });
  const { commands, limits, requests } = decodeRecording([
    `${readFileSync(join(folder, 'file'), 'utf8')}{"cut`,
  ]);
  expect([commands, limits, requests.length]).toEqual([303, ['requests'], 203]);
  expect(requests.findIndex(({ isLastNoted }) => isLastNoted)).toBe(199);
});

test('a recording that the disk has cut short says so', () => {
  const path = join(temporaryFolder(), 'file');
  const file = new RecordingFile(path);
  onTestFinished(() => file.close());
  file.add(sent('SET', 'a'), () => '');
  const write = vi.spyOn(fs, 'writeSync').mockImplementationOnce(() => {
    throw new Error('ENOSPC');
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    write.mockRestore();
    syncBuiltinESMExports();
  });
  expect(() => file.add(sent('SET', 'b'), () => '')).toThrow('ENOSPC');
  expect(decodeRecording([readFileSync(path, 'utf8')])).toMatchObject({ limits: ['disk'], requests: [{}] });
});
