/** The ring commands that work through many keys. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(() => {
  conclave = new Conclave();
});

afterAll(() => conclave.remove());

const NODES = ['--nodes', 'n1,n2,n3'];

describe('without a cluster', () => {
  test('lookup - reads keys from a pipe, even if the reader stops early', async () => {
    const input = Array.from({ length: 200_000 }, (_, number) => `key:${number}\n`).join('');
    const whole = await conclave.run(['ring', 'lookup', '-', ...NODES], { input });
    expect([whole.code, whole.stdout.split('\n').length, whole.stderr]).toEqual([0, 200_001, '']);
    const { child, outcome } = conclave.start(['ring', 'lookup', '-', ...NODES], { input });
    child.stdout?.once('data', () => child.stdout?.destroy());
    expect(await outcome).toMatchObject({ code: 0, stderr: '' });
  });

  test('demo --ring tells its story in a pipe', async () => {
    const text = await conclave.output('demo', '--ring');
    expect(text).toMatch(/^1\. Put a key on a circle\n.*hash mod N.*\n6\. Remove a node\n/s);
    expect(Buffer.from(text, 'latin1').toString()).toMatch(/^(.{0,80}\n)+$/);
  });

  test('compare and simulate print JSON', async () => {
    expect(await conclave.json('ring', 'compare', '--keys', '1e4')).toMatchObject({ nodes: 10, leftOut: [] });
    expect(await conclave.json('ring', 'simulate', ...NODES)).toMatchObject({ keys: 100_000, excess: 0.25 });
  });
});
