/** A start of a standalone cluster whose nodes still run an earlier release. */
import { expect, test } from 'vitest';
import { requireStandaloneNodes } from '../../../../src/cluster/local/start/earlier-data.js';

test('only nodes that cannot appear as a standalone Redis need an upgrade first', () => {
  const startWith = (version: string) => () =>
    requireStandaloneNodes({
      cluster: 'shop',
      otherVersions: [{ version, nodes: ['n1'], installed: '0.9.0', command: 'conclave upgrade' }],
    });
  expect(startWith('0.2.0')).toThrow('cannot become standalone yet');
  for (const version of ['0.3.0', '0.8.0']) expect(startWith(version)).not.toThrow();
});
