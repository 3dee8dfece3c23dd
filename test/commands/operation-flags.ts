/** The tests of the global flags, which are the same for every command that takes the lock of a cluster. */
import { expect, test } from 'vitest';
import { releaseLock, takeFreeLock } from '../../src/cluster/local/registry/operation-lock.js';
import { deskAfter } from '../cluster/local/memory/desk.js';

/** `line` must succeed after the commands of `preparation`. */
export function testOperationFlags(line: string, preparation = ['up --nodes 1']): void {
  test(`${line.replace(/ --.*/, '')} waits up to --timeout for the lock of its --cluster, which --json names`, async () => {
    const desk = await deskAfter(...preparation.map((one) => `${one} --cluster other`));
    takeFreeLock(desk.home, 'other', { process: desk.home.machine.ownIdentity(), operation: 'up' });
    const { tookMs } = await desk.fails(`${line} --cluster other --timeout 250ms`, 'CLUSTER_BUSY');
    expect(tookMs).toBeCloseTo(250, -2);
    releaseLock(desk.home, 'other');
    expect(await desk.json(`${line} --cluster other`)).toMatchObject({ cluster: 'other' });
  });
}
