import { expect, test } from 'vitest';
import { painter } from '../../../../../src/base/text/paint.js';
import type { Attempt } from '../../../../../src/ui/cli/run/explore/exploration.js';
import { formatExploration } from '../../../../../src/ui/cli/run/explore/exploration-text.js';

const PASSED = { exitCode: 0, durationMs: 1, commands: 2, output: '0.log' };

function reportOf(effect: string, outcome: 'failed' | 'passed'): string {
  const runs = ['SET a', 'SET b'].map(
    (request): Attempt => ({
      ...PASSED,
      exitCode: outcome === 'failed' ? 1 : 0,
      request,
      title: null,
      isWrite: true,
      effect,
      outcome,
      struck: true,
      appliedTwice: 'no',
      note: null,
      fault: `command SET ${effect}`,
      repeat: 'conclave run',
    }),
  );
  return formatExploration(
    {
      verdict: outcome,
      firstRun: PASSED,
      controlRun: null,
      writes: 2,
      reads: null,
      faultsStruck: 2,
      runs,
      untried: [],
      warnings: [],
      timeLimitMs: null,
      overheadMs: null,
      folder: 'runs',
    },
    painter(false),
    [],
  );
}

test('says once how to survive a failover, if one broke the command', () => {
  expect(reportOf('failover', 'failed').match(/reconnectOnError/g)).toHaveLength(1);
  expect(reportOf('failover', 'passed')).not.toContain('reconnectOnError');
  expect(reportOf('lose-reply', 'failed')).not.toContain('reconnectOnError');
});
