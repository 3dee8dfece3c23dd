/** The file of recorded runs. Each line has the name of a run and its fields, without those that have their usual values. */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { RecordedRequest } from '../../../../src/contracts/recording/recording.js';
import type { TestOrder, TestRun } from '../../../../src/verify/explore/suite/suite-run.js';
import { sent, testRun } from '../recorded.js';

const FILE = resolve('test/verify/explore/cases/runs.ndjson');
const USUAL_RUN = testRun('GET a');
const USUAL_REQUEST = { ...sent('SET', 'a'), client: 'ioredis' };

export function runName(test: string, { fault, restored }: TestOrder): string {
  return `${test}: ${fault?.join(' ') ?? (restored ? `begins with ${restored.key}` : 'no fault')}`;
}

export function writeRuns(runs: ReadonlyMap<string, TestRun>): void {
  const lines = [...runs].map(([name, { id, data, durationMs, lifetimes, places, recording, ...rest }]) => {
    const calls = [...new Set(places?.calls.values())];
    const requests = recording.requests.map((one) => ({
      ...without(USUAL_REQUEST, one),
      call: calls.indexOf(places!.calls.get(one)!),
    }));
    const stored = { name, ...without(USUAL_RUN, rest), lifetimes: [...lifetimes], requests, calls };
    return `${JSON.stringify(stored, (key, value) => (key === 'atMs' ? Math.round(value - recording.requests[0]!.atMs) : value))}\n`;
  });
  writeFileSync(FILE, lines.join(''));
}

export function readRuns(): ReadonlyMap<string, TestRun> {
  const lines = readFileSync(FILE, 'utf8').trim().split('\n');
  return new Map(
    lines.map((line) => {
      const { calls, lifetimes, name, requests: stored, ...rest } = JSON.parse(line);
      const requests: (RecordedRequest & { call: number })[] = stored.map((one: object) => ({
        ...USUAL_REQUEST,
        ...one,
      }));
      const placed = requests.filter(({ call }) => call >= 0);
      const places = { calls: new Map(placed.map((one) => [one, calls[one.call]])), waiting: [] };
      const recording = { ...USUAL_RUN.recording, requests };
      return [name, { ...USUAL_RUN, ...rest, lifetimes: new Map(lifetimes), places, recording }];
    }),
  );
}

function without(usual: object, fields: object): object {
  return Object.fromEntries(
    Object.entries(fields).filter(([name, value]) => !isDeepStrictEqual(value, Reflect.get(usual, name))),
  );
}
