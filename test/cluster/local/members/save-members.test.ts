/** The files of a cluster while its members change. */
import { expect, test } from 'vitest';
import {
  forgetMembers,
  registerMembers,
  registerVoters,
} from '../../../../src/cluster/local/members/save-members.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import { readClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { adding, clusterRecord } from '../cluster-record.js';

test('a new node that has run keeps its count of runs, so that it never starts without its data', () => {
  const home = realHome(temporaryFolder());
  const [n1, n2, n3] = [7401, 7402, 7403].map((clientPort, place) => ({
    id: `n${place + 1}`,
    host: '127.0.0.1',
    clientPort,
    peerPort: clientPort + 100,
  }));
  if (n1 === undefined || n2 === undefined || n3 === undefined) throw new Error('no members');
  saveClusterRecord(home, clusterRecord([n1, n2], { runs: { n1: 1, n2: 1 } }));
  const opened = readClusterRecord(home, 'default');
  if (opened === null) throw new Error('no record');
  const grown = registerMembers(home, opened, [n3], adding('n3'));
  // As starting the node does.
  saveClusterRecord(home, { ...grown, runs: { ...grown.runs, n3: 1 } });
  expect(registerVoters(home, grown, ['n3'], true)).toMatchObject({
    members: [{ role: 'voter' }, { role: 'voter' }, { role: 'voter' }],
    runs: { n1: 1, n2: 1, n3: 1 },
  });
  forgetMembers(home, grown, ['n1']);
  expect(readClusterRecord(home, 'default')).toMatchObject({
    founders: ['n1', 'n2'],
    members: [{ id: 'n2' }, { id: 'n3' }],
    runs: { n2: 1, n3: 1 },
  });
});
