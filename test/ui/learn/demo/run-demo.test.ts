/** The demo as a printed story, on a cluster in this process. */
import { expect, test } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import type { EngineName } from '../../../../src/contracts/report/engines.js';
import { runDemo } from '../../../../src/ui/learn/demo/run-demo.js';
import { AudienceLeftError, PlainStage } from '../../../../src/ui/learn/demo/stage.js';
import { ClustersInProcess } from '../../../cluster/api/in-process/clusters.js';

/** Runs the demo and returns its outcome and output. `onStep` is called whenever the user could quit. */
async function run(
  engine: EngineName,
  onStep: (clusters: ClustersInProcess, step: number) => void = () => undefined,
): Promise<{ outcome: unknown; text: string }> {
  const clusters = ClustersInProcess.with();
  const { signal } = new AbortController();
  let text = '';
  let steps = 0;
  const write = (more: string): void => {
    text += more;
  };
  const stage = new (class extends PlainStage {
    override async next() {
      steps += 1;
      onStep(clusters, steps);
      return 'next' as const;
    }
  })(write, painter(false), signal);
  const outcome = await runDemo(clusters, { engine, tempo: 'normal' }, stage, signal).catch(
    (error: unknown) => error,
  );
  expect(clusters.ephemeral).toEqual([]);
  return { outcome, text };
}

test('a leader is elected, killed and replaced, and no acknowledged write is lost', async () => {
  const { outcome, text } = await run('raft');
  expect(outcome).toEqual({
    engine: 'raft',
    leader: 'n1',
    newLeader: 'n2',
    writeMs: expect.any(Number),
    readMs: expect.any(Number),
    failoverMs: expect.any(Number),
  });
  expect(text).toMatch(/^1\. Start: three real processes/);
  expect(text).toMatch(/ {3}· n1 started an election for term 1\n {3}n1 leads in term 1\n/);
  expect(text).toMatch(
    /4\. Kill the leader: end the process of n1, and keep writing\n.*\n {3}· n2 started an election for term 2\n/,
  );
  expect(text.match(/(?<=^ {3}: ).*/gm)).toEqual([
    'put user:1001 kim',
    'kill leader',
    'get user:1001',
    'start n1',
  ]);
  expect(text).toContain('n1 is back as a follower');
  expect(text).toMatch(/\n7\. Done: the processes have stopped and their data is deleted\n$/);
});

test('under Paxos, the proposer is killed and writes continue without an election', async () => {
  const { outcome, text } = await run('paxos');
  expect(outcome).toMatchObject({ engine: 'paxos', killed: 'n1', gapMs: expect.any(Number) });
  expect(text.match(/(?<=^ {3}: ).*/gm)).toEqual([
    'put user:1001 kim',
    'kill n1',
    'get user:1001',
    'put user:1001 lee',
    'start n1',
  ]);
  expect(text).toContain('kim (answered by n2');
  expect(text).not.toContain('election in term');
});

test('quitting early is not an error', async () => {
  const { outcome } = await run('raft', (_, step) => {
    if (step === 3) throw new AudienceLeftError();
  });
  expect(outcome).toBeNull();
});

test('Ctrl-C reports that the cluster was deleted', async () => {
  const { outcome } = await run('raft', () => {
    throw new DOMException('Interrupted', 'AbortError');
  });
  expect(outcome).toMatchObject({
    name: 'InterruptedError',
    message: 'Interrupted; the demo cluster was deleted.',
  });
});

test('a lost write is detected', async () => {
  const { outcome } = await run('raft', ({ ephemeral }, step) => {
    if (step !== 4) return;
    const command = { kind: 'single', database: 0, arguments: ['SET', 'user:1001', 'gone'] } as const;
    ephemeral[0]?.node('n3').engine.apply(command);
  });
  expect(outcome).toMatchObject({
    code: 'LOST_WRITE',
    message: 'The cluster lost a write: user:1001 is gone.',
  });
});
