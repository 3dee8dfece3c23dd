/** The versions of Node.js that conclave refuses. .ci/run tries real ones. */
import { expect, test } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };

const { requireNode, TO_RUN } = await import(new URL('../../bin/node-version.js', import.meta.url).href);

test.for([
  ['18.20.4', '20.15'],
  ['20.14.0', '20.15'],
  ['20.15.0', null],
  ['21.7.3', '22.2'],
  ['22.1.0', '22.2'],
  ['22.2.0', null],
  ['24.0.0', null],
])('Node.js %s is asked to update to %s', ([node, needed]) => {
  const effects: unknown[] = [];
  const note = (effect: unknown): number => effects.push(effect);
  requireNode({ versions: { node }, stderr: { write: note }, exit: note }, TO_RUN);
  expect(effects).toEqual(
    needed === null ? [] : [`Error: conclave needs Node.js ${needed} or newer, but this is ${node}.\n`, 1],
  );
});

test('package.json states the same versions', () => {
  expect(packageJson.engines.node).toBe(`^20.${TO_RUN.minor20}.0 || >=22.${TO_RUN.minor22}.0`);
});
