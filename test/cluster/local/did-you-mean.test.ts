/** Errors for misspelled names of clusters and nodes suggest the right name. */
import { expect, test } from 'vitest';
import { checkSelector } from '../../../src/cluster/api/selectors.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { World } from './world.js';

test('a misspelled cluster name gets a suggestion, not an offer to start that cluster', async () => {
  const world = new World();
  try {
    await world.up({ name: 'default', wait: false });
    expect(() => requireClusterRecord(world.home, 'defualt')).toThrow(
      expect.objectContaining({ code: 'UNKNOWN_CLUSTER', hint: 'Did you mean --cluster default?' }),
    );
    expect(() => requireClusterRecord(world.home, 'staging')).toThrow(
      expect.objectContaining({ hint: 'Start it with: conclave up -c staging' }),
    );
  } finally {
    world.remove();
  }
});

test('a misspelled node or selector gets a suggestion', () => {
  expect(() => checkSelector('laeder', ['n1', 'n2'])).toThrow(
    expect.objectContaining({ hint: expect.stringMatching(/^Did you mean leader\?/) }),
  );
  expect(() => checkSelector('n11', ['n1', 'n2'])).toThrow(
    expect.objectContaining({ hint: expect.stringMatching(/^Did you mean n1\?/) }),
  );
});
