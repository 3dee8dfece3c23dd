/** For each problem that stops a cluster, the error names it, and the suggested command fixes it. */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { ENGINE_NAMES, ENGINES } from '../../src/contracts/report/engines.js';
import { IS_CAMPAIGN } from '../seed.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { Conclave } from './conclave.js';

describe.for(ENGINE_NAMES)('%s', (engine) => {
  const { hasOwnData } = ENGINES[engine];
  let conclave: Conclave;
  const isolate = (id: string): Promise<string> =>
    conclave.output('exec', '--at', id, '--', 'FAULT', 'ISOLATE');

  beforeAll(() => {
    conclave = new Conclave({ timing: 'default' });
  });

  beforeEach(async ({ skip }) => {
    skip(!hasOwnData && !hasEtcd, 'needs etcd');
    await conclave.output('up', '--engine', engine);
    await conclave.output('wait', '--for', 'healthy');
  });

  afterAll(() => conclave.remove());

  // A pause shows in the state of the process, whatever its engine.
  if (IS_CAMPAIGN || engine === 'raft')
    test('resuming fixes a paused cluster', async () => {
      await conclave.output('put', 'a', '1');
      await conclave.output('node', 'pause', 'all');
      const resume = expect.stringContaining('conclave node resume n1,n2,n3');
      const error = { exit: 1, code: 'NO_QUORUM', hint: resume };
      expect(await conclave.failure('up')).toMatchObject(error);
      expect(await conclave.failure('put', 'a', '2', '--timeout', '1s')).toMatchObject({
        ...error,
        message: expect.stringMatching(/n1, n2, n3 are paused.*gave up after [\d.]+ m?s/),
      });
      expect(await conclave.failure('get', 'a', '--timeout', '1s')).toMatchObject(error);
      expect(await conclave.failure('wait', '--for', 'healthy', '--timeout', '500ms')).toMatchObject({
        exit: 1,
        code: 'TIMEOUT',
        hint: resume,
      });
      await conclave.output('node', 'resume', 'all');
      await conclave.output('wait', '--for', 'healthy');
      expect(await conclave.output('get', 'a')).toBe('1');
    });

  if (hasOwnData)
    test('healing fixes an isolated cluster, and failed writes were not applied', async () => {
      await conclave.output('put', 'a', '1');
      for (const id of ['n1', 'n2', 'n3']) await isolate(id);
      await conclave.awaitNoLeader();
      const error = {
        exit: 1,
        code: 'NO_QUORUM',
        hint: expect.stringContaining('conclave fault heal n1'),
      };
      expect(await conclave.failure('up')).toMatchObject(error);
      expect(await conclave.failure('incr', 'a', '--timeout', '2s')).toMatchObject(error);
      expect(await conclave.failure('exec', '--timeout', '2s', '--', 'INCR', 'a')).toMatchObject(error);
      expect(await conclave.failure('wait', '--for', 'healthy', '--timeout', '500ms')).toMatchObject({
        exit: 1,
      });
      for (const id of ['n1', 'n2', 'n3']) await conclave.output('exec', '--at', id, '--', 'FAULT', 'HEAL');
      await conclave.output('wait', '--for', 'healthy');
      expect(await conclave.output('get', 'a')).toBe('1');
    });

  test('starting nodes fixes a crashed cluster, and errors name single nodes', async () => {
    await conclave.output('node', 'pause', 'n1');
    expect(await conclave.failure('put', 'b', '1', '--at', 'n1', '--timeout', '1s')).toMatchObject({
      exit: 1,
      message: expect.stringContaining('n1 is paused'),
      hint: expect.stringContaining('conclave node resume n1'),
    });
    await conclave.output('node', 'resume', 'n1');
    await conclave.output('node', 'kill', 'n2,n3');
    if (hasOwnData) await conclave.awaitNoLeader();
    expect(await conclave.failure('put', 'b', '1', '--timeout', '2s')).toMatchObject({
      exit: 1,
      code: 'NO_QUORUM',
      message: expect.stringContaining('n2, n3 crashed'),
      hint: expect.stringContaining('conclave node start n2,n3'),
    });
    await conclave.output('node', 'kill', 'n1');
    expect(await conclave.failure('get', 'b')).toMatchObject({
      exit: 1,
      code: 'UNREACHABLE',
      hint: 'Run: conclave up',
    });
    await conclave.output('up');
    expect(await conclave.failure('get', 'b')).toMatchObject({ exit: 1, code: 'KEY_NOT_FOUND' });
  });
});
