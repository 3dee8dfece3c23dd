/** Explores a test file in this process, with the real transform and runtime. Its client has one connection to a store in memory. */
import assert from 'node:assert/strict';
import { AsyncLocalStorage } from 'node:async_hooks';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { runInThisContext } from 'node:vm';
import { onTestFinished, vi } from 'vitest';
import type { RecordedRequest } from '../../../../src/contracts/recording/recording.js';
import { instrument } from '../../../../src/verify/explore/adapters/overlap/instrument.js';
import { OVERLAP_VARIABLE, RUNTIME_NAME } from '../../../../src/verify/explore/adapters/overlap/protocol.js';
import { installOverlapRuntime } from '../../../../src/verify/explore/adapters/overlap/runtime.js';
import type { ExploreRequest } from '../../../../src/verify/explore/explorer.js';
import { OverlapFiles } from '../../../../src/verify/explore/suite/overlap-files.js';
import {
  keyOf,
  type Run,
  type RunOrder,
  type TestRun,
} from '../../../../src/verify/explore/suite/suite-run.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { sent, testRun } from '../recorded.js';
import { exploreSuite } from '../simulated-suite.js';

const OVERLAP_EFFECT = { words: ['overlap'], strikesReply: false, needsWrite: false, delayMs: 0 };

const nowMs = () => Number(process.hrtime.bigint() / 1000n) / 1000;

/** `twice` sends two requests without a point between them, as a function of an installed package would. */
function clientOf(requests: RecordedRequest[]) {
  const data = new Map<string, string>();
  const apply = (name: string, key: string, value = '', condition?: string) => {
    if (name === 'GET') return data.get(key) ?? null;
    if (name === 'DEL') return Number(data.delete(key));
    if (condition !== undefined && data.has(key) !== (condition === 'XX')) return null;
    data.set(key, value);
    return 'OK';
  };
  const send =
    (name: string) =>
    async (key: string, ...rest: string[]) => {
      await nextTurn();
      const [atMs, reply] = [nowMs(), apply(name, key, ...rest)];
      const answer = { atMs, how: 'served' as const, text: String(reply ?? 'nil') };
      requests.push({ ...sent(name, key, 'served', rest), atMs, answer, batch: requests.length });
      await nextTurn();
      return reply;
    };
  const [get, set, del] = [send('GET'), send('SET'), send('DEL')];
  return { get, set, del, twice: async (key: string) => set(key, `${await get(key)}+`) };
}

/** Each runtime has a storage of its own. One that stays enabled slows down every promise of the later test files in this worker. */
function disableStoragesAfterTest(): void {
  const run = vi.spyOn(AsyncLocalStorage.prototype, 'run');
  onTestFinished(() => {
    for (const storage of run.mock.contexts) (storage as AsyncLocalStorage<unknown>).disable();
    run.mockRestore();
  });
}

/** No time runs out on a busy machine, unless `limits` shortens those of the overlaps. */
export function exploreSource(
  source: string,
  choices: Partial<ExploreRequest> = {},
  runner = 'node:test',
  limits = {},
) {
  disableStoragesAfterTest();
  const folder = temporaryFolder();
  const file = join(folder, 'shop.test.js');
  writeFileSync(file, source);
  const run = async (order: RunOrder): Promise<Run> => {
    const files = order.transforms ? new OverlapFiles(join(folder, 'order')) : undefined;
    process.env[OVERLAP_VARIABLE] = files?.orderFile ?? '';
    installOverlapRuntime(globalThis);
    const code = (files && instrument(source, file)) || source;
    const load = runInThisContext(`(test, redis, assert, sleep) => {${code}}`, { filename: file });
    const bodiesWith = (requests: RecordedRequest[]) => {
      const bodies = new Map<string, () => unknown>();
      load((name: string, body: () => unknown) => bodies.set(name, body), clientOf(requests), assert, sleep);
      return bodies;
    };
    const tests = new Map<string, TestRun>();
    for (const name of bodiesWith([]).keys()) {
      const id = { file, name };
      if (order.tests?.some((one) => one.name === name) === false) continue;
      const requests: RecordedRequest[] = [];
      const overlap = order.orderFor(keyOf(id)).overlap ?? null;
      const times = {
        holdMsMax: 60_000,
        limitMs: 60_000,
        ...(overlap instanceof Object && overlap.at && limits),
      };
      files?.beginBody(overlap instanceof Object ? { ...overlap, ...times } : overlap);
      const error = await Promise.resolve(bodiesWith(requests).get(name)?.()).then(() => null, String);
      const recording = { commands: requests.length, requests, titles: new Map(), limits: [] };
      const ending = { result: error === null ? 'passed' : 'failed', message: error } as const;
      tests.set(
        keyOf(id),
        testRun('GET a', { id, ...ending, recording, hasStruck: false, bodies: files?.endBody() }),
      );
    }
    Reflect.deleteProperty(globalThis, RUNTIME_NAME);
    delete process.env[OVERLAP_VARIABLE];
    return {
      ...{
        summary: { exitCode: 0, durationMs: 1, commands: 1, output: '/dev/null' },
        tests,
        runners: [runner],
      },
      ...{ exits: [], afterMs: 0, strays: [], hasTraffic: true, warnings: [], lostAdapters: [], printed: '' },
      transformed: files?.endRun(),
    };
  };
  return exploreSuite([], { effects: [OVERLAP_EFFECT], run, ...choices });
}
