/** `compare` on real clusters of both engines, with faults. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Conclave } from './conclave.js';

let conclave: Conclave;

beforeAll(() => {
  conclave = new Conclave();
});

afterAll(() => conclave.remove());

interface Json {
  readonly engines: readonly {
    readonly engine: string;
    readonly fault: Readonly<Record<string, unknown>>;
    readonly series: { readonly bucketMs: number; readonly operationsPerSecond: readonly number[] };
    readonly [name: string]: unknown;
  }[];
}

test('both engines survive SIGKILL of a node and keep every acknowledged write', async () => {
  const { engines }: Json = await conclave.json('compare', 'raft', 'paxos', '-f', 'kill-leader', '-t', '3s');
  expect(engines.map(({ engine }) => engine)).toEqual(['raft', 'paxos']);
  for (const { engine, series, ...run } of engines) {
    expect(run).toMatchObject({
      fault: { wasLeader: engine === 'raft', liftedAtMs: null },
      outcomes: { acknowledged: expect.any(Number) },
      readBack: { keys: expect.any(Number), broken: [] },
    });
    for (const costs of [run.oneClient, run.steady]) {
      expect(costs).toMatchObject({
        messagesPerOperation: expect.any(Number),
        fsyncsPerOperation: expect.any(Number),
        medianMs: expect.any(Number),
      });
    }
    expect(Number(run.fault.clientsAtVictim) + Number(run.fault.clientsElsewhere)).toBe(6);
    expect(series.operationsPerSecond).toHaveLength(3000 / series.bucketMs);
    expect(Math.max(...series.operationsPerSecond)).toBeGreaterThan(0);
  }
  expect(engines[1]!.fault.victim).toBe('n1');
  expect(conclave.pids()).toEqual([]);
});

test('the chart shows when a node was isolated and healed', async () => {
  const { code, stdout, stderr } = await conclave.run(
    ['compare', 'raft', 'paxos', '--fault', 'isolate', '--duration', '3s', '--reads', '20'],
    { env: { LC_ALL: 'C' } },
  );
  expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
  expect(stdout).toMatch(/^3 nodes, 6 clients, 80 % writes, 20 % reads, 3 s, seed 1\.\n/);
  expect(stdout).toMatch(
    /^raft {2}n\d \(the leader\) isolated from [\d.]+ s to [\d.]+ s, with \d of 6 clients$/m,
  );
  expect(stdout).toMatch(/^paxos {2}n1 \(no leader\) isolated from [\d.]+ s to [\d.]+ s/m);
  expect(stdout).toMatch(/\^ fault on n\d +\^ lifted/);
  expect(stdout).toMatch(/^kept raft: all \d+ keys/m);
  expect(stdout).toMatch(/^kept paxos: all \d+ keys/m);
  expect(stdout).toMatch(/^[\n -~]*$/);
  expect(conclave.pids()).toEqual([]);
});

test('one engine can be measured alone', async () => {
  const { engines }: Json = await conclave.json(
    'compare',
    'paxos',
    '-f',
    'pause',
    '-t',
    '2s',
    '--clients',
    '3',
  );
  expect(engines).toHaveLength(1);
  expect(engines[0]!.fault).toMatchObject({
    victim: 'n1',
    liftedAtMs: expect.any(Number),
  });
  expect(engines[0]).toMatchObject({ readBack: { broken: [] } });
});
