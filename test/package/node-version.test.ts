/** The versions of Node.js that conclave refuses. .ci/run tries a real one. */
import { expect, test } from 'vitest';

const { requireNode } = await import(new URL('../../bin/node-version.js', import.meta.url).href);

test.for([
  ['8.17.0', true],
  ['20.20.0', true],
  ['25.9.0', true],
  ['26.0.0', false],
  ['27.1.0', false],
] as const)('Node.js %s is refused: %s', ([node, isRefused]) => {
  const effects: unknown[] = [];
  const note = (effect: unknown): number => effects.push(effect);
  requireNode({ versions: { node }, stderr: { write: note }, exit: note });
  expect(effects).toEqual(
    isRefused ? [`Error: conclave needs Node.js 26 or newer, but this is ${node}.\n`, 1] : [],
  );
});
