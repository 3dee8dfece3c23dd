/** The groups into which faults split a cluster, as far as its nodes report them. */
import { describe, expect, it } from 'vitest';
import { groupsOf } from '../../../../src/ui/dashboard/model/partition.js';
import { disturbed, split } from '../faults.js';

const groups = (...[nodes, links, down]: Parameters<typeof disturbed>): string | null =>
  groupsOf(disturbed(nodes, links, down))
    ?.map((group) => group.join())
    .join(' | ') ?? null;

describe('the groups of a partition', () => {
  it('are the nodes that reach each other, in order', () => {
    expect(groups(3, {})).toBe('n1,n2,n3');
    expect(groups(5, split('n2,n5', 'n1,n3,n4'))).toBe('n1,n3,n4 | n2,n5');
    expect(groups(4, split('n3', 'n1', 'n2,n4'))).toBe('n1 | n2,n4 | n3');
  });

  it('do not exist if one direction works, or if a node reaches both sides', () => {
    expect(groups(3, { 'n1>n2': 'cut', 'n1>n3': 'cut' })).toBeNull();
    expect(groups(3, { 'n1>n2': 'cut', 'n2>n1': 'cut' })).toBeNull();
  });

  it('include nodes that are down, as far as the others cut their links', () => {
    const links = split('n1,n2', 'n3,n4,n5');
    expect(groups(5, links, ['n1'])).toBe('n1,n2 | n3,n4,n5');
    expect(groups(5, links, ['n1', 'n5'])).toBe('n1,n2 | n3,n4,n5');
  });

  it('ignore links that are only slow or lossy', () => {
    expect(groups(3, { 'n1>n2': 'slow', 'n3>n1': 'lossy' })).toBe('n1,n2,n3');
  });
});
