import { appendFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { rotateLog } from '../../../../src/server/node/process/node-log.js';
import { temporaryFolder } from '../../../temporary-folder.js';

it('moves a log aside only once it is long', () => {
  const file = join(temporaryFolder(), 'log');
  for (let round = 0; round < 5; round += 1) {
    appendFileSync(file, Buffer.alloc(2_500_000));
    rotateLog(file);
  }
  expect([statSync(file).size, statSync(`${file}.1`).size]).toEqual([2_500_000, 5_000_000]);
});
