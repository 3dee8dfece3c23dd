import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { decodeRecording } from '../../../../../src/contracts/recording/recording.js';
import { RecordingFile } from '../../../../../src/server/node/clients/interception/recording-file.js';
import { sent } from '../../../../verify/explore/recorded.js';

test('a recording has a limit for each kind of request and for the kinds, says so, and needs no closing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-recording-'));
  const file = new RecordingFile(join(folder, 'file'));
  onTestFinished(() => {
    file.close();
    rmSync(folder, { recursive: true });
  });
  const add = (name: string, key: string): unknown => file.add(sent(name, key), () => '');
  for (let number = 0; number < 1100; number += 1) add('SET', `order:${number}`);
  for (let number = 0; number < 5100; number += 1) add(`script:${number}`, 'a');
  file.writeCounts({ commands: 6200, connections: 1 });
  const { commands, isPartial, requests } = decodeRecording([
    `${readFileSync(join(folder, 'file'), 'utf8')}{"cut`,
  ]);
  expect([commands, isPartial, requests.length]).toEqual([6200, true, 1000 + 4999]);
  expect(requests.findIndex(({ isLastNoted }) => isLastNoted)).toBe(999);
});
