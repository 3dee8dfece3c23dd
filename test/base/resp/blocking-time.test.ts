/** How long commands may block. */
import { expect, it } from 'vitest';
import { blockingMsOf } from '../../../src/base/resp/blocking-time.js';

it.each([
  ['GET 5', 0],
  ['blpop a b 1.5', 1500],
  ['BLPOP a 0', Number.POSITIVE_INFINITY],
  ['BLPOP a soon', 0],
  ['BLMOVE a b LEFT LEFT 2', 2000],
  ['BLMPOP 3 1 a LEFT COUNT 9', 3000],
  ['BZMPOP 4 1 a MIN', 4000],
  ['XREAD STREAMS BLOCK 0', 0],
  ['XREADGROUP GROUP BLOCK 1 BLOCK 70 STREAMS s >', 70],
])('%s blocks for %d ms', (text, expectedMs) => {
  expect(blockingMsOf(text.split(' '))).toBe(expectedMs);
});
