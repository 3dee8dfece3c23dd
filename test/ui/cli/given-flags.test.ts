import { expect, test } from 'vitest';
import { givenFlags } from '../../../src/ui/cli/flags/given-flags.js';

test('keeps only flags that are on the command line', () => {
  const tokens = [
    { type: 'arg', input: 'nodes' },
    { type: 'flag', flag: 'tempo', input: 'slow' },
    { type: 'flag', flag: 'nodes', input: '5' },
  ];
  expect(givenFlags({ nodes: 5, tempo: 'slow', engine: 'paxos' }, tokens)).toEqual({
    nodes: 5,
    tempo: 'slow',
  });
  expect(givenFlags({ nodes: 5 }, [])).toEqual({});
});
