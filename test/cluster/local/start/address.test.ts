/** The password of a cluster whose user has chosen none. */
import { expect, test } from 'vitest';
import { requireClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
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
