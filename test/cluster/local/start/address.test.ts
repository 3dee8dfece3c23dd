/** The password of a cluster whose user has chosen none. */
import { expect, test } from 'vitest';
import type { UpRequest } from '../../../../src/cluster/api/clusters.js';
import { requireClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { withAddress } from '../../../../src/cluster/local/start/address.js';
import { planStart } from '../../../../src/cluster/local/start/plan.js';
import { Desk } from '../memory/desk.js';

const passwordOn = (desk: Desk) => requireClusterRecord(desk.home, 'default').password;

test('a cluster gets no password where the system shows who connects', async () => {
  const desk = new Desk();
  await desk.output('up', 'down', 'up');
  expect(passwordOn(desk)).toBeUndefined();
});

test('elsewhere it gets one, says so once, and keeps it', async () => {
  const desk = new Desk();
  desk.system.showsUsers = false;
  expect((await desk.type('up')).stderr).toContain('gets a generated password');
  const password = passwordOn(desk);
  expect(password).toMatch(/^\w{48}$/);
  expect(await desk.output('env')).toContain(`${password}@`);
  await desk.output('down');
  expect((await desk.type('up')).stderr).not.toContain('password');
  expect(passwordOn(desk)).toBe(password);
});

test.each([
  [true, undefined],
  [false, expect.stringMatching(/^\w{48}$/)],
])(
  'if the system shows who connects (%s), a password that left the project becomes %s',
  async (shows, password) => {
    const desk = new Desk();
    await desk.output('up', 'down');
    desk.system.showsUsers = shows;
    const summary = { folder: '/shop', keys: [], data: [] };
    const record = {
      ...requireClusterRecord(desk.home, 'default'),
      password: 'committed',
      hasProjectPassword: true,
      project: { ...summary, keys: ['password-file'] },
    };
    const observed = { record, endpoint: null, isEndpointRunning: false, down: [], isStopped: true };
    const project = { summary, usedKeys: [] } as unknown as NonNullable<UpRequest['project']>;
    const request = { name: 'default', settings: {}, wait: true, rollback: true, project };
    const { changes } = planStart(await withAddress(desk.home, request, observed), observed);
    expect(changes).toMatchObject({ password, hasProjectPassword: false });
  },
);
