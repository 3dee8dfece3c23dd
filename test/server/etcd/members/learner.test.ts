/** What a gateway knows of a learner if etcd refuses the status to its user. */
import { expect, test } from 'vitest';
import { ScriptedMembers } from './scripted-members.js';

async function withLearner(): Promise<ScriptedMembers> {
  const etcd = new ScriptedMembers(3);
  etcd.denied = /Status/;
  etcd.learner = 3;
  await etcd.idle(4);
  return etcd;
}

const reportOn = ({ members }: ScriptedMembers) => members.reports.find(({ name }) => name === 'm3');

test('a learner that serves is reachable, and one that hangs is not', async () => {
  const etcd = await withLearner();
  expect(reportOn(etcd)).toMatchObject({ reachable: true, health: 'unknown', term: 2 });
  etcd.hanging = /^3 /;
  await etcd.idle(2);
  expect(reportOn(etcd)).toMatchObject({ reachable: false });
});

test('a learner that is promoted counts as a voter', async () => {
  const etcd = await withLearner();
  etcd.learner = 0;
  await etcd.idle(3);
  expect(reportOn(etcd)).toMatchObject({ reachable: true, health: 'healthy' });
});

test('a learner that does not know the token is reached after one login at a voter', async () => {
  const etcd = await withLearner();
  const logins = etcd.count(/[12] Authenticate/);
  etcd.lacksToken = true;
  etcd.reconnect(3);
  await etcd.idle(4);
  expect(reportOn(etcd)).toMatchObject({ reachable: true });
  expect(etcd.count(/[12] Authenticate/)).toBe(logins + 1);
});

test('a learner that takes no token causes few logins', async () => {
  const etcd = await withLearner();
  const logins = etcd.count(/[12] Authenticate/);
  etcd.denied = /Status|3 Range/;
  etcd.reconnect(3);
  await etcd.idle(25);
  expect(etcd.count(/[12] Authenticate/)).toBe(logins + 1);
});
