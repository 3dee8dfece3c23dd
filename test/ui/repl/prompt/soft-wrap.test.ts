import { expect, it } from 'vitest';
import { softWrap } from '../../../../src/ui/repl/prompt/soft-wrap.js';

it.for([
  ['no leader yet\nwait longer', 'no leader yet\nwait      longer'],
  ['\u001b[31mError:\u001b[39m no quorum', '\u001b[31mError:\u001b[39m no quorum'],
  [`get "a b cde" 'f g'`, `get       "a b cde" 'f g'`],
  ['see /a/very/long/path', 'see /a/very/long/path'],
] as const)('%j takes rows of 10 columns as %j', ([message, wrapped]) => {
  expect(softWrap(message, 10)).toBe(wrapped);
});
