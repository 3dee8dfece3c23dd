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
});
