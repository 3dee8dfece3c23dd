import { expect, it } from 'vitest';
import { changesNothing } from '../../../src/base/resp/catalog/read-commands.js';
import { quorumRead } from '../../../src/cluster/client/quorum-read.js';
import { ENGINE_NAMES } from '../../../src/contracts/report/engines.js';

it.each([...ENGINE_NAMES, undefined])('the read for %s changes nothing', (engine) => {
  expect(changesNothing(quorumRead(engine))).toBe(true);
});

it('does not list the keys of etcd, which takes seconds if there are many', () => {
  expect(quorumRead('etcd')).toEqual(['EXISTS', '']);
});

it('does not read a key where each read is a decision of its own', () => {
  expect(quorumRead('paxos')).toContain('SCAN');
});
