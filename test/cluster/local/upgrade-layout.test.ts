/** The steps of an upgrade on etcd. A node in memory poses as the gateway. */

import { expect, test } from 'vitest';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { withWritesHeld } from '../../../src/cluster/local/upgrade/hold-writes.js';
import { ETCD_FIELDS, type EtcdReport } from '../../../src/contracts/report/etcd-report.js';
import { readFields, writeFields } from '../../../src/contracts/report/fields.js';
import { RAFT_FIELDS } from '../../../src/contracts/report/raft-report.js';
import { clusterRecord } from './cluster-record.js';
import { deskAfter } from './memory/desk.js';

const OLD_GATEWAY = {
  host: 'elsewhere',
  port: 1,
  pid: 1,
  release: '0.9.0',
  reads: { keys: 1, values: 1, leases: 1 },
};

/** `sent` gets all commands but those that ask for the status. */
async function gatewayWith(changes: Partial<EtcdReport> = {}) {
  const desk = await deskAfter('up --nodes 1');
  const report: EtcdReport = {
    ...readFields(RAFT_FIELDS, await desk.ask('n1', 'RAFT', 'STATUS')),
    ...{ engine: 'etcd', prefix: 'conclave/', collections: 'whole', expiringFields: false, gateways: [] },
    ...{ endpoint: 'member', rejected: false, connecting: false, unrelated: [], learned: [], obstacle: null },
    ...{ warnings: [], dbSizeBytes: 1, version: '3.6.0', alarms: [], calls: 0, commands: 0, conflicts: 0 },
    ...{ quorum: 'confirmed', proxied: false, etcdMembers: [], ...changes },
  };
  saveClusterRecord(desk.home, clusterRecord([], { ...desk.record(), engine: 'etcd', etcdProgram: '/etcd' }));
  const sent: string[] = [];
  desk.node('n1').answer = (words, reply) => {
    if (words[1] === 'STATUS') return reply(writeFields(ETCD_FIELDS, report));
    sent.push(`${words.join(' ')}${desk.record().hasParts ? ' after the mark' : ''}`);
    reply('OK');
  };
  return { desk, sent };
}

test('earlier releases are shut out before the prefix is upgraded', async () => {
  const { desk, sent } = await gatewayWith();
  expect(await desk.json('upgrade')).toMatchObject({
    outcome: 'upgraded',
    collections: 'parts',
    expiringFields: true,
  });
  expect(sent).toEqual(['ETCD UPGRADE after the mark']);
});

test('a gateway that is too old holds the upgrade back, even with --yes', async () => {
  const { desk, sent } = await gatewayWith({ gateways: [OLD_GATEWAY] });
  expect(await desk.json('upgrade')).toMatchObject({
    heldBackBy: [OLD_GATEWAY],
    remaining: 'conclave upgrade --yes',
  });
  await desk.fails('upgrade --yes', 'UPGRADE_NEEDED');
  expect([sent, desk.record().hasParts]).toEqual([[], undefined]);
});

test('a prefix that is up to date only gets its mark', async () => {
  const { desk, sent } = await gatewayWith({ collections: 'parts', expiringFields: true });
  expect(await desk.json('upgrade')).toMatchObject({ outcome: 'up to date' });
  expect([sent, desk.record().hasParts]).toEqual([[], true]);
});

test('writes are held from before the restart of a gateway until its end', async () => {
  const { desk, sent } = await gatewayWith();
  const sentIn = async (ms: number) => {
    await desk.system.sleep(ms);
    return [...new Set(sent.splice(0))];
  };
  const held = await withWritesHeld(desk.home, desk.record(), async () => [
    await sentIn(0),
    await sentIn(500),
  ]);
  expect([...held, await sentIn(500)]).toEqual([['STAGE HOLD ON'], ['STAGE HOLD ON'], []]);
});
