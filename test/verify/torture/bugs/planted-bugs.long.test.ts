/**
 * Shows that `conclave torture` finds bugs: nodes without one rule of the protocol are caught within the time of one short
 * run, and correct nodes pass the same one. The disks of all these nodes lose what was not synced when the process is killed.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunReport } from '../../../../src/ui/cli/torture/judge-run.js';
import type { Finding } from '../../../../src/verify/torture/run.js';
import { Conclave } from '../../../commands/conclave.js';
import { installWithBug } from './buggy-installation.js';

interface Attack {
  /** See `installWithBug`. */
  readonly bug: string;
  readonly seconds: number;
  /** In the format of `conclave fault schedule`. */
  readonly schedule: readonly string[];
  /** At least one of these types must be found. */
  readonly findings: ReadonlyArray<Finding['type']>;
  /** Flags of `conclave torture`. */
  readonly load?: readonly string[];
  /** Flags of `conclave up`. */
  readonly timing?: readonly string[];
}

/** Some of these steps find a leader and others do not, which skips them. */
function killNextLeader(fromSeconds: number, untilSeconds: number): string[] {
  const steps = Math.round((untilSeconds - fromSeconds) / 0.1);
  return Array.from({ length: steps }, (_, step) => `${(fromSeconds + 0.1 * step).toFixed(1)}s kill leader`);
}

const ATTACKS: readonly Attack[] = [
  {
    // Nodes acknowledge writes before fsync. No node has the last ones after all were killed.
    bug: 'log-not-synced',
    seconds: 7,
    schedule: ['1s kill all --for 500ms', '3s kill all --for 500ms', '5s kill all --for 500ms'],
    findings: ['not linearizable', 'wrong final value'],
  },
  {
    // A leader whose clock is slow notices late that it has been replaced, and answers reads until then.
    bug: 'read-without-read-index',
    seconds: 7,
    // Some of them read from every node.
    load: ['--clients', '30'],
    schedule: ['1s clock leader --drift 0.1', '1.5s isolate leader --for 3s'],
    findings: ['not linearizable'],
  },
  {
    // n1 wins an election with the vote of n2, and is killed before n2 has any entry of the new term. n2 forgets its vote in
    // a restart. Its clock is slow, so that n3, which knows nothing of that term, is the next to run for leader.
    bug: 'vote-not-persisted',
    seconds: 13,
    schedule: [
      ...['0s delay 300ms', '0s clock n2 --drift 0.1'],
      ...['0.5s kill n1,n2 --for 100ms', '0.5s isolate n3'],
      ...killNextLeader(1.5, 7.5),
      ...['7.5s restart n2', '7.5s heal', '7.5s clock n2 --drift 0.1'],
    ],
    findings: ['two leaders'],
    timing: ['--heartbeat', '200', '--election-timeout', '1200'],
  },
  {
    // Followers send a write again if the leader was lost, although the cluster has it already.
    bug: 'forward-again-unseen',
    seconds: 7,
    schedule: ['0.5s delay 10ms', ...[1, 2.5, 4, 5.5].map((at) => `${at}s kill leader --for 300ms`)],
    // Enough for some of them to be in the middle of a write when a leader is killed.
    load: ['--clients', '30'],
    // Which check sees a write twice depends on whose write it was.
    findings: ['not linearizable', 'wrong final value', 'wrong order'],
  },
  {
    // The leader proposes forwarded writes as they arrive.
    bug: 'forwards-reordered',
    seconds: 5,
    schedule: ['0s reorder 20ms', '2s kill leader --for 300ms'],
    findings: ['wrong order'],
  },
  {
    // Followers refuse the writes that have waited for the next leader.
    bug: 'writes-fail-with-leader',
    seconds: 2,
    schedule: ['0.5s kill leader --for 1s'],
    findings: ['request failed'],
  },
  {
    // A node stops taking work while its clients still send.
    bug: 'drain-skipped',
    seconds: 5,
    schedule: ['0.5s stop leader --for 100ms', '4s restart all --rolling'],
    findings: ['request failed', 'reply lost'],
  },
  {
    // A node exits while writes are on their way.
    bug: 'exit-instead-of-drain',
    seconds: 5,
    schedule: ['0.5s stop leader --for 100ms', '4s restart all --rolling'],
    load: ['--clients', '30', '--rate', '2000'],
    findings: ['request failed', 'reply lost'],
  },
];

async function tortured(
  bug: string | null,
  { load = [], schedule, seconds, timing = [] }: Attack,
): Promise<RunReport> {
  const installation = await installWithBug(bug);
  const conclave = new Conclave({ program: installation.run, timing: 'default' });
  try {
    const file = join(conclave.home.folder, 'schedule.txt');
    await conclave.output('up', ...timing);
    writeFileSync(file, schedule.join('\n'));
    const options = [
      '--existing',
      // The schedules are only long enough for clients that all use the same few keys.
      ...['--workload', 'strings'],
      '--seed',
      '1',
      '--time',
      `${seconds}s`,
      '--schedule',
      file,
      ...load,
      '--json',
    ];
    const { stderr, stdout } = await conclave.run(['torture', ...options]);
    const [run] = (JSON.parse(stdout) as { readonly runs?: readonly RunReport[] }).runs ?? [];
    if (run === undefined) throw new Error(`torture failed: ${stdout}${stderr}`);
    return run;
  } finally {
    conclave.remove();
    installation.remove();
  }
}

test.each(ATTACKS)('$bug is found within $seconds s, and correct nodes pass', async (attack) => {
  const broken = await tortured(attack.bug, attack);
  expect(broken.verdict, JSON.stringify(broken)).toBe('Illegal');
  const types = broken.findings.map(({ type }) => type);
  // The bug may have further consequences.
  expect(
    attack.findings.some((type) => types.includes(type)),
    types.join(),
  ).toBe(true);
  expect(await tortured(null, attack)).toMatchObject({ verdict: 'Ok', findings: [] });
});
