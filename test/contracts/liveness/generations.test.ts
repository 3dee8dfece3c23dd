import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import {
  beginGeneration,
  ENDPOINT_FOLDER,
  Generations,
} from '../../../src/contracts/liveness/generations.js';
import { temporaryFolder } from '../../temporary-folder.js';

function cluster() {
  const folder = temporaryFolder();
  const endpoint = join(folder, ENDPOINT_FOLDER);
  const generations = new Generations(folder);
  onTestFinished(() => generations.close());
  mkdirSync(endpoint);
  return { begin: (node: string) => beginGeneration(folder, node), endpoint, isFenced: generations.isFenced };
}

it('a new generation fences the earlier ones of its node, also if the clock was set back', () => {
  const { begin, isFenced } = cluster();
  const [first, other] = [begin('n1'), begin('n2')];
  expect(isFenced('n1', first)).toBe(false);
  const clock = vi.spyOn(Date, 'now').mockReturnValue(1);
  const second = begin('n1');
  clock.mockRestore();
  expect([isFenced('n1', first), isFenced('n1', second), isFenced('n2', other)]).toEqual([
    true,
    false,
    false,
  ]);
});

it('a node follows an endpoint that was removed and added again', () => {
  const { begin, endpoint, isFenced } = cluster();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(100);
  onTestFinished(() => clock.mockRestore());
  expect(isFenced('n1', begin('n1'))).toBe(false);
  rmSync(endpoint, { recursive: true });
  mkdirSync(endpoint);
  clock.mockReturnValue(200);
  const later = begin('n1');
  begin('n1');
  expect(isFenced('n1', later)).toBe(true);
});

it.each(['', 'abc', '\xff'.repeat(8), '\x7f'.repeat(8)])(
  'a damaged file %j fences no new connection',
  (text) => {
    const { begin, endpoint, isFenced } = cluster();
    writeFileSync(join(endpoint, 'n1.generation'), text, 'latin1');
    expect([isFenced('n1', begin('n1')), isFenced('n2', 5)]).toEqual([false, false]);
  },
);
