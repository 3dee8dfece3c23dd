/** Runs the stages of `lab` on simulated time, with model nodes in place of processes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { Random } from '../../../src/base/random/random.js';
import { planOf } from '../../../src/ui/cli/lab/lab-flags.js';
import { reportToJson } from '../../../src/ui/cli/lab/report-json.js';
import { formatReport } from '../../../src/ui/cli/lab/report-text.js';
import type { Programs } from '../../../src/verify/lab/lab-run.js';
import { type LabPlan, USUAL_FAULTS } from '../../../src/verify/lab/plan.js';
import type { ProcessListener } from '../../../src/verify/lab/processes.js';
import { Scores } from '../../../src/verify/lab/scores.js';
import { runStages } from '../../../src/verify/lab/stages.js';
import { Workbench } from '../../../src/verify/lab/workbench.js';
import { type Disk, ModelNode, type Trait } from './model-node.js';

export interface Setup extends Partial<LabPlan> {
  /** These words are spelled so that lab cannot read them. */
  readonly hidden?: RegExp;
  readonly isBusy?: boolean;
  /** For a flaw that shows only in some tries. They count from 1. */
  readonly traitOf?: (count: number) => Trait | null;
}

export function simulateTime(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
}

const reversed = (word: string): string => [...word].reverse().join('');

function modelsOf(
  names: readonly string[],
  listener: ProcessListener,
  traitOf: (count: number) => Trait | null,
  hidden = /^$/,
): Programs {
  const [nodes, disks, shared] = [
    new Map<string, ModelNode>(),
    new Map<string, Disk>(),
    new Map<number, number>(),
  ];
  const random = new Random(1);
  let count = 1;
  const nothing = async (): Promise<void> => undefined;
  const reset = async (): Promise<void> => {
    for (const node of nodes.values()) node.kill();
    if (traitOf(count++) !== 'stores-elsewhere') disks.clear();
  };
  return {
    ready: nothing,
    start: async (src) => {
      const [trait, disk] = [traitOf(count), disks.get(src) ?? {}];
      const peers = names.filter((name) => name !== src);
      const send = (dest: string, body: object) =>
        listener.onLine(
          src,
          JSON.stringify({ src, dest, body }).replace(hidden, (word) => `~${reversed(word)}~`),
        );
      disks.set(src, disk);
      nodes.set(
        src,
        new ModelNode(
          src,
          peers,
          trait,
          send,
          random,
          disk,
          trait?.startsWith('shares') ? shared : undefined,
        ),
      );
    },
    reset,
    close: reset,
    kill: (name) => nodes.get(name)?.kill(),
    signal: nothing,
    endInput: nothing,
    watchWrites: nothing,
    unwatchWrites: nothing,
    hasUnfinishedLine: () => false,
    hasStored: (name) => disks.get(name)?.state !== undefined,
    logUntil: () => [],
    write: (name, line) => {
      const { body, src } = JSON.parse(line.replace(/~(\w+)~/g, (_, word) => reversed(word)));
      const node = nodes.get(name)!;
      queueMicrotask(() => node.receive(src, body));
      return true;
    },
  };
}

export async function lab(
  trait: Trait | null,
  { hidden, isBusy, traitOf = () => trait, ...more }: Setup = {},
) {
  simulateTime();
  const folder = mkdtempSync(join(tmpdir(), 'conclave-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const plan = { ...planOf(['./my node'], { nodes: 3, faults: USUAL_FAULTS, seed: 1 }), ...more };
  const bench = new Workbench(plan, folder, (_command, names, _folder, listener) =>
    modelsOf(names, listener, traitOf, hidden),
  );
  if (isBusy) setInterval(() => bench.clock.noteDelay(300), 400);
  let isOver = false;
  const reported = runStages(bench, plan, new AbortController().signal, new Scores(plan)).finally(() => {
    isOver = true;
    return bench.close();
  });
  for (; !isOver; await new Promise(process.nextTick)) vi.advanceTimersToNextTimer();
  const report = await reported;
  const text = formatReport(report, { width: 80, isUnicode: false, paint: (_, plain) => plain });
  const named = (result: string) =>
    report.tests.filter((one) => one.result === result).map(({ name }) => name);
  return {
    ...report,
    named,
    json: reportToJson(report),
    text: text.replace(/\s+/g, ' '),
    tookMs: bench.clock.nowMs,
  };
}
