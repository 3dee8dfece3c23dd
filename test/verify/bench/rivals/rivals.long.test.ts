/** Real rivals, where they are installed: started, used and removed. */
import { readdirSync, statSync } from 'node:fs';
import { parse } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { callEtcd } from '../../../../src/base/process/call-etcd.js';
import { generateLoad } from '../../../../src/verify/bench/load/load-generator.js';
import type { LoadResult, LoadTask } from '../../../../src/verify/bench/load/load-task.js';
import type { System } from '../../../../src/verify/bench/measurement/system.js';
import { withRival } from '../../../../src/verify/bench/rivals/rival.js';
import { RIVALS, type RivalName } from '../../../../src/verify/bench/rivals/rivals.js';
import { cpuMsIn } from '../../../../src/verify/bench/rivals/server-process.js';
import { hasProgram } from '../../../process/cluster.js';
import { temporaryFolder } from '../../../temporary-folder.js';

async function load(system: System, changes: Partial<LoadTask> = {}): Promise<LoadResult> {
  const workload = { clients: 3, pipeline: 2, valueBytes: 100, keys: 60, putShare: 1 };
  const end = { durationMs: null, requests: 60, ratePerSecond: null };
  const task = {
    ...(await system.target()),
    ...workload,
    ...end,
    keyOrder: 'each once',
    ...changes,
  } as const;
  return generateLoad(task, () => undefined);
}

async function use(
  name: RivalName,
  isSpread: boolean,
  work: (system: System) => Promise<void>,
): Promise<void> {
  const folder = temporaryFolder();
  vi.stubEnv('TMPDIR', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  const options = { isSpread, signal: new AbortController().signal };
  await withRival(name, RIVALS[name](), options, async (system) => {
    expect(readdirSync(folder)).toHaveLength(1);
    await work(system!);
  });
  expect(readdirSync(folder)).toEqual([]);
}

describe.skipIf(!hasProgram('redis-server'))('Redis (needs redis-server)', () => {
  test('stores what the generator puts, and is removed afterwards', async () => {
    await use('redis', false, async (system) => {
      expect(system.description).toMatch(/^\d+\.\d+\.\d+, one server/);
      expect(await load(system)).toMatchObject({ requests: 60, puts: 60, errors: {} });
      expect(await load(system, { putShare: 0 })).toMatchObject({ requests: 60, puts: 0, errors: {} });
    });
  });
});

describe.skipIf(!hasProgram('etcd'))('etcd (needs etcd)', () => {
  test('stores what the generator puts, and returns it', async () => {
    await use('etcd', true, async (system) => {
      expect(await load(system)).toMatchObject({ requests: 60, puts: 60, errors: {} });
      expect(await load(system, { putShare: 0 })).toMatchObject({ requests: 60, puts: 0, errors: {} });
      const { servers } = await system.target();
      const range = { key: btoa('bench:'), range_end: btoa('bench;') };
      const { base, dir } = parse(servers[1]?.path ?? '');
      const { kvs } = await callEtcd<{ kvs: { key: string; value: string }[] }>(
        { folder: dir, socket: base },
        'kv/range',
        range,
      );
      expect(statSync(dir).mode & 0o077).toBe(0);
      expect(kvs).toHaveLength(60);
      expect(kvs.map(({ key }) => atob(key))).toContain('bench:0000000059');
      expect(new Set(kvs.map(({ value }) => atob(value)))).toEqual(new Set(['x'.repeat(100)]));
    });
  });

  test('a value that is too large for it is counted as an error, not as a success', async () => {
    await use('etcd', false, async (system) => {
      const result = await load(system, { valueBytes: 1_700_000, clients: 1, pipeline: 1, requests: 1 });
      expect(result.requests).toBe(0);
      expect(Object.values(result.errors)).toEqual([1]);
    });
  });
});

test('processor time is read after the name of the process, which may contain anything', () => {
  expect(cpuMsIn('12 (a) b) R 1 2 3 4 5 6 7 8 9 10 250 50 0 0')).toBe(3000);
});
