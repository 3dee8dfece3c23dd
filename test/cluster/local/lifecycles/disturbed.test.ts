/** Operations that were disturbed at a certain place. The long tests try many places, and pairs of operations. */

import { expect, test } from 'vitest';
import {
  forgetMembers,
  registerMembers,
  registerVoters,
} from '../../../../src/cluster/local/members/save-members.js';
import { Ports } from '../../../../src/cluster/local/ports/ports.js';
import {
  idsOf,
  requireClusterRecord,
  votingMembersOf,
} from '../../../../src/cluster/local/registry/cluster-record.js';
import { Home } from '../../../../src/cluster/local/registry/home.js';
import { endOperation, saveOperation } from '../../../../src/cluster/local/registry/operations.js';
import { adding } from '../cluster-record.js';
import { Computer } from '../memory/computer.js';
import { unreadable } from './disturbances.js';
import { down, OPERATIONS, PATIENCE, up } from './operations.js';

const ADDITION = OPERATIONS['node add'];

test('under Paxos, an addition that was killed before its node started can be finished after a restart', async () => {
  const computer = new Computer();
  const { clusters, home } = computer;
  await up(clusters, PATIENCE, { engine: 'paxos', nodes: 1 });
  const record = requireClusterRecord(home, 'default');
  registerMembers(
    home,
    record,
    await new Ports(home, 'default').forNodes(['n2'], 20_000, false),
    adding('n2'),
  );
  await down(clusters);
  await up(clusters);
  await ADDITION.run(clusters, PATIENCE, {});
  expect(votingMembersOf(requireClusterRecord(home, 'default'))).toEqual(['n1', 'n2']);
});

test('a record that cannot be read for a moment is not replaced by an older one', async () => {
  const { clusters, home } = new Computer();
  await up(clusters, PATIENCE, { nodes: 1, endpoint: false });
  const older = requireClusterRecord(home, 'default');
  await ADDITION.run(clusters, PATIENCE, {});
  const failing = new Home(home.folder, { ...home.machine, readJson: unreadable });
  for (const change of [
    () => registerVoters(failing, older, ['n1'], true),
    () => forgetMembers(failing, older, []),
    () => saveOperation(failing, older, adding()),
    () => endOperation(failing, older, adding()),
  ])
    expect(change).toThrow(expect.objectContaining({ code: 'FILE_NOT_READABLE' }));
  expect(idsOf(requireClusterRecord(home, 'default'))).toEqual(['n1', 'n2']);
});
