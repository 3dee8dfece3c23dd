import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { markAsStopping } from '../../../../src/server/node/process/process-file.js';

let folder: string;
let file: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'conclave-process-file-'));
  file = join(folder, 'process.json');
});
afterEach(() => rmSync(folder, { recursive: true }));

it('is marked only if it names this process', () => {
  const mark = (): boolean => markAsStopping(join(folder, 'node.json'), 17);
  for (const text of ['{"pid":18}', 'null', '{']) {
    writeFileSync(file, text);
    mark();
    expect(readFileSync(file, 'utf8')).toBe(text);
  }
  writeFileSync(file, '{"pid":17,"startTime":"1","bootId":""}');
  mark();
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({
    pid: 17,
    startTime: '1',
    bootId: '',
    isStopping: true,
  });
  rmSync(file);
  mark();
  expect(readdirSync(folder)).toEqual([]);
});

it('is deleted if it cannot be marked', () => {
  writeFileSync(file, '{"pid":17}');
  // Takes the place of the draft.
  mkdirSync(`${file}.17`);
  markAsStopping(join(folder, 'node.json'), 17);
  expect(existsSync(file)).toBe(false);
});
